add_library(test_authenticator STATIC authenticator.c)
cs_common(test_authenticator)
target_include_directories(test_authenticator PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(test_authenticator PUBLIC cs_base cs_crypto cs_webauthn cs_harness PkgConfig::CRYPTO
                      PRIVATE PkgConfig::CMOCKA)
cs_test(test_webauthn SOURCES test_webauthn.c DEPS test_authenticator cs_webauthn cs_harness cs_base)
