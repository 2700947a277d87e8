cs_program(countersign-migrate SOURCES main.c schema_files.c DEPS cs_connections cs_service cs_mariadb cs_base)
