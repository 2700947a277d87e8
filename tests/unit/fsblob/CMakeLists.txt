cs_test(test_fsblob_sync SOURCES test_sync.c DEPS cs_harness cs_fsblob cs_base)
cs_test(test_fsblob_unclaimed SOURCES test_unclaimed.c DEPS cs_harness cs_fsblob cs_base)
cs_test(test_fsblob_check SOURCES test_store_check.c DEPS cs_harness cs_fsblob cs_base)
cs_test(test_fsblob_files SOURCES test_files.c DEPS cs_harness cs_fsblob cs_base)
