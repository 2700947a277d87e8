# Scenarios on whole private installations: every daemon, real Kafka, MariaDB, Redis, SoftHSM2 and SMTP.
# The scenarios of one installation run one after the other. Installations run side by side.
#   cs_installation(NAME [ARGUMENT...])               an installation that `quickstart up ARGUMENT...` creates
#   cs_installations(NAME COUNT [ARGUMENT...])        equal installations NAME, NAME-2 and so on, which divide the scenarios of NAME
#   cs_scenarios(NAME FILE [LONG] [WEB] SCENARIO...)  functions of FILE. The default run leaves out LONG ones. ./run-tests web includes WEB ones.
function(cs_installation name)
  set(environment "COUNTERSIGN_RUN=${CMAKE_BINARY_DIR}/${name};COUNTERSIGN_BUILD=${CMAKE_BINARY_DIR};COUNTERSIGN_DEPS=${CMAKE_SOURCE_DIR}/.run/deps"
    "PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}")
  add_test(NAME ${name}_up COMMAND ${CMAKE_SOURCE_DIR}/quickstart up ${ARGN})
  add_test(NAME ${name}_down COMMAND ${CMAKE_SOURCE_DIR}/quickstart down)
  set_tests_properties(${name}_up PROPERTIES FIXTURES_SETUP ${name} TIMEOUT 600)
  set_tests_properties(${name}_down PROPERTIES FIXTURES_CLEANUP ${name} TIMEOUT 300)
  set_tests_properties(${name}_up ${name}_down PROPERTIES LABELS e2e RESOURCE_LOCK ${name} ENVIRONMENT "${environment}" COST 1000)
  set(${name}_environment "${environment}" PARENT_SCOPE)
endfunction()
macro(cs_installations name count)
  set(${name}_copies ${name})
  foreach(number RANGE 2 ${count})
    list(APPEND ${name}_copies ${name}-${number})
  endforeach()
  foreach(copy ${${name}_copies})
    cs_installation(${copy} ${ARGN})
  endforeach()
endmacro()
# A hash of the scenario's name selects the copy, so that adding a scenario moves no other one.
function(cs_installation_of scenario name out)
  set(${out} ${name} PARENT_SCOPE)
  if(${name}_copies)
    string(MD5 hash ${scenario})
    string(SUBSTRING ${hash} 0 6 hash)
    list(LENGTH ${name}_copies count)
    math(EXPR index "0x${hash} % ${count}")
    list(GET ${name}_copies ${index} copy)
    set(${out} ${copy} PARENT_SCOPE)
  endif()
endfunction()
function(cs_scenarios name file)
  cmake_parse_arguments(A "LONG;WEB" "" "" ${ARGN})
  set(labels e2e)
  if(A_WEB)
    list(APPEND labels web)
  endif()
  if(A_LONG)
    list(APPEND labels long)
    if(name MATCHES "^e2e-(outages|topics|kafka-lost)$")
      list(APPEND labels outages)
    endif()
  endif()
  foreach(scenario ${A_UNPARSED_ARGUMENTS})
    cs_installation_of(${scenario} ${name} installation)
    add_test(NAME e2e_${scenario} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${file} ${scenario})
    set_tests_properties(e2e_${scenario} PROPERTIES FIXTURES_REQUIRED ${installation} RESOURCE_LOCK ${installation}
      LABELS "${labels}" TIMEOUT 300 ENVIRONMENT "${${installation}_environment}" COST 900)
  endforeach()
endfunction()

# An installation whose artifact store is an S3 server.
cs_installation(e2e-s3 --no-job --s3)
cs_scenarios(e2e-s3 ops/s3_store.py signs_after_an_approval_on_s3)
cs_scenarios(e2e-s3 ops/s3_store.py LONG waits_for_s3 uses_a_key_once_across_an_s3_outage resumes_uploads_on_s3 purges_artifacts_on_s3)

