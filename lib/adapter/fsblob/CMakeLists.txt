cs_library(cs_fsblob SOURCES fsblob.c modes.c read.c store_check.c unclaimed.c DEPS cs_blobs cs_base)
