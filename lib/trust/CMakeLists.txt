cs_library(cs_trust SOURCES floors.c installation.c live.c opener.c registry.c seen.c DEPS cs_base cs_crypto cs_codec cs_proto)
