cs_library(cs_registry SOURCES key_owners.c registry.c DEPS cs_base cs_codec cs_crypto cs_mariadb cs_trust)
