cs_library(cs_summary SOURCES compare.c find.c items.c names.c archive_part.c read.c
  DEPS cs_base cs_codec cs_model cs_proto)
