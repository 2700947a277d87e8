cs_library(cs_base
  SOURCES arena.c atomic_output.c buf.c clock.c err.c failpoint.c file.c file_slice.c guard.c hash_map.c hex.c install_paths.c log.c mem.c
          listen_address.c private_file.c
          memo.c metric.c nearest.c network.c secret_file.c str.c tls.c trace.c uuid.c version.c wait.c
  PACKAGES PkgConfig::UUID)
set_source_files_properties(version.c PROPERTIES COMPILE_DEFINITIONS CS_VERSION="${CS_VERSION}")
# A library of its own: only who compares names of files links libunistring.
cs_library(cs_casefold SOURCES casefold.c DEPS cs_base PACKAGES unistring)
# Background threads of the daemons.
cs_library(cs_threads SOURCES wakeup.c periodic.c DEPS cs_base PACKAGES Threads::Threads)
