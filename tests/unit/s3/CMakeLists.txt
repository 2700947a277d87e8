cs_test(test_s3_client SOURCES test_s3_client.c DEPS cs_harness cs_s3 PACKAGES Threads::Threads)
