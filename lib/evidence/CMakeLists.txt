cs_library(cs_evidence
  SOURCES administrators.c approvals.c bindings.c chain.c evidence.c freeze.c items.c protection.c passkey.c scope.c thaw_scope.c
  DEPS cs_base cs_crypto cs_codec cs_trust cs_model cs_proto cs_webauthn
  PACKAGES PkgConfig::CRYPTO)
