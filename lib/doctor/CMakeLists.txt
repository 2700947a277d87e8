# Separate libraries, so that the signer links no MariaDB client and keyd no Kafka client.
cs_library(cs_doctor SOURCES files.c http.c DEPS cs_base cs_curl cs_service PACKAGES PkgConfig::CRYPTO)
cs_library(cs_doctor_kafka SOURCES kafka.c
  DEPS cs_base cs_codec cs_connections cs_kafka cs_service cs_topics cs_trust)
cs_library(cs_doctor_store SOURCES store.c DEPS cs_base cs_blob_store cs_service cs_trust)
cs_library(cs_doctor_database SOURCES database.c schema_watch.c
  DEPS cs_base cs_cluster cs_connections cs_kafka cs_mariadb cs_schema_state cs_service cs_threads)
