# The worker, and the processes it starts: each links only what its job needs.
cs_library(cs_keyd_access
  SOURCES keyd_launch.c keyd_socket.c keyd_state.c sandbox_test.c
  DEPS cs_base cs_children cs_codec cs_crypto cs_sandbox cs_service)
cs_library(cs_keyd_doctor SOURCES doctor_keyd.c DEPS cs_keyd_access cs_doctor cs_trust)
cs_library(cs_keyd_client
  SOURCES worker/keyd_client.c worker/keyd_registries.c
  DEPS cs_keyd_access cs_base cs_codec cs_crypto cs_model cs_publish cs_sandbox cs_trust
  PACKAGES Threads::Threads)
target_include_directories(cs_keyd_client PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
cs_library(cs_signer
  SOURCES digest_request.c metrics.c options.c
          worker/assemble.c worker/content_digests.c worker/hash_batch.c worker/inspect.c worker/jobs.c
          worker/keygen_job.c worker/lease_feed.c worker/queue.c worker/readiness.c worker/recent_ids.c
          worker/result_replay.c worker/results.c worker/self_test.c worker/sign.c worker/sign_batch.c
          worker/sign_level.c worker/signed_files.c worker/worker.c worker/worker_context.c
  DEPS cs_keyd_client cs_children cs_base cs_codec cs_trust cs_evidence cs_publish cs_service cs_connections cs_topics cs_threads
       cs_kafka cs_blob_store cs_tsa cs_sandbox cs_signature cs_model cs_crypto
  PACKAGES Threads::Threads PkgConfig::CRYPTO)
cs_program(countersign-signer SOURCES main.c doctor.c DEPS cs_signer cs_keyd_doctor cs_doctor_kafka cs_doctor_store)
cs_program(countersign-parser
  SOURCES child/parser_main.c child/rebuild.c child/child_io.c child/pfx.c pfx_key.c
  DEPS cs_base cs_codec cs_crypto cs_format cs_plan cs_sandbox
  PACKAGES PkgConfig::CRYPTO)
target_include_directories(countersign-parser PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
cs_program(countersign-digest
  SOURCES child/digest_main.c child/child_io.c
  DEPS cs_base cs_codec cs_digest cs_sandbox)
cs_program(countersign-keyd
  SOURCES digest_request.c module_environment.c pfx_key.c keyd/keyd_import.c
          keyd/keyd.c keyd/keyd_digest.c keyd/keyd_events.c keyd/keyd_keygen.c keyd/keyd_label.c keyd/keyd_lease.c
          keyd/keyd_limit.c keyd/keyd_main.c keyd/keyd_pin.c keyd/keyd_registry.c keyd/keyd_snapshot.c keyd/keyd_use.c
          keyd/keyd_listener.c keyd/keyd_service.c options.c
  DEPS cs_keyd_doctor cs_keyd_access cs_service cs_threads cs_children cs_base cs_codec cs_trust cs_evidence cs_signature cs_pkcs11 cs_softkeys cs_sandbox cs_crypto
  PACKAGES PkgConfig::CRYPTO Threads::Threads)
cs_program(countersign-keys
  SOURCES keytool/keys_main.c keytool/keys_import.c keyd_state.c module_environment.c options.c
  DEPS cs_base cs_service cs_pkcs11 cs_softkeys cs_detached cs_crypto)
