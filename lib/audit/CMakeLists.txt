# The audit verifier. It needs only the log and the root public key.
# reading/ reads the log, and each module in checks/ verifies one property of it.
cs_library(cs_audit
  SOURCES audit_config.c audit_disk_sort.c audit_proof_check.c audit_prove.c audit_replay.c audit_report.c
          audit_resume.c audit_resume_file.c audit_summary.c audit_table.c audit_tell.c audit_trust.c audit_verify.c
          checks/audit_backdate.c checks/audit_chain.c checks/audit_declared_loss.c checks/audit_frozen.c
          checks/audit_order.c checks/audit_ownership.c checks/audit_policies.c checks/audit_refused.c
          checks/audit_released.c checks/audit_sequence.c checks/audit_uses.c checks/audit_witness.c
          reading/audit_index_read.c reading/audit_leaf_cache.c reading/audit_log.c reading/audit_open.c
          reading/audit_prefetch.c reading/audit_wait.c
  DEPS cs_base cs_codec cs_codec_json cs_entity cs_trust cs_tlog cs_evidence cs_signature cs_logsource cs_crypto
       cs_proof
  PACKAGES PkgConfig::JANSSON PkgConfig::SODIUM)
