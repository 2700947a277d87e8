# The command line itself, against a gateway that is played.
foreach(part downloads profiles handover progress exits mistakes builds origins identities changes resigns retries)
  add_test(NAME cli_${part} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${part}.py $<TARGET_FILE:countersign>)
  set_tests_properties(cli_${part} PROPERTIES LABELS contract TIMEOUT 60)
endforeach()
foreach(part shells pages)
  add_test(NAME cli_${part} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${part}.py $<TARGET_FILE:countersign> ${CMAKE_BINARY_DIR}/share ${PROJECT_VERSION})
  set_tests_properties(cli_${part} PROPERTIES LABELS contract TIMEOUT 120)
endforeach()
# Logs of two sizes, made by the benchmark's generator; a sanitizer's own memory says nothing about ours.
add_test(NAME cli_audits COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/audits.py $<TARGET_FILE:countersign> $<TARGET_FILE:bench-audit> $<$<BOOL:${CS_SANITIZE_ADDRESS}>:--any-memory>)
set_tests_properties(cli_audits PROPERTIES LABELS contract TIMEOUT 240)
