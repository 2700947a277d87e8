cs_library(cs_fsblob SOURCES fsblob.c pfx_uploads.c store_check.c unclaimed.c DEPS cs_base)
