add_executable(request_index_on_mariadb test_request_index.c)
cs_common(request_index_on_mariadb)
set_target_properties(request_index_on_mariadb PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_include_directories(request_index_on_mariadb PRIVATE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/tests ${CMAKE_SOURCE_DIR}/gateway)
target_link_libraries(request_index_on_mariadb PRIVATE cs_gateway_core cs_gateway_sql cs_mariadb cs_codec cs_crypto cs_harness cs_base
                      PkgConfig::CMOCKA)
add_test(NAME integration_request_index
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${CMAKE_BINARY_DIR} ${CMAKE_SOURCE_DIR})
set_tests_properties(integration_request_index PROPERTIES LABELS integration TIMEOUT 300)
