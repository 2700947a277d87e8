# The scheduler is two libraries and main.c, so that tests can link it. The core uses neither Kafka nor MariaDB.
cs_library(cs_scheduler_core
  SOURCES core/backoff.c core/machine.c core/meter.c core/pick_partition.c core/policy.c core/readiness_cause.c
          core/token_bucket.c lease/deny_list.c lease/lease_contents.c
          txn/result_buffer.c
  DEPS cs_base cs_codec cs_trust cs_evidence cs_crypto cs_model cs_proto)
cs_library(cs_scheduler
  SOURCES clock_check.c gauges.c job_partitions.c metrics.c options.c owners.c quarantine_entry.c sched_context.c
          scheduler.c
          handlers/approval.c handlers/certificate.c handlers/commands.c handlers/deadline.c handlers/decisions.c
          handlers/deferred_jobs.c handlers/deferred_retry.c handlers/dispatch.c handlers/evidence.c
          handlers/evidence_writer.c
          handlers/hourly_limits.c storage/limit_queries.c
          handlers/key_ownership.c handlers/keygen_jobs.c handlers/notices.c handlers/results.c
          handlers/revision_order.c handlers/revoked_certificate.c handlers/revoked_policy.c handlers/revoked_scan.c
          handlers/timers.c handlers/transition.c
          lease/forged_registry.c lease/lease.c lease/lease_issue.c lease/lease_scopes.c
          restore/config_lag.c restore/published.c restore/restore.c restore/restore_finish.c
          storage/gauge_queries.c storage/queue_queries.c storage/request_queries.c storage/revision_queries.c
          txn/apply.c txn/batch.c txn/relay.c txn/retention.c txn/store.c
  DEPS cs_scheduler_core cs_base cs_codec cs_trust cs_evidence cs_crypto cs_model cs_service cs_connections cs_topics
       cs_cluster cs_kafka cs_mariadb cs_blob_store cs_threads cs_certificate cs_succession cs_registry cs_store
       cs_doctor_database
  PACKAGES Threads::Threads)
cs_program(countersign-scheduler SOURCES main.c doctor.c doctor_certificates.c DEPS cs_scheduler cs_doctor cs_doctor_kafka cs_doctor_store)
