cs_library(cs_topics SOURCES acl.c file.c make.c nodes.c registry_feed.c watch.c
  DEPS cs_base cs_kafka cs_connections cs_service cs_trust cs_yaml cs_threads)
