cs_test(test_envelope SOURCES test_envelope.c DEPS cs_codec cs_proto cs_harness cs_base)
cs_test(test_json_members SOURCES test_json_members.c DEPS cs_harness cs_base PACKAGES PkgConfig::JANSSON)
cs_test(test_uses SOURCES test_uses.c DEPS cs_codec cs_proto cs_harness cs_base)
