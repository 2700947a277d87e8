cs_library(cs_sandbox SOURCES child.c enter.c frame.c nursery.c DEPS cs_base PACKAGES PkgConfig::SECCOMP)
