cs_test(contract_s3 SOURCES test_s3.c DEPS cs_harness cs_s3 PACKAGES Threads::Threads LABELS contract)
