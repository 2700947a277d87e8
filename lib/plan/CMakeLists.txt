cs_library(cs_plan
  SOURCES plan.c group.c items.c inspect_file.c match.c names.c near_miss.c outputs.c suggest.c detect.c
  DEPS cs_base cs_codec cs_config cs_crypto cs_format cs_model cs_proto)
