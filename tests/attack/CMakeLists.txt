# Attack tests simulate attackers who hold something they should not. `./run-tests attack [--full]` prints one table row
# for each.
# CS_ATTACK_FULL=1 selects the full counts. Tests that need a complete installation share one, in which the PKCS #11
# shim records every signing operation.
set(attack_run "${CMAKE_BINARY_DIR}/attack")
set(attack_env "COUNTERSIGN_RUN=${attack_run};COUNTERSIGN_BUILD=${CMAKE_BINARY_DIR};COUNTERSIGN_DEPS=${CMAKE_SOURCE_DIR}/.run/deps"
  "COUNTERSIGN_SHIM=${CMAKE_BINARY_DIR}/tests-bin/pkcs11_shim.so")

# Adds a standalone attack test: a C program, or a script that starts what it needs. These run in parallel with those
# that share the installation.
function(cs_attack_test name)
  add_test(NAME attack_${name} COMMAND ${ARGN})
  set_tests_properties(attack_${name} PROPERTIES LABELS attack TIMEOUT 900 ENVIRONMENT "COUNTERSIGN_BUILD=${CMAKE_BINARY_DIR}")
endfunction()

# Adds the attack test tests/attack/NAME.py, which uses the shared installation.
function(cs_installed_attack_test name)
  add_test(NAME attack_${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py)
  set_tests_properties(attack_${name} PROPERTIES LABELS attack TIMEOUT 900 RESOURCE_LOCK attack FIXTURES_REQUIRED attack ENVIRONMENT "${attack_env}")
endfunction()

# The installation is recreated each time. Jobs left waiting by an earlier run would hold offsets back, and the records
# after them would be processed again.
add_test(NAME attack_up COMMAND sh -c "'${CMAKE_SOURCE_DIR}/quickstart' reset && '${CMAKE_SOURCE_DIR}/quickstart' up --no-job")
add_test(NAME attack_down COMMAND ${CMAKE_SOURCE_DIR}/quickstart down)
set_tests_properties(attack_up PROPERTIES FIXTURES_SETUP attack TIMEOUT 600)
set_tests_properties(attack_down PROPERTIES FIXTURES_CLEANUP attack TIMEOUT 300)
set_tests_properties(attack_up attack_down PROPERTIES LABELS attack RESOURCE_LOCK attack ENVIRONMENT "${attack_env}")

cs_installed_attack_test(freeze)

# Tests every connection against a faulty peer: an expired, revoked, foreign or misnamed certificate, old TLS, a missing
# client certificate, or no TLS.
add_executable(link_probe link_probe.c)
cs_common(link_probe)
set_target_properties(link_probe PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_link_libraries(link_probe PRIVATE cs_kafka cs_mariadb cs_redis cs_smtp cs_tsa cs_logsource cs_http cs_base)
cs_attack_test(transport /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/transport.py)
# Tests the audit log against the HSM token's own counter (on a separate installation, because that log never verifies
# again), and against sixteen kinds of tampering.
set(counter_env "COUNTERSIGN_RUN=${CMAKE_BINARY_DIR}/attack-counter;COUNTERSIGN_BUILD=${CMAKE_BINARY_DIR};COUNTERSIGN_DEPS=${CMAKE_SOURCE_DIR}/.run/deps"
  "COUNTERSIGN_SHIM=${CMAKE_BINARY_DIR}/tests-bin/pkcs11_shim.so")
cs_attack_test(use_counter python3 ${CMAKE_CURRENT_SOURCE_DIR}/use_counter.py)
# What both installations must build or download first is ready when the second one starts.
set_tests_properties(attack_use_counter PROPERTIES DEPENDS attack_up ENVIRONMENT "${counter_env}")
add_executable(attack_tamper tamper.c)
cs_common(attack_tamper)
set_target_properties(attack_tamper PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_include_directories(attack_tamper PRIVATE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/tests ${CMAKE_SOURCE_DIR}/tests/unit/audit
  ${CMAKE_SOURCE_DIR}/auditor ${CMAKE_SOURCE_DIR}/cli)
target_link_libraries(attack_tamper PRIVATE audit_story cli_audit PkgConfig::CMOCKA PkgConfig::JANSSON)
cs_attack_test(tamper attack_tamper)

# Tests evidence forged with the services' keys. The real keyd validates it, and the shim in front of SoftHSM2 counts
# the signing operations.
add_executable(attack_forgery forgery.c forged.c mutate.c harmless.c keyd_driver.c)
cs_common(attack_forgery)
set_target_properties(attack_forgery PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_include_directories(attack_forgery PRIVATE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/tests)
target_compile_definitions(attack_forgery PRIVATE CS_SOURCE_DIR="${CMAKE_SOURCE_DIR}" CS_BINARY_DIR="${CMAKE_BINARY_DIR}")
target_link_options(attack_forgery PRIVATE ${CS_LINK_HARDENING})
target_link_libraries(attack_forgery PRIVATE cs_harness cs_evidence cs_trust cs_codec cs_crypto cs_digest cs_pkcs11 cs_sandbox cs_proto
  PkgConfig::CRYPTO PkgConfig::CMOCKA)
add_dependencies(attack_forgery pkcs11_shim countersign-keyd countersign-digest)
cs_attack_test(forgery $<TARGET_FILE:attack_forgery>)

# Tests the same forgeries by an attacker who can write to Kafka and the artifact store of a running installation.
cs_installed_attack_test(forgery_pipeline)

# Tests each attacker in the table of docs/explanation/security.md, who holds one stolen key or one access.
cs_installed_attack_test(key_theft)

# Tests that the gateway's key and the database can sign with a Standard key, but not after `trust protect`.
cs_installed_attack_test(protected_key)

# Tests users and programs that are not authorized to decide.
cs_installed_attack_test(approvals)
set_tests_properties(attack_approvals PROPERTIES TIMEOUT 3600) # --full: 100,000 guesses, and a browser that opens the links of 500 mails

# Attack tests use this tool to sign and send records to a complete installation.
add_executable(forge forge.c)
cs_common(forge)
set_target_properties(forge PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_link_options(forge PRIVATE ${CS_LINK_HARDENING})
target_link_libraries(forge PRIVATE cs_kafka cs_publish cs_codec cs_crypto cs_model cs_base)
# These simulate an artifact's code inside the parser: a replacement for countersign-parser, and a host that calls it as
# the worker does.
function(cs_parser_tool name)
  add_executable(${name} ${ARGN})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
  cs_common(${name})
  target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR}/signer)
  target_link_libraries(${name} PRIVATE cs_base cs_codec cs_crypto cs_sandbox Threads::Threads)
endfunction()
cs_parser_tool(evil_parser evil_parser.c ${CMAKE_SOURCE_DIR}/signer/child/child_io.c)
cs_parser_tool(parser_host parser_host.c ${CMAKE_SOURCE_DIR}/lib/inspect/children.c)
cs_installed_attack_test(malicious_parser)
cs_installed_attack_test(hostile_token)
cs_installed_attack_test(hostile_tsa)
cs_installed_attack_test(malformed_pe)

# The forged jobs of key_theft wait, so each signer that starts later repeats all jobs after them. A repeated key job signs
# its CSR again, and the tests that start signers would count that. Therefore the test that creates a key runs last.
set_tests_properties(attack_protected_key PROPERTIES DEPENDS
  "attack_freeze;attack_forgery_pipeline;attack_key_theft;attack_malicious_parser;attack_hostile_token;attack_hostile_tsa;attack_malformed_pe")
