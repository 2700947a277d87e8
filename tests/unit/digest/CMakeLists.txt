# Tests the independent verifier. The shared test code builds programs, archives and signatures.
cs_library(digest_made
  SOURCES made.c made_zip.c ${CMAKE_SOURCE_DIR}/tests/unit/format/made_pe.c
  DEPS cs_digest cs_harness cs_base
  PACKAGES PkgConfig::CMOCKA PkgConfig::ZLIB)
target_include_directories(digest_made PUBLIC ${CMAKE_SOURCE_DIR}/tests)
cs_test(test_second_verify SOURCES test_second_verify.c DEPS digest_made cs_sandbox cs_digest cs_harness cs_base PACKAGES PkgConfig::CRYPTO PkgConfig::ZLIB)
cs_test(test_second_read SOURCES test_second_read.c DEPS digest_made cs_digest cs_harness cs_base PACKAGES PkgConfig::CRYPTO)
cs_test(test_second_outputs SOURCES test_second_outputs.c DEPS digest_made cs_digest cs_harness cs_base PACKAGES PkgConfig::CRYPTO)
cs_test(test_second_catalog SOURCES test_second_catalog.c DEPS cs_digest cs_format cs_authenticode cs_harness cs_base PACKAGES PkgConfig::CRYPTO)

# Checks RULES.md against a third implementation, and tests archives from every tool.
add_executable(second_tool second_tool.c)
set_target_properties(second_tool PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
cs_common(second_tool)
target_link_libraries(second_tool PRIVATE cs_digest cs_base)
add_test(NAME test_rules COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_rules.py $<TARGET_FILE:second_tool> $<TARGET_FILE:zip_tool>)
set_tests_properties(test_rules PROPERTIES LABELS unit TIMEOUT 300)
add_test(NAME test_identify COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_identify.py $<TARGET_FILE:countersign> $<TARGET_FILE:countersign-digest>)
set_tests_properties(test_identify PROPERTIES LABELS unit TIMEOUT 300)
add_test(NAME cli_compare COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_compare.py $<TARGET_FILE:countersign> $<TARGET_FILE:zip_tool>)
set_tests_properties(cli_compare PROPERTIES LABELS contract TIMEOUT 300)
