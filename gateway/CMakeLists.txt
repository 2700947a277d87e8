# The core is pure: routes, multipart, ranges, permissions. The rest serves and publishes.
cs_library(cs_gateway_core
  SOURCES core/route.c core/disposition.c core/multipart.c core/range.c core/authorize.c core/ci_claims.c core/query.c core/queue_eta.c core/fingerprint.c core/hash_parse.c core/event_size.c core/log_redact.c core/web_routes.c core/content_range.c core/search_terms.c core/policy_dry_run.c
          core/repository.c core/github_fixes.c
  DEPS cs_base cs_codec cs_crypto cs_fields cs_model cs_proto)
# The description of the API is compiled in: what is served is what this gateway was built with.
add_custom_command(
  OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h
  COMMAND sh -c "xxd -i openapi.yaml | sed 's/^unsigned/static const unsigned/' > ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h"
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}/docs
  DEPENDS ${CMAKE_SOURCE_DIR}/docs/openapi.yaml
  VERBATIM)
add_custom_target(cs_openapi DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h)
cs_program(countersign-gateway
  SOURCES main.c options.c metrics.c wiring.c bootstrap.c http/dispatch.c http/answer.c admin/feed.c submit/hash_result.c submit/hash_batch_submit.c submit/hash_batch.c requests/waiters.c storage/dbpool.c users/personal_text.c storage/orphan_sweep.c
          admin/config_view.c admin/config_writer.c admin/configuration.c users/distinct_people.c requests/requests.c requests/lost_submissions.c submit/submission.c submit/idempotency.c submit/idempotency_writer.c submit/idempotency_lookup.c http/rate_limit.c submit/submit.c submit/hash.c
          submit/url_download.c submit/submit_url.c admin/webhook_urls.c
          admin/isolation.c
          requests/status.c requests/queue_position.c requests/list.c requests/pending.c requests/list_query.c requests/by_certificate.c requests/artifact.c requests/receipt.c approval/verdict.c approval/action.c approval/decide.c approval/preview.c users/user_names.c requests/contents.c requests/contents_json.c requests/items_json.c requests/manifest.c keys/policies.c keys/pin_resume.c keys/public_key.c http/files.c storage/purge.c storage/retention.c submit/quota.c
          github/github.c github/github_request.c github/github_api.c github/github_origin.c github/github_ref.c github/github_rerun.c github/github_response.c
          keys/freeze.c keys/freeze_check.c keys/freeze_target.c admin/admin_signatures.c submit/certificate_check.c admin/outbox.c admin/config_restore.c admin/relay.c http/access_log.c auth/revocations.c clock_check.c
          auth/authenticate.c auth/ci_identity.c submit/origin_verify.c auth/sessions.c auth/accounts.c auth/sealing_keys.c auth/signin.c auth/login_throttle.c auth/login_alerts.c auth/passwords.c auth/second_factor.c auth/password_links.c invite_command.c admin/change_apply.c admin/entities.c admin/certificate_rollover.c admin/policy_dry_run.c admin/artifact_dry_run.c admin/entity_json.c admin/revision_check.c admin/drafts.c admin/activity.c admin/change_diff.c keys/keygen.c keys/key_ownership.c keys/pools.c admin/webhook_deliveries.c admin/change_permissions.c permissions_doc.c admin/entity_build.c admin/projects.c users/users.c users/renames.c users/tokens.c users/me.c users/settings.c auth/token_usage.c http/json_fields.c http/cookies.c auth/oidc_providers.c auth/oidc_login.c submit/deferred_upload.c submit/upload.c submit/resubmit.c requests/timeline.c requests/audit_leaves.c requests/event_buffer.c requests/event_stream.c requests/search_index.c
          ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h
  DEPS cs_gateway_core cs_threads cs_base cs_codec cs_summary cs_trust cs_evidence cs_crypto cs_model cs_address cs_publish cs_service cs_connections cs_registry cs_topics cs_cluster cs_kafka
       cs_mariadb cs_redis cs_fsblob cs_http cs_config cs_certificate cs_build cs_organization cs_password cs_logsource cs_retrieve cs_openid cs_proof cs_yaml cs_children cs_webhook_key cs_webhook_url
  PACKAGES PkgConfig::JANSSON PkgConfig::CRYPTO Threads::Threads)
target_include_directories(countersign-gateway PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
