cs_library(cs_sandbox SOURCES child.c enter.c frame.c fork_server.c pinned_programs.c DEPS cs_base PACKAGES Threads::Threads PkgConfig::SECCOMP)
