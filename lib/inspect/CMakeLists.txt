# Runs the sandboxed parser children and loads the roots that they trust. The signer and the gateway both use it.
cs_library(cs_children
  SOURCES children.c roots.c
  DEPS cs_base cs_codec cs_crypto cs_sandbox
  PACKAGES Threads::Threads PkgConfig::CRYPTO)
