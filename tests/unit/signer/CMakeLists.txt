# Tests the signer's modules without Kafka and without child processes.
cs_test(test_queue SOURCES test_queue.c ${CMAKE_SOURCE_DIR}/signer/worker/queue.c DEPS cs_harness cs_base PACKAGES Threads::Threads)
cs_test(test_roots SOURCES test_roots.c ${CMAKE_SOURCE_DIR}/lib/inspect/roots.c DEPS cs_codec cs_crypto cs_harness cs_base
  PACKAGES Threads::Threads PkgConfig::CRYPTO)
foreach(t test_queue test_roots)
  target_include_directories(${t} PRIVATE ${CMAKE_SOURCE_DIR}/signer)
endforeach()

cs_test(test_fork_server SOURCES test_fork_server.c DEPS cs_children cs_sandbox cs_codec cs_harness cs_base)
cs_test(test_pinned_programs SOURCES test_pinned_programs.c DEPS cs_sandbox cs_harness cs_base)
cs_test(test_self_test SOURCES test_self_test.c DEPS cs_signer cs_harness)
target_link_options(test_self_test PRIVATE
  LINKER:--wrap=cs_app_check,--wrap=cs_app_tell,--wrap=cs_blobs_check,--wrap=sandbox_test)
cs_test(test_parser_suggest SOURCES test_parser_suggest.c DEPS cs_children cs_sandbox cs_codec cs_harness cs_base)
add_dependencies(test_parser_suggest countersign-parser)

# Builds an archive for the tests of archive handling, here and for keyd.
cs_library(signer_suite SOURCES suite.c DEPS audit_story digest_made cs_digest PACKAGES PkgConfig::CMOCKA)
target_include_directories(signer_suite PRIVATE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/tests)
cs_test(test_rebuild SOURCES test_rebuild.c ${CMAKE_SOURCE_DIR}/signer/child/rebuild.c DEPS signer_suite cs_format)
target_include_directories(test_rebuild PRIVATE ${CMAKE_SOURCE_DIR}/signer)

# Signs an artifact with its configuration, without a server.
add_executable(whole_tool whole_tool.c ${CMAKE_SOURCE_DIR}/tests/unit/format/signature_maker.c ${CMAKE_SOURCE_DIR}/signer/child/rebuild.c)
set_target_properties(whole_tool PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
cs_common(whole_tool)
target_include_directories(whole_tool PRIVATE ${CMAKE_SOURCE_DIR}/signer ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(whole_tool PRIVATE cs_plan cs_format cs_authenticode cs_digest cs_codec cs_base)

# Signs ZIP archives from other tools, wheels, and archives that hold hashes of their own files.
add_executable(record_tool record_tool.c)
set_target_properties(record_tool PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
cs_common(record_tool)
target_link_libraries(record_tool PRIVATE cs_digest cs_base)
add_test(NAME test_zip_signing COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_zip_signing.py
  $<TARGET_FILE:whole_tool> $<TARGET_FILE:record_tool> $<TARGET_FILE:zip_tool> $<TARGET_FILE:countersign>)
set_tests_properties(test_zip_signing PROPERTIES LABELS unit TIMEOUT 300)
