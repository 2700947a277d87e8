# Tests the real keyd and its digest child process through their socket, as the worker calls them.
cs_library(keyd_world SOURCES world.c
  DEPS cs_keyd_client signer_suite audit_story fakes cs_softkeys cs_digest cs_codec
  PACKAGES PkgConfig::CRYPTO PkgConfig::CMOCKA)
target_include_directories(keyd_world PRIVATE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/tests)
target_compile_definitions(keyd_world PRIVATE CS_SOURCE_DIR="${CMAKE_SOURCE_DIR}" CS_BINARY_DIR="${CMAKE_BINARY_DIR}")
cs_test(contract_keyd SOURCES test_keyd.c DEPS keyd_world LABELS contract)
cs_test(contract_keyd_archives SOURCES test_archives.c ${CMAKE_SOURCE_DIR}/signer/child/rebuild.c
  DEPS keyd_world cs_format cs_signature cs_evidence PACKAGES PkgConfig::CRYPTO LABELS contract)
cs_test(contract_contents SOURCES test_contents.c ${CMAKE_SOURCE_DIR}/signer/worker/content_digests.c ${CMAKE_SOURCE_DIR}/signer/digest_request.c ${CMAKE_SOURCE_DIR}/lib/inspect/children.c
  DEPS keyd_world cs_signature cs_evidence cs_sandbox LABELS contract)
cs_test(contract_keyd_making SOURCES test_making.c DEPS keyd_world cs_trust cs_crypto LABELS contract)
cs_test(contract_keyd_import SOURCES test_import.c DEPS keyd_world cs_trust cs_crypto PACKAGES PkgConfig::CRYPTO LABELS contract)
add_dependencies(contract_keyd_import countersign-keyd countersign-digest countersign-parser)
cs_test(contract_keyd_module SOURCES test_module.c DEPS keyd_world cs_pkcs11 PACKAGES PkgConfig::CRYPTO LABELS contract)
add_dependencies(contract_keyd_module pkcs11_shim clock_shim)
foreach(t contract_keyd contract_keyd_module contract_keyd_archives contract_keyd_making contract_contents)
  add_dependencies(${t} countersign-keyd countersign-digest)
endforeach()
