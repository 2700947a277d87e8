cs_library(cs_evidence
  SOURCES administrators.c approvals.c chain.c evidence.c freeze.c bindings.c items.c thaw_scope.c scope.c
  DEPS cs_base cs_crypto cs_codec cs_trust cs_model cs_proto
  PACKAGES PkgConfig::CRYPTO)
