# The rules (core) know nothing of Kafka or MariaDB; the rest applies them.
cs_library(cs_scheduler_core
  SOURCES core/machine.c core/policy.c core/meter.c core/pick_partition.c core/readiness_cause.c txn/result_buffer.c lease/deny_list.c lease/lease_contents.c core/backoff.c
  DEPS cs_base cs_codec cs_trust cs_evidence cs_crypto cs_model cs_proto)
cs_library(cs_scheduler
  SOURCES metrics.c gauges.c owners.c txn/relay.c txn/apply.c txn/batch.c txn/store.c handlers/revision_order.c handlers/commands.c handlers/decisions.c handlers/results.c handlers/notices.c
          handlers/timers.c handlers/revoked_policy.c handlers/revoked_certificate.c handlers/approval.c handlers/dispatch.c handlers/evidence.c lease/lease.c lease/lease_issue.c lease/lease_scopes.c database.c restore/restore.c restore/restore_finish.c restore/config_lag.c clock_check.c handlers/deferred_jobs.c handlers/keygen_jobs.c handlers/key_ownership.c txn/retention.c
  DEPS cs_scheduler_core cs_base cs_codec cs_trust cs_evidence cs_crypto cs_model cs_service cs_connections cs_topics cs_cluster cs_kafka
       cs_mariadb cs_fsblob cs_certificate cs_succession cs_registry)
cs_program(countersign-scheduler
  SOURCES main.c options.c scheduler.c
  DEPS cs_scheduler cs_registry
  PACKAGES Threads::Threads)
