cs_library(cs_blobs SOURCES blobs.c blobs_pfx.c DEPS cs_base)
