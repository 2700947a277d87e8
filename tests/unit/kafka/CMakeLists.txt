# These tests use librdkafka's in-process mock cluster, which can inject failures.
cs_test(test_kafka_alarm SOURCES test_kafka_alarm.c DEPS cs_harness cs_kafka cs_base PACKAGES PkgConfig::RDKAFKA)
cs_test(test_kafka_fatal SOURCES test_kafka_fatal.c DEPS cs_harness cs_topics cs_connections cs_service cs_kafka cs_base PACKAGES PkgConfig::RDKAFKA)
if(CS_SANITIZE_THREAD) # see tests/unit/connections
  set_tests_properties(test_kafka_alarm test_kafka_fatal PROPERTIES DISABLED TRUE)
endif()
