cs_library(cs_trust
  SOURCES floors.c installation.c import_keys.c key_records.c opener.c ownership.c registry.c registry_record.c reload.c
          signature_cache.c
  DEPS cs_base cs_crypto cs_codec cs_proto)
