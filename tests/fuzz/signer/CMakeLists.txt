cs_fuzzer(fuzz_pfx SOURCES fuzz_pfx.c ${CMAKE_SOURCE_DIR}/signer/keytool/keys_import.c DEPS cs_base PACKAGES PkgConfig::CRYPTO
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-pfx)
