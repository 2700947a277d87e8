# These in-memory ports pass the same contract suites as the real adapters (tests/contract).
add_library(fakes STATIC bus_fake.c cache_fake.c)
cs_common(fakes)
target_include_directories(fakes PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(fakes PUBLIC cs_base)
