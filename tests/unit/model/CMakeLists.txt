cs_test(test_address SOURCES test_address.c DEPS cs_harness cs_address cs_base)
cs_test(test_activity_limits SOURCES test_activity.c DEPS cs_harness cs_model cs_base)
cs_test(test_file_format SOURCES test_file_format.c DEPS cs_harness cs_config cs_digest cs_format cs_model cs_base PACKAGES PkgConfig::CRYPTO)
