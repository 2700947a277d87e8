# One suite for the port, run against software keys and several PKCS #11 modules.
cs_test(contract_keys SOURCES test_keys.c DEPS cs_harness cs_softkeys cs_pkcs11 cs_crypto cs_base
  PACKAGES PkgConfig::CRYPTO LABELS contract)
add_dependencies(contract_keys pkcs11_shim)
add_test(NAME contract_keys_nss COMMAND contract_keys nss)
set_tests_properties(contract_keys_nss PROPERTIES LABELS contract TIMEOUT 300)
if(CS_SANITIZE_ADDRESS) # NSS leaks, and a suppression cannot name a library that was unloaded. contract_keys checks our code.
  set_tests_properties(contract_keys_nss PROPERTIES ENVIRONMENT ASAN_OPTIONS=detect_leaks=0)
endif()
find_library(NSS_SOFTOKN softokn3 PATH_SUFFIXES nss)
pkg_get_variable(P11_KIT_PROXY p11-kit-1 proxy_module)
target_compile_definitions(contract_keys PRIVATE NSS_SOFTOKN="${NSS_SOFTOKN}" P11_KIT_PROXY="${P11_KIT_PROXY}")
cs_test(contract_people SOURCES test_people.c DEPS cs_harness cli_keys cs_trust cs_crypto cs_base
  PACKAGES PkgConfig::CRYPTO LABELS contract)
target_include_directories(contract_people PRIVATE ${CMAKE_SOURCE_DIR}/cli)
add_dependencies(contract_people pkcs11_shim)
if(CS_SANITIZE_ADDRESS)
  set_tests_properties(contract_people PROPERTIES ENVIRONMENT
    "ASAN_OPTIONS=fast_unwind_on_malloc=0;LSAN_OPTIONS=suppressions=${CMAKE_SOURCE_DIR}/tests/harness/lsan.supp")
endif()
cs_test(contract_tokens SOURCES test_tokens.c DEPS cs_harness cs_pkcs11 cs_base
  PACKAGES PkgConfig::P11KIT LABELS contract)
add_dependencies(contract_tokens pkcs11_shim)
cs_test(contract_openpgp SOURCES test_openpgp.c DEPS cs_harness cs_detached cs_pkcs11 cs_crypto cs_base
  PACKAGES PkgConfig::CRYPTO LABELS contract)
add_dependencies(contract_openpgp pkcs11_shim countersign-keys)
