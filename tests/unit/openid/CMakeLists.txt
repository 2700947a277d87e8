cs_test(test_id_token SOURCES test_id_token.c DEPS cs_harness cs_openid cs_base PACKAGES PkgConfig::JANSSON PkgConfig::JOSE)
cs_test(test_email_claims SOURCES test_email_claims.c ${CMAKE_SOURCE_DIR}/gateway/auth/oidc_providers.c DEPS cs_harness cs_openid cs_yaml cs_crypto cs_base PACKAGES PkgConfig::JANSSON)
target_include_directories(test_email_claims PRIVATE ${CMAKE_SOURCE_DIR})
