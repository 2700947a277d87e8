# countersign is small: it needs the gateway's API and nothing of the servers. It hands the other commands to countersign-admin.
cs_library(cli_report SOURCES args.c report.c DEPS cs_base PACKAGES PkgConfig::JANSSON)
cs_library(cli_build SOURCES build_key.c origin.c teamcity.c DEPS cs_base cs_crypto)
# What both programs have.
cs_library(cli_client
  SOURCES commands.c completion.c handover.c help.c manual.c
          login.c browser.c profile.c prompt.c session.c state.c people.c keys.c
          http.c base_url.c identity.c usable.c requests.c submission.c download.c waiting.c receipt.c progress.c
  DEPS cli_build cli_report cs_base cs_crypto cs_curl
  PACKAGES PkgConfig::CURL PkgConfig::JANSSON)
set(tables audit certificates compare config configuration convert_script events freeze policy resign top trust)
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
install(DIRECTORY ${share}/ DESTINATION share COMPONENT cli FILE_PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
install(FILES ${CMAKE_SOURCE_DIR}/LICENSE DESTINATION share/doc/countersign RENAME copyright COMPONENT cli)

if(CS_CLI_ONLY)
  return()
endif()

# The audit's own code: a library, so that tests can call it.
cs_library(cli_audit
  SOURCES audit_verify.c audit_open.c audit_log.c audit_ahead.c audit_trust.c audit_order.c audit_uses.c
          audit_backdate.c audit_chain.c audit_ownership.c audit_policies.c audit_frozen.c audit_released.c audit_refused.c audit_recovered.c audit_wait.c audit_replay.c audit_tell.c audit_show.c
          audit_list.c audit_pick.c audit_numbers.c audit_kept.c audit_config.c audit_changes.c audit_filter.c audit_csv.c
          audit_witness.c audit_ledger.c audit_state.c audit_memory.c audit_prove.c audit_check.c audit_report.c audit_table.c
  DEPS cs_base cs_codec cs_codec_json cs_entity cs_trust cs_tlog cs_evidence cs_signature cs_logsource cs_crypto cs_proof cli_words
  PACKAGES PkgConfig::JANSSON PkgConfig::SODIUM)
# Values of the configuration as people read them.
cs_library(cli_words SOURCES policy_show.c DEPS cs_base cs_codec_json cs_crypto cs_proto PACKAGES PkgConfig::JANSSON)
# Keys of people and the trust directory: a library for the same reason.
cs_library(cli_keys
  SOURCES changes.c signer.c trust_store.c
  DEPS cli_words cs_base cs_codec cs_codec_json cs_proto cs_trust cs_crypto cs_pkcs11
  PACKAGES PkgConfig::JANSSON)
cs_library(cli_scrape SOURCES scrape.c DEPS cs_base PACKAGES PkgConfig::CURL)
target_link_libraries(cli_scrape PUBLIC m)
cs_library(cli_contents SOURCES contents.c DEPS cs_base cs_proto PACKAGES PkgConfig::JANSSON)
# Signing again: what is chosen, and where it was interrupted.
cs_library(cli_resign
  SOURCES resign_ids.c resign_journal.c resign_plan.c
  DEPS cli_report cs_base cs_crypto
  PACKAGES PkgConfig::JANSSON)
cs_program(countersign-admin
  SOURCES main.c ${tables} trust.c trust_assign.c trust_keys.c trust_people.c policy.c policy_check.c kafka.c config.c pending.c config_changes.c config_words.c configuration.c roots.c
          certificates.c events.c audit.c freeze.c resign.c resign_ask.c resign_choose.c resign_run.c top.c compare.c convert_script.c script_text.c
  DEPS cli_client cs_digest cli_audit cli_contents cli_keys cli_report cli_resign cli_scrape cs_base cs_codec cs_trust cs_crypto cs_model cs_address cs_organization cs_build cs_codec_json cs_kafka cs_curl cs_plan cs_format
  PACKAGES PkgConfig::CRYPTO PkgConfig::CURL PkgConfig::JANSSON
  COMPONENT admin)
target_compile_definitions(countersign-admin PRIVATE CLI_ADMIN)
add_custom_target(admin)
add_dependencies(admin countersign-admin)
