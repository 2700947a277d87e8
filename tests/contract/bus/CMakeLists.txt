# The contract suite runs against the fake here. tests/integration/ports runs it against Kafka.
add_library(bus_suite STATIC suite.c)
cs_common(bus_suite)
target_include_directories(bus_suite PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(bus_suite PUBLIC cs_harness cs_base PRIVATE PkgConfig::CMOCKA)
cs_test(contract_bus_fake SOURCES test_fake.c DEPS bus_suite fakes LABELS contract)
