cs_library(cs_tlog SOURCES tile.c edge.c proof.c note.c checkpoint.c cosignature.c entry.c record.c declared_loss.c lost_evidence.c alarm.c key_index.c
  DEPS cs_base cs_codec cs_crypto)
