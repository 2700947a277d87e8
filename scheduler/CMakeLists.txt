# The rules (core) know nothing of Kafka or MariaDB; the rest applies them.
cs_library(cs_scheduler_core
  SOURCES core/machine.c core/policy.c core/meter.c core/spread.c core/trouble.c txn/hold.c lease/standing.c lease/lease_contents.c core/backoff.c
  DEPS cs_base cs_codec cs_trust cs_evidence cs_crypto cs_model cs_proto)
cs_library(cs_scheduler
  SOURCES metrics.c gauges.c owners.c txn/relay.c txn/apply.c txn/batch.c txn/store.c handlers/succession.c handlers/commands.c handlers/decisions.c handlers/results.c handlers/notices.c
          handlers/timers.c handlers/revoked.c handlers/certificates.c handlers/approval.c handlers/dispatch.c handlers/evidence.c lease/lease.c lease/lease_issue.c lease/lease_scopes.c database.c restore/restore.c restore/settle.c restore/behind.c clock.c handlers/waits.c handlers/keys.c handlers/key_ownership.c txn/forget.c
  DEPS cs_scheduler_core cs_base cs_codec cs_trust cs_evidence cs_crypto cs_model cs_service cs_links cs_topics cs_cluster cs_kafka
       cs_mariadb cs_fsblob cs_certificate cs_succession cs_registry)
cs_program(countersign-scheduler
  SOURCES main.c options.c scheduler.c
  DEPS cs_scheduler cs_registry
  PACKAGES Threads::Threads)
