cs_program(countersign-topics SOURCES main.c print.c DEPS cs_service cs_topics cs_kafka cs_base)
