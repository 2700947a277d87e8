cs_fuzzer(fuzz_audit_resume SOURCES fuzz_audit_resume.c DEPS cs_audit cs_base cs_crypto PACKAGES PkgConfig::JANSSON
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-resume)
target_link_options(fuzz_audit_resume PRIVATE -Wl,--wrap=cs_fd_read_full,--wrap=cs_calloc)
