cs_program(countersign-dev-tsa SOURCES dev_tsa.c DEPS cs_http cs_base
  PACKAGES PkgConfig::MICROHTTPD PkgConfig::CRYPTO)
