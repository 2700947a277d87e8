cs_fuzzer(fuzz_id_token SOURCES fuzz_id_token.c DEPS cs_openid cs_base PACKAGES PkgConfig::JANSSON PkgConfig::JOSE
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-id-token)
target_link_options(fuzz_id_token PRIVATE -Wl,--wrap=jose_jws_ver)
