cs_library(cs_crypto
  SOURCES certificate.c chain.c chain_read.c hash.c mail_identity.c request.c sealed.c self_signed.c sign.c
          pfx_envelope.c timestamp_token.c x509.c
  DEPS cs_base
  PACKAGES PkgConfig::CRYPTO PkgConfig::SODIUM)
if(CS_CLI_ONLY)
  return()
endif()
# A library of its own: only who lets people sign in links GnuTLS and liboath.
cs_library(cs_password SOURCES password.c DEPS cs_base PACKAGES PkgConfig::SODIUM PkgConfig::GNUTLS PkgConfig::OATH)
