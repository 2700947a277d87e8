cs_library(cs_s3blob
  SOURCES identity.c monitor.c pieces.c read.c reserved.c s3blob.c spool.c stream.c sweep.c write.c
  DEPS cs_blobs cs_s3 cs_crypto cs_threads cs_base
  PACKAGES Threads::Threads)
