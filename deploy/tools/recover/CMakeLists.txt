# The tool reads the auditor's configuration file, so it compiles the auditor's options.c.
cs_program(countersign-recover SOURCES main.c log.c partitions.c compare.c fill.c declare.c database.c ${CMAKE_SOURCE_DIR}/auditor/options.c
  DEPS cs_cluster cs_topics cs_connections cs_service cs_kafka cs_mariadb cs_logsource cs_trust cs_tlog cs_codec
       cs_base)
target_include_directories(countersign-recover PRIVATE ${CMAKE_SOURCE_DIR}/auditor)
