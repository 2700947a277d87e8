# The audit verifier. It needs only the log and the root public key.
cs_library(cs_audit
  SOURCES audit_backdate.c audit_chain.c audit_config.c audit_declared_loss.c audit_disk_sort.c audit_frozen.c
          audit_index_read.c audit_leaf_cache.c audit_log.c audit_open.c audit_order.c audit_ownership.c
          audit_policies.c audit_prefetch.c audit_proof_check.c audit_prove.c audit_refused.c audit_released.c
          audit_replay.c audit_report.c audit_resume.c audit_resume_file.c audit_sequence.c audit_summary.c
          audit_table.c audit_tell.c
          audit_trust.c audit_uses.c audit_verify.c audit_wait.c audit_witness.c
  DEPS cs_base cs_codec cs_codec_json cs_entity cs_trust cs_tlog cs_evidence cs_signature cs_logsource cs_crypto
       cs_proof
  PACKAGES PkgConfig::JANSSON PkgConfig::SODIUM)
