# The notifier: mails, invitations and their delivery. core/ is pure.
cs_library(cs_notifier_core
  SOURCES core/audience.c core/document.c core/webhook_payload.c core/html.c core/mail.c core/alert_text.c core/recipient.c core/secrets.c core/sections.c core/freeze_text.c core/preferences.c
  DEPS cs_base cs_codec cs_crypto cs_model cs_proto cs_summary)
target_include_directories(cs_notifier_core PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/core)
cs_program(countersign-notifier
  SOURCES main.c options.c metrics.c notifier.c events.c mail/deliveries.c mail/story.c mail/password_link.c mail/preferences.c mail/sender.c delivery_reports.c webhook/sender.c webhook/subscribers.c webhook/queue.c alerts/admin_alerts.c alerts/freeze_alerts.c alerts/freeze_state.c alerts/frozen_requests.c alerts/freeze_data.c alerts/alarms.c alerts/key_alerts.c alerts/alert_data.c restore/offset_rows.c restore/applied_offsets.c restore/catchup.c
  DEPS cs_notifier_core cs_threads cs_base cs_codec cs_crypto cs_trust cs_evidence cs_publish cs_service cs_connections cs_registry cs_topics cs_cluster cs_kafka
       cs_mariadb cs_fsblob cs_smtp cs_webhook cs_webhook_key cs_webhook_url cs_proof cs_tlog
  PACKAGES Threads::Threads)
