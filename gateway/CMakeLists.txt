# The gateway is three libraries and main.c, so that tests can link it. The core does no I/O.
cs_library(cs_gateway_core
  SOURCES core/authorize.c core/ci_claims.c core/content_range.c core/disposition.c core/event_size.c core/fingerprint.c
          core/file_verdict.c
          core/github_fixes.c core/hash_parse.c core/log_redact.c core/multipart.c core/policy_dry_run.c core/query.c
          core/queue_eta.c core/range.c core/repository.c core/route.c core/search_terms.c core/web_routes.c
          core/request_totals.c core/text_fragments.c
  DEPS cs_base cs_codec cs_crypto cs_fields cs_model cs_proto)
# The SQL for requests and configuration revisions needs only a database connection.
cs_library(cs_gateway_sql
  SOURCES storage/list_query.c storage/request_queries.c storage/revision_queries.c storage/revision_writes.c
          storage/digest_queries.c
          storage/search_queries.c storage/submission_queries.c
          storage/request_index.c storage/text_index.c storage/totals_queries.c
  DEPS cs_gateway_core cs_base cs_codec cs_crypto cs_mariadb cs_proto cs_store)
# The description of the API is compiled in: what is served is what this gateway was built with.
add_custom_command(
  OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h
  COMMAND sh -c "xxd -i openapi.yaml | sed 's/^unsigned/static const unsigned/' > ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h"
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}/docs
  DEPENDS ${CMAKE_SOURCE_DIR}/docs/openapi.yaml
  VERBATIM)
add_custom_target(cs_openapi DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h)
cs_library(cs_gateway
  SOURCES bootstrap.c clock_check.c doctor.c invite_command.c metrics.c options.c pages_check.c permissions_doc.c wiring.c
          activity/entry_json.c activity/follow.c activity/list.c activity/log_positions.c activity/log_status.c
          activity/page.c activity/publish.c activity/record.c activity/rows.c activity/source_actions.c
          activity/source_changes.c activity/source_keys.c activity/source_submissions.c
          admin/activity.c admin/admin_signatures.c admin/artifact_dry_run.c admin/certificate_rollover.c
          admin/change_apply.c admin/change_diff.c admin/change_permissions.c admin/changes.c
          admin/config_restore.c admin/config_view.c admin/config_writer.c admin/configuration.c admin/draft_store.c
          admin/drafts.c admin/entities.c admin/entity_build.c
          admin/entity_json.c admin/feed.c admin/isolation.c admin/outbox.c admin/policy_dry_run.c admin/projects.c
          admin/relay.c admin/revision_check.c admin/webhook_deliveries.c admin/webhook_urls.c
          approval/action.c approval/decide.c approval/passkey_factor.c approval/preview.c approval/verdict.c
          auth/accounts.c auth/authenticate.c auth/ci_identity.c auth/login_alerts.c auth/login_throttle.c
          auth/oidc_login.c auth/oidc_providers.c auth/password_links.c auth/passwords.c auth/revocations.c
          auth/passkey_challenge.c auth/passkey_json.c auth/passkey_publish.c auth/passkeys.c auth/two_factor_rule.c
          auth/sealing_keys.c auth/second_factor.c auth/sessions.c auth/signin.c auth/token_usage.c
          github/github.c github/github_api.c github/github_origin.c github/github_ref.c github/github_request.c
          github/github_rerun.c github/github_response.c
          http/access_log.c http/answer.c http/cookies.c http/dispatch.c http/files.c http/json_fields.c
          http/rate_limit.c
          auth/address_history.c instance/administrators.c instance/memberships.c instance/new_organization.c
          instance/organizations.c instance/registration.c instance/signup.c instance/signup_links.c
          storage/instance_queries.c
          keys/certificate_facts.c keys/pfx_import.c
          keys/freeze.c keys/freeze_check.c keys/freeze_target.c keys/key_ownership.c keys/keygen.c keys/pin_resume.c
          keys/policies.c keys/pool_list.c keys/pools.c keys/protection.c keys/public_key.c
          requests/artifact.c requests/blob_reply.c requests/audit_leaves.c requests/by_certificate.c requests/contents.c
          requests/contents_json.c requests/event_buffer.c requests/event_stream.c requests/items_json.c requests/list.c
          requests/dashboard.c requests/indexer.c requests/setup_steps.c
          requests/lost_submissions.c requests/manifest.c requests/pending.c
          requests/queue_position.c requests/receipt.c requests/requests.c requests/search_index.c requests/status.c
          requests/timeline.c requests/visibility.c requests/waiters.c
          storage/dbpool.c storage/store_marker.c storage/orphan_sweep.c storage/purge.c storage/retention.c
          submit/certificate_check.c submit/deferred_upload.c submit/hash.c submit/hash_batch.c
          submit/hash_batch_submit.c submit/hash_result.c submit/idempotency.c submit/idempotency_lookup.c
          submit/idempotency_writer.c submit/origin_verify.c submit/quota.c submit/resubmit.c submit/submission.c
          submit/submit.c submit/submit_url.c submit/upload.c submit/url_download.c
          users/distinct_people.c users/erasure.c users/me.c users/personal_text.c users/renames.c users/settings.c
          users/settings_update.c users/tokens.c users/user_names.c users/users.c
          verify/by_digests.c verify/by_upload.c verify/digest_index.c verify/lookup.c verify/proof.c
          verify/recorded_files.c
          ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h
  DEPS cs_gateway_core cs_gateway_sql cs_store cs_audit cs_doctor cs_doctor_database cs_doctor_kafka cs_doctor_store
       cs_threads cs_base cs_codec cs_summary cs_trust cs_evidence cs_crypto cs_model cs_address
       cs_publish cs_service cs_connections cs_registry cs_topics cs_cluster cs_kafka cs_mariadb cs_redis cs_blob_store
       cs_http cs_config cs_certificate cs_build cs_organization cs_password cs_logsource cs_retrieve cs_openid
       cs_proof cs_yaml cs_children cs_webauthn cs_webhook_key cs_webhook_url
  PACKAGES PkgConfig::JANSSON PkgConfig::CRYPTO Threads::Threads)
cs_program(countersign-gateway SOURCES main.c DEPS cs_gateway)
target_include_directories(cs_gateway PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
