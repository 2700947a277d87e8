cs_library(cs_sandbox SOURCES child.c enter.c frame.c fork_server.c DEPS cs_base PACKAGES PkgConfig::SECCOMP)
