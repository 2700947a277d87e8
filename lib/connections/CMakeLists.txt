cs_library(cs_connections SOURCES connections.c DEPS cs_base cs_service)
cs_library(cs_blob_store SOURCES blob_store.c DEPS cs_blobs cs_fsblob cs_s3blob cs_trust cs_service cs_base)
