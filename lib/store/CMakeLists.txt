# Database code that several daemons share.
cs_library(cs_store SOURCES query.c requests.c revisions.c schema.c DEPS cs_base cs_mariadb cs_proto)
cs_library(cs_registry SOURCES key_owners.c registry.c DEPS cs_base cs_codec cs_crypto cs_mariadb cs_store cs_trust)
cs_library(cs_cluster SOURCES cluster.c database_clock.c DEPS cs_base cs_kafka cs_mariadb cs_store)
cs_library(cs_webhook_key SOURCES webhook_key.c DEPS cs_base cs_crypto cs_mariadb cs_webhook_url)
cs_library(cs_schema_state SOURCES grants.c migrations.c DEPS cs_base cs_mariadb cs_store)
file(GLOB migrations CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/deploy/sql ${PROJECT_SOURCE_DIR}/deploy/sql/[0-9]*.sql)
list(JOIN migrations "\",\"" migrations)
set_source_files_properties(migrations.c PROPERTIES COMPILE_DEFINITIONS "CS_MIGRATIONS=\"${migrations}\"")
