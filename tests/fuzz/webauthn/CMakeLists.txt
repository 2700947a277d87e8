cs_fuzzer(fuzz_webauthn SOURCES fuzz_webauthn.c DEPS cs_webauthn CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-webauthn)
