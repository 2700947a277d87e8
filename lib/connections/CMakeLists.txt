cs_library(cs_links SOURCES links.c DEPS cs_base cs_service)
