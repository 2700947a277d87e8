cs_test(contract_blobs SOURCES test_blobs.c DEPS cs_harness cs_fsblob cs_s3blob cs_base LABELS contract)
cs_test(contract_blobs_s3_faults SOURCES test_s3_faults.c DEPS cs_harness cs_s3blob cs_base LABELS contract)
