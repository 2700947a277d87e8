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
  SOURCES main.c options.c metrics.c wiring.c bootstrap.c dispatch.c answer.c feed.c direct.c together.c waves.c waiters.c dbpool.c personal.c sweep.c
          config_view.c config_writer.c configuration.c persons.c requests.c lost.c submission.c repeats.c remember.c lookup.c limiter.c submit.c hash.c
          retrieval.c linked.c webhook_urls.c
          isolation.c
          status.c queue.c list.c pending.c pages.c signed_with.c artifact.c receipt.c verdict.c action.c decide.c preview.c names.c contents.c inside.c items.c manifest.c policies.c keys.c public_key.c files.c purge.c retention.c quota.c
          github.c github_order.c github_api.c github_origin.c github_ref.c github_earlier.c github_answer.c
          freeze.c frozen.c freeze_target.c signatures.c certificates.c outbox.c returned.c relay.c access.c revocations.c ticker.c clock_check.c
          identify.c builds.c vouch.c sessions.c accounts.c vault.c signin.c guesses.c guessed.c passwords.c second_factor.c links.c invite.c changes.c entities.c successors.c trial.c sample.c entity.c bodies.c drafts.c activity.c history.c pool_keys.c key_ownership.c pools.c deliveries.c permits.c permissions.c building.c projects.c users.c renames.c tokens.c me.c settings.c uses.c fields.c cookies.c providers.c journeys.c awaited.c upload.c resubmit.c timeline.c logged.c news.c events.c words.c
          ${CMAKE_CURRENT_BINARY_DIR}/openapi_yaml.h
  DEPS cs_gateway_core cs_base cs_codec cs_survey cs_trust cs_evidence cs_crypto cs_model cs_address cs_publish cs_service cs_links cs_registry cs_topics cs_cluster cs_kafka
       cs_mariadb cs_redis cs_fsblob cs_http cs_config cs_certificate cs_build cs_organization cs_password cs_logsource cs_retrieve cs_openid cs_proof cs_yaml cs_children cs_webhook_key cs_webhook_url
  PACKAGES PkgConfig::JANSSON PkgConfig::CRYPTO Threads::Threads)
target_include_directories(countersign-gateway PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
