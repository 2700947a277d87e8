cs_library(cs_cluster SOURCES cluster.c database_clock.c DEPS cs_base cs_kafka cs_mariadb)
