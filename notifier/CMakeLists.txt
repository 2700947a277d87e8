# The notifier is two libraries and main.c, so that tests can link it. The core does no I/O.
cs_library(cs_notifier_core
  SOURCES core/alert_text.c core/audience.c core/change_text.c core/document.c core/freeze_text.c core/html.c
          core/mail.c core/preferences.c core/recipient.c core/retry.c core/secrets.c core/sections.c core/webhook_payload.c
  DEPS cs_base cs_codec cs_crypto cs_model cs_proto cs_summary)
target_include_directories(cs_notifier_core PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/core)
cs_library(cs_notifier
  SOURCES delivery_reports.c events.c metrics.c notifier.c notifier_context.c options.c
          alerts/admin_alerts.c alerts/alarms.c alerts/alert_data.c alerts/alert_poller.c alerts/config_lookup.c
          alerts/freeze_alerts.c alerts/freeze_data.c alerts/freeze_state.c alerts/frozen_requests.c
          alerts/change_alerts.c alerts/key_alerts.c
          mail/deliveries.c mail/password_link.c mail/preferences.c mail/sender.c mail/story.c
          restore/applied_offsets.c restore/catchup.c restore/offset_rows.c
          storage/delivery_queue.c storage/request_rows.c storage/revision_rows.c
          webhook/queue.c webhook/sender.c webhook/subscribers.c
  DEPS cs_notifier_core cs_threads cs_base cs_codec cs_crypto cs_trust cs_evidence cs_publish cs_service cs_connections
       cs_registry cs_topics cs_cluster cs_kafka cs_mariadb cs_blob_store cs_smtp cs_webhook cs_webhook_key cs_webhook_url
       cs_proof cs_store cs_tlog cs_doctor_database
  PACKAGES Threads::Threads)
cs_program(countersign-notifier SOURCES main.c doctor.c DEPS cs_notifier cs_doctor cs_doctor_kafka cs_doctor_store)
