# These targets link the whole gateway. Each function in WRAP is replaced by the target's __wrap_NAME.
function(gateway_fuzzer name corpus)
  cmake_parse_arguments(A "" "" "SOURCES;WRAP" ${ARGN})
  cs_fuzzer(${name} SOURCES ${name}.c ${A_SOURCES} DEPS cs_gateway PACKAGES PkgConfig::JANSSON
    CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/${corpus})
  target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR}/gateway)
  list(TRANSFORM A_WRAP PREPEND "LINKER:--wrap=")
  target_link_options(${name} PRIVATE ${A_WRAP})
endfunction()

set(http_functions http_header http_method http_path http_reply http_reply_header) # see fake_http.c
gateway_fuzzer(fuzz_entity_json corpus-entity-json SOURCES fake_http.c WRAP ${http_functions})
gateway_fuzzer(fuzz_signin corpus-signin SOURCES fake_http.c
  WRAP ${http_functions} account_find_by_email activity_record_failed_sign_in login_throttle_allow login_throttle_count_failure passwords_verify)
gateway_fuzzer(fuzz_github corpus-github WRAP github_get_artifact github_get_repository github_get_run)
