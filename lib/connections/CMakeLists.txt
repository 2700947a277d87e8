cs_library(cs_connections SOURCES connections.c DEPS cs_base cs_service)
