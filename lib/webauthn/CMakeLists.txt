cs_library(cs_webauthn SOURCES relying_party.c webauthn.c DEPS cs_base cs_crypto PACKAGES PkgConfig::CRYPTO PkgConfig::JANSSON)