# What people and programs do.
cs_installations(e2e 3 --no-job)
cs_scenarios(e2e run.py
  signs_a_real_file
  approves_by_mail
  denies_by_mail
  needs_two_people
  cancels
  expires
  records_refused_decisions
  lists_what_may_be_read
  describes_every_answer
  asks_again_when_the_policy_changes
  signs_hashes
  signs_an_msi_with_jsign
  signs_with_software_keys
  refuses_a_swapped_artifact
  redirects_no_mail
  voids_an_invitation_after_five_wrong_codes
  revokes_a_token
  keeps_organizations_apart
  purges_old_artifacts
  decides_in_a_browser
  finds_a_repeat
  limits_a_token
  refuses_bad_requests
  refuses_too_large_uploads
  speaks_http_as_clients_do
  answers_in_the_form_that_is_asked_for
  signs_a_file_in_one_call
  mails_every_ending
  fails_bad_files
  forgets_a_cut_upload
  serves_ranges
  keeps_existing_signatures
  hands_out_receipts
  resends_mails
  reports_queue_position
  tails_events_as_json
  writes_what_is_configured)
cs_scenarios(e2e formats/signature_counts.py makes_several_signatures_in_one_request returns_verified_file_unchanged)
cs_scenarios(e2e api/verifying.py traces_files_to_their_request)
cs_scenarios(e2e api/verifying.py LONG WEB verifies_files_in_a_browser)
cs_scenarios(e2e api/verifying.py LONG traces_every_format_inside_an_archive keeps_files_and_proofs_within_their_organization)
cs_scenarios(e2e api/hashes.py signs_concurrent_hashes detects_duplicates_among_concurrent_hashes)
cs_scenarios(e2e ci/agents.py signs_from_its_packages)
cs_scenarios(e2e ci/agents.py LONG builds_without_the_servers)
add_executable(pkcs11_caller ci/pkcs11_caller.c)
cs_common(pkcs11_caller)
set_target_properties(pkcs11_caller PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_link_libraries(pkcs11_caller PRIVATE PkgConfig::P11KIT Threads::Threads dl)
cs_scenarios(e2e ci/keystore.py keeps_the_rules_of_pkcs11)
if(NOT CS_SANITIZERS) # a program that was built without them cannot load the module
  cs_scenarios(e2e ci/keystore.py signs_with_tools_that_take_a_key_store explains_rejections_to_pkcs11_tools signs_for_a_tool_with_an_identity_token applies_limits_to_pkcs11_tools pkcs11_tools_survive_network_faults)
  cs_scenarios(e2e ci/keystore.py LONG signs_with_every_mechanism)
endif()
cs_scenarios(e2e api/names.py keeps_a_name_whole)
cs_scenarios(e2e browser/dashboard.py shows_figures_and_finds_requests)
cs_scenarios(e2e browser/dashboard.py LONG WEB shows_the_dashboard_in_a_browser)
cs_scenarios(e2e formats/installers.py signs_installers_and_scripts refuses_what_is_damaged signs_programs_in_a_cabinet signs_a_bundle_from_the_inside_out signs_what_is_in_an_installer)
cs_scenarios(e2e ci/builds.py signs_for_a_trusted_build restricts_builds_by_event_workflow_and_protection keeps_a_build_to_its_policies rejects_untrusted_identity_tokens explains_invalid_trust_rules accepts_origin_from_a_trusted_build_system)
cs_scenarios(e2e ci/trusted.py trusts_known_issuers_only)
cs_scenarios(e2e api/certificates.py what_a_chain_file_holds_goes_into_the_signature refuses_what_could_not_verify marks_what_a_revoked_certificate_signed)
cs_scenarios(e2e run.py LONG
  decides_nothing_for_a_scanner
  needs_no_memory_for_large_files)

cs_scenarios(e2e api/configuring.py logs_each_call forgets_a_person)

# Organisations set up by the API.
cs_scenarios(e2e api/entities.py
  sets_everything_up_by_the_api
  reports_validation_errors_by_field
  rejects_conflicting_updates
  shows_changes_to_the_right_people
  waits_for_administrators_signatures
  limits_tokens_and_organizations
  gives_one_message_for_all_rejected_tokens
  hands_over_to_a_successor
  simulates_a_policy_on_past_requests
  tries_a_configuration_on_a_file
  exports_and_diffs_the_configuration
  the_manual_goes_from_nothing_to_a_signed_file
  raised_key_minimum_needs_a_signed_policy)

# People who sign in.
cs_scenarios(e2e api/accounts.py
  invites_and_signs_in
  decides_with_session_and_code
  signs_in_on_the_command_line
  works_in_a_browser
  throttles_password_guessing
  store_write_access_opens_no_account
  resets_a_password_by_mail
  enforces_documented_permissions
  prevents_self_granted_roles)
cs_scenarios(e2e api/passkeys.py signs_in_with_a_passkey approves_with_a_passkey requires_two_factor_authentication)
cs_scenarios(e2e api/passkeys.py LONG expires_passkey_challenges)
cs_scenarios(e2e api/passkeys.py LONG WEB uses_passkeys_in_a_browser)
cs_scenarios(e2e browser/pages.py WEB sends_and_approves_in_a_browser)
cs_scenarios(e2e browser/pages.py LONG WEB
  follows_the_manual
  keeps_what_was_typed
  resumes_an_upload_after_a_gateway_restart
  works_with_the_keyboard_alone
  saves_profile_settings
  application_pages_are_accessible)
cs_scenarios(e2e api/organizations.py instance_administrator_creates_organizations organization_administrator_cannot_gain_the_instance_role
  lists_memberships_only_for_a_confirmed_address)
cs_scenarios(e2e api/organizations.py LONG registration_is_optional_confirmed_and_limited)
cs_scenarios(e2e browser/onboarding.py LONG WEB comes_from_nothing_to_a_signed_file)
cs_scenarios(e2e browser/certificates.py WEB imports_a_pfx_file_in_a_browser)
cs_scenarios(e2e browser/certificates.py LONG WEB creates_and_renews_certificates_in_a_browser)
cs_scenarios(e2e browser/projects.py suggests_an_artifact_configuration denies_without_a_code_and_resends_own_mail compares_with_the_same_release_for_every_viewer)
cs_scenarios(e2e browser/projects.py LONG WEB creates_a_project_and_runs_its_snippets)
cs_scenarios(e2e browser/setup.py WEB sets_up_a_project_in_a_browser_and_signs)
cs_scenarios(e2e browser/setup.py LONG WEB
  creates_a_policy_without_listing_users
  preserves_concurrent_policy_edits
  trusts_a_build_in_a_browser
  waits_for_administrators
  rejects_a_web_server_certificate
  setup_pages_are_accessible
  setup_pages_are_accessible_to_submitters)
cs_scenarios(e2e browser/administration.py WEB invites_a_user_in_a_browser shows_impact_before_disabling_a_user changes_the_organisation_in_two_windows freezes_a_policy_in_a_browser)
cs_scenarios(e2e browser/administration.py LONG WEB
  manages_groups_in_a_browser
  manages_a_ci_user_in_a_browser
  waits_for_signatures
  erases_a_user_in_a_browser
  manages_webhooks_in_a_browser
  finds_who_changed_what
  user_pages_are_accessible
  freeze_pages_are_accessible
  organization_pages_are_accessible)
cs_scenarios(e2e notices/preferences.py honors_notification_preferences compares_with_the_last_release shows_what_is_stuck)
cs_scenarios(e2e api/activity.py records_account_activity records_request_activity reports_audit_log_status)
cs_scenarios(e2e api/activity.py LONG bounds_floods_in_the_audit_log holds_activity_for_an_old_scheduler mails_administrators_about_changes)
cs_scenarios(e2e api/activity.py LONG WEB exports_activity_in_a_browser)
cs_scenarios(e2e api/renames.py logs_every_rename shows_slug_beside_name)
cs_scenarios(e2e api/renames.py LONG WEB shows_ci_badge_in_a_browser)
cs_scenarios(e2e api/providers.py LONG WEB keeps_form_input_across_provider_sign_in)
cs_scenarios(e2e api/providers.py signs_in_with_a_provider assumes_verified_email_only_by_option decides_with_a_provider_alone binds_an_identity_by_invitation signs_the_command_line_in_with_a_browser)
cs_scenarios(e2e formats/archive_signing.py signs_what_is_in_an_archive signs_beside_files rejects_archives_that_mismatch_the_configuration)
cs_scenarios(e2e formats/archive_kinds.py updates_the_record_of_a_wheel)
cs_scenarios(e2e formats/archive_kinds.py LONG signs_an_archive_with_500000_entries)
cs_scenarios(e2e api/access.py ends_event_streams_with_their_credentials hides_requests_from_other_uploaders)
cs_scenarios(e2e formats/installers.py rejects_burn_bundles_with_advice)
cs_scenarios(e2e formats/app_packages.py signs_packages_and_catalogs_with_their_bundle)
cs_scenarios(e2e api/uploads.py submits_before_its_file resubmits_under_another_policy)
cs_scenarios(e2e ci/jenkins.py signs_with_the_library_of_jenkins builds_as_jenkins_does)
cs_scenarios(e2e ci/retrieval.py fetches_a_linked_file refuses_links_and_says_why loses_nothing_while_it_fetches)
cs_scenarios(e2e formats/inspection_warnings.py reports_warnings_to_submitter_and_approver powershell_writes_warnings)
set_tests_properties(e2e_powershell_writes_warnings PROPERTIES SKIP_RETURN_CODE 77)
cs_scenarios(e2e api/config_dry_run.py dry_run_rejects_what_apply_rejects)
cs_scenarios(e2e ci/powershell_calls.py powershell_calls_are_described)
set(powershell powershell_signs powershell_explains_errors powershell_finds_its_request)
set(powershell_long powershell_signs_with_an_identity_token powershell_survives_network_faults powershell_follows_the_manual powershell_streams_large_files)
cs_scenarios(e2e ci/powershell.py ${powershell})
cs_scenarios(e2e ci/powershell.py LONG ${powershell_long})
list(APPEND powershell ${powershell_long})
list(TRANSFORM powershell PREPEND e2e_)
set_tests_properties(${powershell} PROPERTIES SKIP_RETURN_CODE 77) # without PowerShell: tests/tools/pwsh
set_tests_properties(e2e_powershell_streams_large_files PROPERTIES TIMEOUT 900)
cs_scenarios(e2e ci/github.py signs_for_the_github_action finds_the_request_of_a_github_rerun explains_rejections_to_the_github_action)
cs_scenarios(e2e ci/github.py LONG asks_the_github_that_the_operator_names)
cs_scenarios(e2e api/event_stream.py streams_state_changes finds_files_by_words streams_only_readable_requests)
cs_scenarios(e2e ops/load_balancer.py closes_idle_connections_after_idle_timeout)

# Who finds which request again, and what ends by itself.
cs_scenarios(e2e api/repeats.py
  finds_its_request_after_a_kill
  signs_again_under_another_configuration
  keeps_the_build_settings
  signs_payloads_with_and_without_waiting
  describes_keys_as_clients_read_them)
cs_scenarios(e2e api/repeats.py LONG matches_first_version_fingerprints)
cs_scenarios(e2e ci/pipelines.py signs_in_pipelines_with_a_secret signs_in_pipelines_without_a_secret signs_with_the_curl_of_the_manual)

# What the gateway takes in, refuses and finishes.
cs_scenarios(e2e api/intake.py
  records_decision_comments
  rejects_oversized_fields
  answers_long_polls_on_shutdown
  answers_queued_connections_on_shutdown
  finishes_uploads_on_shutdown)
cs_scenarios(e2e api/intake.py LONG delivers_rejection_during_an_upload disconnects_rejected_slow_senders)

# What fails, dies and comes back.
cs_installations(e2e-outages 2 --no-job)
cs_scenarios(e2e-outages ci/resigning.py signs_again_with_a_successor names_what_has_to_be_built_again)
cs_scenarios(e2e-outages api/accounts.py LONG waits_for_redis_to_sign_in)
cs_scenarios(e2e-outages api/repeats.py cancels_by_timeout idempotency_keys_do_not_expire)
cs_scenarios(e2e-outages api/intake.py LONG
  keeps_every_description
  deletes_orphaned_uploads
  keeps_uploads_of_possible_requests)
cs_scenarios(e2e-outages run.py
  finds_repeats_whatever_forgets
  goes_on_without_redis
  survives_kill_9
  waits_for_kafka
  takes_requests_without_mariadb
  waits_for_the_mail_server
  waits_for_the_timestamp_authority
  tries_a_wrong_pin_once
  publishes_no_file_that_does_not_verify
  records_a_decision_while_no_scheduler_runs
  signs_once_after_a_death_in_mid_use
  shows_and_retries_quarantine
  resumes_keys
  starts_a_second_signer
  quickstart_forgets_another_installation
  prometheus_scrapes_every_daemon)
cs_scenarios(e2e-outages api/hashes.py signs_a_hash_once_whose_job_came_twice signs_no_hash_again_that_a_dead_signer_answered)
cs_scenarios(e2e-outages ops/aging.py signer_reads_only_recent_leases wrong_signer_clock_fails_no_request retention_deletes_records)
cs_scenarios(e2e-outages ops/aging.py LONG lease_from_the_future_fails_no_request wrong_gateway_clock_fails_no_request
  wrong_notifier_clock_fails_no_request)
cs_scenarios(e2e-outages ops/slow_hsm.py freeze_stops_an_archive_on_a_slow_hsm)
cs_scenarios(e2e-outages ops/slow_hsm.py LONG
  freeze_withholds_a_signature_that_returns_late
  late_lease_costs_no_second_signature
  cancel_stops_an_archive_on_a_slow_hsm
  revoked_token_stops_an_archive_on_a_slow_hsm
  revoked_policy_stops_an_archive_on_a_slow_hsm
  freeze_stops_hashes_on_a_slow_hsm
  cancel_stops_hashes_on_a_slow_hsm
  revoked_token_stops_hashes_on_a_slow_hsm
  revoked_policy_stops_hashes_on_a_slow_hsm)
cs_scenarios(e2e-outages ops/key_daemon.py
  key_daemon_serves_only_the_worker
  signs_through_the_key_daemon_service)
cs_scenarios(e2e-outages ops/key_daemon.py LONG
  hourly_limit_counts_for_the_whole_pool
  key_daemon_service_resumes_after_a_wrong_pin
  key_daemon_service_reports_and_survives_faults)
cs_scenarios(e2e-outages ops/doctor.py doctor_passes_a_healthy_installation warns_about_a_policy_without_eligible_approvers)
cs_scenarios(e2e-outages ops/doctor.py LONG
  doctor_names_each_fault
  doctor_tries_a_wrong_pin_once
  doctor_reports_servers_that_are_down
  readiness_follows_pages_and_schema)
cs_scenarios(e2e-outages ops/signer_setup.py waits_for_an_unmounted_store hides_the_module_environment)
cs_scenarios(e2e-outages ops/signer_setup.py LONG
  waits_for_a_module_that_cannot_start
  waits_for_a_parser_that_cannot_run
  waits_for_a_digest_program_that_cannot_run
  fails_a_lost_upload_in_a_store_without_a_marker)
cs_scenarios(e2e-outages formats/archive_signing.py signs_same_archive_after_a_signer_crash)
cs_scenarios(e2e-outages formats/archive_signing.py LONG signs_same_archive_after_a_crash_at_any_step)
cs_scenarios(e2e-outages ops/deferred_jobs.py signer_skips_a_canceled_job readiness_names_the_artifact_store freeze_rejects_new_and_holds_accepted_requests
  a_frozen_key_is_replaced a_newer_policy_revokes_what_is_not_signed)
cs_scenarios(e2e-outages ops/deferred_jobs.py LONG missing_key_blocks_no_other_request signer_reports_unavailable_dependencies
  a_scheduler_waits_for_its_database)
cs_scenarios(e2e-outages browser/administration.py LONG shows_webhook_deliveries)
cs_scenarios(e2e-outages notices/webhooks.py
  delivers_subscribed_webhook_events
  sends_webhooks_after_a_notifier_crash
  blocks_webhooks_to_unlisted_private_addresses)
cs_scenarios(e2e-outages notices/webhook_tests.py LONG test_delivery_shows_whether_a_webhook_fails)
cs_scenarios(e2e-outages notices/webhook_urls.py keeps_webhook_urls_secret)
cs_scenarios(e2e-outages notices/webhook_urls.py LONG delivers_and_seals_old_webhooks)
cs_scenarios(e2e-outages recovery/restores_all.py leaves_the_pin_out_of_a_backup)
cs_scenarios(e2e-outages run.py LONG submits_in_a_build_without_the_database)
cs_scenarios(e2e-outages ci/pipelines.py goes_on_by_a_webhook)
cs_scenarios(e2e-outages api/two_organizations.py isolates_two_organizations)
cs_scenarios(e2e-outages notices/webhooks.py LONG
  tries_webhooks_again
  hanging_webhook_receiver_blocks_nothing
  sends_webhooks_once_after_a_restore
  warns_of_expiring_certificates
  alerts_on_administrator_changes
  alerts_on_a_missing_key
  alerts_on_quarantined_records
  alerts_on_failed_signins
  mails_signed_auditor_alarms)
cs_scenarios(e2e api/protection.py standard_key_signs_and_unfreezes_without_keys enforces_minimum_approvals)
cs_scenarios(e2e-outages api/protection.py LONG protects_a_key_as_the_manual_says)
cs_scenarios(e2e api/protection.py LONG WEB shows_protection_in_a_browser)
cs_scenarios(e2e api/ownership.py
  rejects_another_organizations_key
  shares_a_key_by_assignment)
cs_scenarios(e2e-outages api/ownership.py LONG
  restricts_a_pool
  alerts_an_organization_that_lost_its_key
  keeps_ownership_after_a_database_restore)
cs_scenarios(e2e api/certificate_import.py imports_a_pfx_file_and_signs warns_about_a_successor_with_another_subject)
cs_scenarios(e2e-outages api/certificate_import.py LONG imports_pfx_files_of_common_tools deletes_an_expired_pfx_upload)
cs_scenarios(e2e-outages api/keys.py
  an_authority_certifies_a_key_that_was_asked_for
  signer_crash_creates_no_second_key
  scheduler_key_cannot_create_keys)
cs_scenarios(e2e-outages api/keys.py LONG
  a_key_for_tests_certifies_itself
  takes_keys_out_of_pfx_files
  rejects_invalid_key_definitions
  a_key_waits_for_its_token
  a_restored_database_knows_the_keys)
cs_scenarios(e2e-outages notices/mails.py
  mails_once_when_the_database_dies_meanwhile
  readiness_reports_an_unreadable_manifest
  hashes_cost_the_notifier_nothing
  mails_about_requests_held_by_a_freeze
  status_names_what_does_not_run)
cs_scenarios(e2e-outages notices/mails.py LONG mails_advice_after_a_revocation sends_no_mail_for_old_freezes sends_no_mail_for_a_forged_thaw mails_once_while_kafka_is_away mails_in_time_while_hashes_are_signed)
cs_scenarios(e2e-outages ops/scaling.py adds_signers_and_partitions_under_load)
cs_scenarios(e2e-outages ops/trust_publish.py publishes_a_registry_to_every_daemon)
cs_scenarios(e2e-outages ops/trust_publish.py LONG starts_every_daemon_with_an_old_registry_file)
cs_scenarios(e2e-outages ops/operating.py LONG works_as_the_manual_says)
cs_scenarios(e2e-outages api/configuring.py LONG changes_and_revokes_while_kafka_is_away refreezes_after_an_administrator_is_removed)
cs_scenarios(e2e-outages run.py LONG
  survives_the_death_of_one_of_two_schedulers
  freezes_and_thaws_kafka
  decides_around_a_database_outage
  refuses_a_weaker_cluster
  rotates_every_key_under_load
  refuses_a_registry_that_went_back
  starts_a_signer_by_hand
  quickstart_signs_the_callers_file
  quickstart_moves_from_a_busy_port
  quickstart_restarts_what_was_rebuilt
  quickstart_shows_every_log
  restores_an_older_database
  traces_one_request
  shows_a_dead_signer)

cs_scenarios(e2e api/policies.py excludes_disabled_approvers)
cs_scenarios(e2e-outages api/policies.py LONG policy_takes_effect_with_two_administrator_signatures policy_signatures_cover_the_reviewed_revision)
cs_scenarios(e2e-outages recovery/restores_database.py LONG restores_the_database restores_database_and_files restores_the_mails)
cs_scenarios(e2e-outages ops/broker.py LONG names_a_broker_that_hangs_or_died)
cs_scenarios(e2e-outages recovery/restores_all.py LONG backs_up_a_running_installation restores_on_another_machine)
set_tests_properties(e2e_backs_up_a_running_installation e2e_restores_on_another_machine PROPERTIES TIMEOUT 900)
cs_scenarios(e2e-outages recovery/moves_store.py LONG moves_to_s3_restores_and_moves_back)
set_tests_properties(e2e_moves_to_s3_restores_and_moves_back PROPERTIES TIMEOUT 900)
cs_scenarios(e2e-outages recovery/restores_log.py LONG restores_the_log)

# What changes an installation for good: its topics.
cs_installation(e2e-topics --no-job)
set_tests_properties(e2e-topics_up e2e-topics_down PROPERTIES LABELS "e2e;long")
cs_scenarios(e2e-topics ops/topics.py LONG adds_partitions recovers_from_lost_offsets)

# Freezes and waiting requests. Thousands of revocations change an installation permanently, so they get their own.
cs_scenarios(e2e api/freezes.py freeze_of_another_organization_has_no_effect)
cs_scenarios(e2e-outages api/freezes.py waiting_request_stays_queued_during_a_retry)
cs_installation(e2e-revocations --no-job)
set_tests_properties(e2e-revocations_up e2e-revocations_down PROPERTIES LABELS "e2e;long")
cs_scenarios(e2e-revocations api/freezes.py LONG shared_key_is_frozen_separately many_revocations_stop_no_other_signing)
set_tests_properties(e2e_many_revocations_stop_no_other_signing PROPERTIES TIMEOUT 1200)

# The metric and the query that scale signer pools on Kubernetes.
cs_scenarios(e2e-outages ../kubernetes/backlog.py reports_the_backlog_of_an_idle_pool)
cs_installation(e2e-autoscaling --no-job)
set_tests_properties(e2e-autoscaling_up e2e-autoscaling_down PROPERTIES LABELS "e2e;long")
cs_scenarios(e2e-autoscaling ../kubernetes/backlog.py LONG keda_query_measures_the_backlog)
set_tests_properties(e2e_keda_query_measures_the_backlog PROPERTIES TIMEOUT 1200)

# A first-run link works once, so each of these scenarios needs its own empty installation.
cs_installation(e2e-first-release --empty)
cs_scenarios(e2e-first-release browser/first_release.py WEB signs_a_first_release_in_a_browser)
set_tests_properties(e2e_signs_a_first_release_in_a_browser PROPERTIES TIMEOUT 900)
cs_installation(e2e-empty --empty)
cs_installation(e2e-empty-web --empty)
set_tests_properties(e2e-empty_up e2e-empty_down e2e-empty-web_up e2e-empty-web_down PROPERTIES LABELS "e2e;long")
cs_scenarios(e2e-empty api/organizations.py LONG first_run_link_works_once)
cs_scenarios(e2e-empty-web browser/first_run.py LONG WEB creates_and_switches_organizations_in_a_browser)

# Whatever anybody may ask, by somebody who may do everything.
cs_installation(e2e-schema --no-job)
set_tests_properties(e2e-schema_up e2e-schema_down PROPERTIES LABELS "e2e;long")
cs_scenarios(e2e-schema api/schema.py LONG generated_calls_cause_no_server_error)
set_tests_properties(e2e_generated_calls_cause_no_server_error PROPERTIES TIMEOUT 900)

# Kafka is lost, everything else is not.
cs_installation(e2e-kafka-lost --no-job)
set_tests_properties(e2e-kafka-lost_up e2e-kafka-lost_down PROPERTIES LABELS "e2e;long")
cs_scenarios(e2e-kafka-lost recovery/restores_kafka.py LONG rebuilds_kafka_from_the_audit_log reports_records_lost_with_kafka)

# Somebody had a token, a laptop, a key or a machine: the last one leaves a log that does not verify, rightly.
cs_installation(e2e-runbooks --no-job)
set_tests_properties(e2e-runbooks_up e2e-runbooks_down PROPERTIES LABELS "e2e;long")
cs_scenarios(e2e-runbooks ops/runbooks.py LONG a_token_was_stolen a_laptop_was_stolen a_certificate_was_revoked runbook_recovers_from_a_compromised_signer)
set_tests_properties(e2e_runbook_recovers_from_a_compromised_signer PROPERTIES DEPENDS "e2e_a_token_was_stolen;e2e_a_laptop_was_stolen;e2e_a_certificate_was_revoked")

# Every link encrypted, and its certificates renewed under load.
cs_installation(e2e-tls --tls)
set_tests_properties(e2e-tls_up e2e-tls_down PROPERTIES LABELS "e2e;long")
cs_scenarios(e2e-tls ops/tls.py LONG signs_over_tls renews_under_load)
cs_scenarios(e2e-tls ops/trust_publish.py LONG publishes_only_with_the_operators_kafka_certificate)
cs_scenarios(e2e-tls ops/doctor.py LONG doctor_finds_missing_acls)

# What is left of all that is a log, and it verifies.
foreach(installation ${e2e_copies} ${e2e-outages_copies})
  string(REPLACE "-" "_" name ${installation})
  add_test(NAME ${name}_proves_it COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/run.py proves_it)
  set_tests_properties(${name}_proves_it PROPERTIES FIXTURES_REQUIRED ${installation} RESOURCE_LOCK ${installation}
    LABELS e2e TIMEOUT 300 ENVIRONMENT "${${installation}_environment}" COST 800) # after the others
endforeach()

if(CS_SANITIZE_ADDRESS)
  # After everything has ended: what the daemons and their children had to say about memory.
  add_test(NAME e2e_memory_is_sound
    COMMAND sh -c "! grep -E 'Sanitizer:|runtime error:' ${CMAKE_BINARY_DIR}/e2e*/logs/*.log")
  set_tests_properties(e2e_memory_is_sound PROPERTIES DEPENDS "e2e_down;e2e-2_down;e2e-3_down;e2e-outages_down;e2e-outages-2_down;e2e-runbooks_down;e2e-topics_down;e2e-kafka-lost_down;e2e-tls_down" LABELS e2e RUN_SERIAL TRUE)
endif()
