cs_test(test_evidence SOURCES test_evidence.c DEPS audit_story test_authenticator cs_evidence cs_trust cs_codec)
cs_test(test_items SOURCES test_items.c DEPS audit_story cs_evidence cs_trust cs_codec)
