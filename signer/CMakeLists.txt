# The worker, and the processes it starts: each links only what its job needs.
cs_library(cs_keyd_client
  SOURCES keyd_client.c
  DEPS cs_base cs_codec cs_crypto cs_model cs_publish cs_sandbox
  PACKAGES Threads::Threads)
target_include_directories(cs_keyd_client PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
# Confined children, and whose signatures they trust: the gateway tries configurations with them.
cs_library(cs_children
  SOURCES children.c roots.c
  DEPS cs_base cs_codec cs_crypto cs_sandbox
  PACKAGES Threads::Threads PkgConfig::CRYPTO)
target_include_directories(cs_children PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
cs_program(countersign-signer
  SOURCES main.c options.c metrics.c worker.c queue.c jobs.c inspect.c contents.c key.c sign.c made.c together.c hashes.c assemble.c second.c results.c lease.c recall.c recent.c missing.c self_test.c
  DEPS cs_keyd_client cs_children cs_base cs_codec cs_trust cs_evidence cs_publish cs_service cs_links cs_topics cs_kafka cs_fsblob cs_tsa
       cs_sandbox cs_signature cs_model cs_crypto
  PACKAGES Threads::Threads PkgConfig::CRYPTO)
cs_program(countersign-parser
  SOURCES parser_main.c rebuild.c child_io.c
  DEPS cs_base cs_codec cs_format cs_plan cs_sandbox)
cs_program(countersign-digest
  SOURCES digest_main.c child_io.c
  DEPS cs_base cs_codec cs_digest cs_sandbox)
cs_program(countersign-keyd
  SOURCES keyd_main.c keyd.c keyd_use.c keyd_make.c keyd_label.c keyd_pin.c keyd_digest.c keyd_files.c keyd_lease.c keyd_limit.c keyd_tell.c module_environment.c second.c
  DEPS cs_children cs_base cs_codec cs_trust cs_evidence cs_signature cs_pkcs11 cs_softkeys cs_sandbox cs_crypto
  PACKAGES PkgConfig::CRYPTO)
cs_program(countersign-keys
  SOURCES keys_main.c keys_import.c module_environment.c options.c
  DEPS cs_base cs_service cs_pkcs11 cs_softkeys cs_detached cs_crypto)
