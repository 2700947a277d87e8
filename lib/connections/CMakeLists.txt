cs_library(cs_links SOURCES connections.c DEPS cs_base cs_service)
