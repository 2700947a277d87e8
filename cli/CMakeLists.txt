# countersign is small: it needs the gateway's API and nothing of the servers. It hands the other commands to countersign-admin.
cs_library(cli_report SOURCES args.c output.c warnings.c DEPS cs_base PACKAGES PkgConfig::JANSSON)
cs_library(cli_build SOURCES ci/idempotency_key.c ci/origin.c ci/teamcity.c DEPS cs_base cs_crypto)
# What both programs have.
cs_library(cli_client
  SOURCES commands.c completion.c exec_admin.c help.c man_pages.c progress.c prompt.c
          ci/oidc_token.c
          doctor/doctor.c doctor/process.c doctor/sample.c tables/doctor.c
          client/base_url.c client/browser_login.c client/download.c client/http.c client/login.c client/pin_resume.c
          client/preflight.c client/profile.c client/receipt.c client/request_report.c client/requests.c client/session.c
          client/state_file.c client/submission.c client/users.c client/waiting.c
          client/identity.c client/verify.c
  DEPS cli_build cli_report cs_api_client cs_base cs_crypto cs_curl cs_digest
  PACKAGES PkgConfig::JANSSON)
set(tables audit certificates compare config configuration convert_script events freeze policy resign setup top trust)
list(TRANSFORM tables REPLACE ".+" "tables/\\0.c")
cs_program(countersign SOURCES main.c ${tables} DEPS cli_client PACKAGES PkgConfig::JANSSON COMPONENT cli)

# Man pages and completion, as the program writes them.
set(share ${CMAKE_BINARY_DIR}/share)
add_custom_command(OUTPUT ${share}/man/man1/countersign.1.gz
  COMMAND ${CMAKE_COMMAND} -DPROGRAM=$<TARGET_FILE:countersign> -DSHARE=${share} -P ${CMAKE_CURRENT_SOURCE_DIR}/share.cmake
  DEPENDS countersign share.cmake
  COMMENT "Writing man pages and completion"
  VERBATIM)
add_custom_target(cli-share ALL DEPENDS ${share}/man/man1/countersign.1.gz)
add_dependencies(cli countersign cli-share)
install(DIRECTORY ${share}/ DESTINATION share COMPONENT cli FILE_PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ
        REGEX "/share/countersign$" EXCLUDE)
install(FILES ${CMAKE_SOURCE_DIR}/LICENSE DESTINATION share/doc/countersign RENAME copyright COMPONENT cli)

if(CS_CLI_ONLY)
  return()
endif()

# The reports that the audit commands print. It is a library so that tests can call it.
cs_library(cli_audit
  SOURCES reports/audit_activity.c
          reports/audit_changes.c reports/audit_csv.c reports/audit_filter.c reports/audit_find.c reports/audit_list.c reports/audit_show.c
  DEPS cs_model cs_audit cli_words
  PACKAGES PkgConfig::JANSSON PkgConfig::SODIUM)
# Values of the configuration as people read them.
cs_library(cli_words SOURCES admin/policy_show.c DEPS cs_base cs_codec_json cs_crypto cs_proto cs_webauthn PACKAGES PkgConfig::JANSSON)
# Keys of people and the trust directory: a library for the same reason.
cs_library(cli_keys
  SOURCES admin/change_file.c admin/admin_key.c admin/trust_store.c
  DEPS cli_words cs_base cs_codec cs_codec_json cs_proto cs_trust cs_crypto cs_pkcs11
  PACKAGES PkgConfig::JANSSON)
cs_library(cli_scrape SOURCES ops/scrape.c DEPS cs_base cs_curl)
target_link_libraries(cli_scrape PUBLIC m)
cs_library(cli_contents SOURCES artifact/contents.c DEPS cs_base cs_proto PACKAGES PkgConfig::JANSSON)
# Signing again: what is chosen, and where it was interrupted.
cs_library(cli_resign
  SOURCES resign/resign_ids.c resign/resign_journal.c resign/resign_plan.c
  DEPS cli_report cs_base cs_crypto
  PACKAGES PkgConfig::JANSSON)
cs_program(countersign-admin
  SOURCES main.c ${tables} admin/trust.c admin/trust_assign.c admin/trust_keys.c admin/trust_admins.c admin/trust_protect.c admin/trust_publish.c ops/kafka_config.c admin/policy.c admin/policy_check.c ops/kafka.c admin/config.c admin/config_pending.c admin/config_changes.c admin/config_export.c artifact/artifact_config.c artifact/roots.c
          admin/certificate_import.c
          admin/certificates.c ops/events.c reports/audit.c admin/freeze.c resign/resign.c resign/resign_retry.c resign/resign_select.c resign/resign_run.c ops/top.c artifact/compare.c artifact/convert_script.c artifact/script_text.c
  DEPS cli_client cs_digest cli_audit cli_contents cli_keys cli_report cli_resign cli_scrape cs_base cs_codec cs_trust
       cs_crypto cs_evidence cs_model cs_address cs_organization cs_build cs_codec_json cs_kafka cs_connections cs_service cs_curl cs_plan cs_format
  PACKAGES PkgConfig::CRYPTO PkgConfig::JANSSON
  COMPONENT admin)
target_compile_definitions(countersign-admin PRIVATE CLI_ADMIN)
include(setup/sources.cmake)
add_custom_target(admin)
add_dependencies(admin countersign-admin)
