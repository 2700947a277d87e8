cs_library(cs_tlog
  SOURCES alarm.c checkpoint.c cosignature.c declared_loss.c edge.c entry.c key_index.c lost_evidence.c note.c proof.c
          record.c tile.c
  DEPS cs_base cs_codec cs_crypto)
