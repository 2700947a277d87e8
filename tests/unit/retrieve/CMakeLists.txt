cs_test(test_retrieve SOURCES test_retrieve.c DEPS cs_harness cs_retrieve cs_base PACKAGES Threads::Threads)
