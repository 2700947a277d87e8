cs_fuzzer(fuzz_multipart SOURCES fuzz_multipart.c DEPS cs_gateway_core
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-multipart)
cs_fuzzer(fuzz_route SOURCES fuzz_route.c DEPS cs_gateway_core
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-route)
target_include_directories(fuzz_multipart PRIVATE ${CMAKE_SOURCE_DIR}/gateway)
target_include_directories(fuzz_route PRIVATE ${CMAKE_SOURCE_DIR}/gateway)
cs_fuzzer(fuzz_headers SOURCES fuzz_headers.c DEPS cs_gateway_core
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-headers)
target_include_directories(fuzz_headers PRIVATE ${CMAKE_SOURCE_DIR}/gateway)
cs_fuzzer(fuzz_payload SOURCES fuzz_payload.c ${CMAKE_SOURCE_DIR}/gateway/hash.c ${CMAKE_SOURCE_DIR}/gateway/waves.c
  DEPS cs_gateway_core cs_base cs_codec cs_crypto cs_proto PACKAGES PkgConfig::JANSSON
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-payload)
target_include_directories(fuzz_payload PRIVATE ${CMAKE_SOURCE_DIR}/gateway)
# The JSON bodies of everything else that changes something. Argon2id is left out of decisions: it is there to be slow.
cs_fuzzer(fuzz_bodies SOURCES fuzz_bodies.c ${CMAKE_SOURCE_DIR}/gateway/answer.c ${CMAKE_SOURCE_DIR}/gateway/decide.c ${CMAKE_SOURCE_DIR}/gateway/freeze.c
          ${CMAKE_SOURCE_DIR}/gateway/freeze_target.c ${CMAKE_SOURCE_DIR}/gateway/configuration.c ${CMAKE_SOURCE_DIR}/gateway/bodies.c ${CMAKE_SOURCE_DIR}/gateway/signatures.c
          ${CMAKE_SOURCE_DIR}/gateway/config_view.c ${CMAKE_SOURCE_DIR}/gateway/keys.c ${CMAKE_SOURCE_DIR}/gateway/pools.c ${CMAKE_SOURCE_DIR}/gateway/isolation.c
          ${CMAKE_SOURCE_DIR}/gateway/certificates.c ${CMAKE_SOURCE_DIR}/gateway/changes.c ${CMAKE_SOURCE_DIR}/gateway/permits.c
          ${CMAKE_SOURCE_DIR}/gateway/webhook_urls.c
  DEPS cs_webhook_url cs_gateway_core cs_base cs_codec cs_config cs_certificate cs_crypto cs_entity cs_model cs_address cs_proto PACKAGES PkgConfig::JANSSON Threads::Threads
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-bodies)
target_include_directories(fuzz_bodies PRIVATE ${CMAKE_SOURCE_DIR}/gateway)
target_link_options(fuzz_bodies PRIVATE -Wl,--wrap=cs_decision_proof)
