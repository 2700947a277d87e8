# The rules (core) know nothing of Kafka or MariaDB; the rest applies them.
cs_library(cs_scheduler_core
  SOURCES core/machine.c core/policy.c core/meter.c core/spread.c core/trouble.c hold.c standing.c lease_contents.c core/backoff.c
  DEPS cs_base cs_codec cs_trust cs_evidence cs_crypto cs_model cs_proto)
cs_library(cs_scheduler
  SOURCES metrics.c gauges.c owners.c relay.c apply.c batch.c store.c succession.c commands.c decisions.c results.c notices.c
          timers.c revoked.c certificates.c approval.c dispatch.c evidence.c lease.c lease_issue.c lease_scopes.c database.c restore.c settle.c behind.c clock.c waits.c keys.c key_ownership.c forget.c
  DEPS cs_scheduler_core cs_base cs_codec cs_trust cs_evidence cs_crypto cs_model cs_service cs_links cs_topics cs_cluster cs_kafka
       cs_mariadb cs_fsblob cs_certificate cs_succession cs_registry)
target_include_directories(cs_scheduler PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
cs_program(countersign-scheduler
  SOURCES main.c options.c scheduler.c
  DEPS cs_scheduler cs_registry
  PACKAGES Threads::Threads)
