# The notifier: mails, invitations and their delivery. core/ is pure.
cs_library(cs_notifier_core
  SOURCES core/audience.c core/document.c core/hooks.c core/html.c core/mail.c core/notices.c core/recipient.c core/secrets.c core/sections.c core/frozen.c core/wishes.c
  DEPS cs_base cs_codec cs_crypto cs_model cs_proto cs_survey)
target_include_directories(cs_notifier_core PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/core)
cs_program(countersign-notifier
  SOURCES main.c options.c metrics.c notifier.c events.c mail/deliveries.c mail/story.c mail/link.c mail/choices.c mail/sender.c reports.c webhook/hooks.c webhook/hooks_told.c webhook/hook_queue.c alerts/watch.c alerts/stops.c alerts/freezes.c alerts/held.c alerts/stop_story.c alerts/alarms.c alerts/key_alerts.c alerts/notice_story.c restore/marks.c restore/progress.c restore/catchup.c
  DEPS cs_notifier_core cs_threads cs_base cs_codec cs_crypto cs_trust cs_evidence cs_publish cs_service cs_links cs_registry cs_topics cs_cluster cs_kafka
       cs_mariadb cs_fsblob cs_smtp cs_webhook cs_webhook_key cs_webhook_url cs_proof cs_tlog
  PACKAGES Threads::Threads)
