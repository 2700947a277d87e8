# Tests the real command-line client against a mock gateway.
foreach(part downloads profiles handover progress exits mistakes builds origins identities changes protect resigns retries)
  add_test(NAME cli_${part} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${part}.py $<TARGET_FILE:countersign>)
  set_tests_properties(cli_${part} PROPERTIES LABELS contract TIMEOUT 300)
endforeach()
foreach(part shells pages usage build_log)
  add_test(NAME cli_${part} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${part}.py $<TARGET_FILE:countersign> ${CMAKE_BINARY_DIR}/share ${CS_VERSION})
  set_tests_properties(cli_${part} PROPERTIES LABELS contract TIMEOUT 300)
endforeach()
set(programs admin gateway scheduler signer notifier auditor keys topics migrate recover)
list(TRANSFORM programs REPLACE ".+" "$<TARGET_FILE:countersign-\\0>")
add_test(NAME cli_version COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/version.py $<TARGET_FILE:countersign> ${CS_VERSION} ${programs})
set_tests_properties(cli_version PROPERTIES LABELS contract TIMEOUT 300)
# The benchmark's generator creates logs of two sizes. Memory is not checked under a sanitizer, whose own use would
# distort it.
add_test(NAME cli_audits COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/audits.py $<TARGET_FILE:countersign> $<TARGET_FILE:bench-audit> $<$<BOOL:${CS_SANITIZE_ADDRESS}>:--any-memory>)
set_tests_properties(cli_audits PROPERTIES LABELS contract TIMEOUT 300)
