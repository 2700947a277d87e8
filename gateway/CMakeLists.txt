# The core is pure: routes, multipart, ranges, permissions. The rest serves and publishes.
cs_library(cs_gateway_core
  SOURCES core/route.c core/disposition.c core/multipart.c core/range.c core/authorize.c core/build.c core/query.c core/pace.c core/fingerprint.c core/hashes.c core/sizes.c core/caller.c core/page.c core/part.c core/words.c core/trial.c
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
  SOURCES main.c options.c metrics.c wiring.c bootstrap.c http/dispatch.c http/answer.c admin/feed.c submit/direct.c submit/together.c submit/waves.c requests/waiters.c storage/dbpool.c users/personal.c storage/sweep.c
          admin/config_view.c admin/config_writer.c admin/configuration.c users/persons.c requests/requests.c requests/lost.c submit/submission.c submit/repeats.c submit/remember.c submit/lookup.c http/limiter.c submit/submit.c submit/hash.c
          submit/retrieval.c submit/linked.c admin/webhook_urls.c
          admin/isolation.c
          requests/status.c requests/queue.c requests/list.c requests/pending.c requests/pages.c requests/signed_with.c requests/artifact.c requests/receipt.c approval/verdict.c approval/action.c approval/decide.c approval/preview.c users/names.c requests/contents.c requests/inside.c requests/items.c requests/manifest.c keys/policies.c keys/keys.c keys/public_key.c http/files.c storage/purge.c storage/retention.c submit/quota.c
          github/github.c github/github_order.c github/github_api.c github/github_origin.c github/github_ref.c github/github_earlier.c github/github_answer.c
          keys/freeze.c keys/frozen.c keys/freeze_target.c admin/signatures.c submit/certificates.c admin/outbox.c admin/returned.c admin/relay.c http/access.c auth/revocations.c clock_check.c
          auth/identify.c auth/builds.c submit/vouch.c auth/sessions.c auth/accounts.c auth/vault.c auth/signin.c auth/guesses.c auth/guessed.c auth/passwords.c auth/second_factor.c auth/links.c invite.c admin/changes.c admin/entities.c admin/successors.c admin/trial.c admin/sample.c admin/entity.c admin/bodies.c admin/drafts.c admin/activity.c admin/history.c keys/pool_keys.c keys/key_ownership.c keys/pools.c admin/deliveries.c admin/permits.c permissions.c admin/building.c admin/projects.c users/users.c users/renames.c users/tokens.c users/me.c users/settings.c auth/uses.c http/fields.c http/cookies.c auth/providers.c auth/journeys.c submit/awaited.c submit/upload.c submit/resubmit.c requests/timeline.c requests/logged.c requests/news.c requests/events.c requests/words.c
          ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h
  DEPS cs_gateway_core cs_threads cs_base cs_codec cs_survey cs_trust cs_evidence cs_crypto cs_model cs_address cs_publish cs_service cs_links cs_registry cs_topics cs_cluster cs_kafka
       cs_mariadb cs_redis cs_fsblob cs_http cs_config cs_certificate cs_build cs_organization cs_password cs_logsource cs_retrieve cs_openid cs_proof cs_yaml cs_children cs_webhook_key cs_webhook_url
  PACKAGES PkgConfig::JANSSON PkgConfig::CRYPTO Threads::Threads)
target_include_directories(countersign-gateway PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
