cs_test(test_connections SOURCES test_connections.c DEPS cs_harness cs_connections cs_kafka cs_mariadb cs_redis cs_tsa cs_smtp cs_http cs_service cs_base)
cs_test(test_acl SOURCES test_acl.c DEPS cs_harness cs_topics cs_base)
if(CS_SANITIZE_THREAD) # librdkafka uses C11 threads, which ThreadSanitizer does not support and crashes in
  set_tests_properties(test_connections PROPERTIES DISABLED TRUE)
endif()
