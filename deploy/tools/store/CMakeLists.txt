cs_program(countersign-store SOURCES copy.c journal.c main.c move.c
  DEPS cs_blob_store cs_blobs cs_fsblob cs_service cs_trust cs_crypto cs_base
  PACKAGES Threads::Threads)
