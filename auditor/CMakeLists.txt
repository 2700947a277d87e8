# The log on disk and what decides about it: no Kafka, no HTTP, tested alone.
cs_library(auditor_log
  SOURCES metrics.c time_order.c
          index/event_decode.c index/final_states.c index/index.c index/key_index.c
          log/files.c log/leaf.c log/republish.c log/state.c log/store.c
          restore/fork_check.c restore/rebuild.c restore/topic_leaves.c
          usage/key_usage.c
  DEPS cs_base cs_codec cs_tlog cs_crypto cs_trust cs_proof)
cs_library(auditor_reconcile SOURCES alarm.c usage/hsm_counter.c usage/reconcile.c
  DEPS auditor_log cs_service cs_threads PACKAGES Threads::Threads)
cs_library(auditor_serve SOURCES serve.c DEPS auditor_log cs_http PACKAGES PkgConfig::MICROHTTPD)
cs_library(auditor_blobs SOURCES log/blobs.c DEPS auditor_log cs_blobs)
cs_library(auditor_witness SOURCES witness.c
  DEPS auditor_log cs_witness cs_logsource cs_service PACKAGES Threads::Threads)
cs_library(cs_auditor
  SOURCES options.c wiring.c consume.c restore/audit_topic.c restore/rebuild_command.c spans.c
  DEPS auditor_log auditor_serve auditor_blobs auditor_witness auditor_reconcile cs_base cs_codec cs_trust cs_tlog
       cs_service cs_connections cs_topics cs_kafka cs_blob_store cs_crypto
  PACKAGES Threads::Threads)
cs_program(countersign-auditor SOURCES main.c doctor.c DEPS cs_auditor cs_doctor cs_doctor_kafka cs_doctor_store)
