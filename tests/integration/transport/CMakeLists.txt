# Tests the complete permission matrices on a real Kafka and a real MariaDB.
foreach(matrix acl grants)
  add_test(NAME integration_${matrix} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${matrix}.py ${CMAKE_BINARY_DIR} ${CMAKE_SOURCE_DIR})
  set_tests_properties(integration_${matrix} PROPERTIES LABELS integration TIMEOUT 300)
endforeach()
set_tests_properties(integration_acl PROPERTIES LABELS "integration;long") # 288 requests to a broker

add_executable(read_topic read_topic.c)
cs_common(read_topic)
set_target_properties(read_topic PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_link_libraries(read_topic PRIVATE cs_kafka cs_base)
