# promtool test rules: an installation that is well says nothing; what breaks a promise is said, and for whom.
rule_files: [../../deploy/prometheus/alerts.yml]
evaluation_interval: 15s
tests:
  - name: all is well
    interval: 15s
    input_series:
      - {series: 'up{job="countersign",daemon="gateway",instance="g"}', values: '1x80'}
      - {series: 'cs_ready{check="kafka",daemon="gateway",instance="g"}', values: '1x80'}
      - {series: 'cs_scheduler_leases_total{instance="s"}', values: '0+30x80'}
      - {series: 'cs_gateway_request_seconds_count{route="submit",status="2xx"}', values: '0+150x80'}
      - {series: 'cs_gateway_request_seconds_count{route="submit",status="5xx"}', values: '0+1x80'}
      - {series: 'cs_scheduler_oldest_seconds{state="AWAITING_APPROVAL"}', values: '86400x80'}
      - {series: 'cs_scheduler_oldest_seconds{state="SIGNING"}', values: '2x80'}
      - {series: 'cs_scheduler_quarantined_total{daemon="scheduler"}', values: '0x80'}
      - {series: 'cs_audit_gaps_total', values: '0x80'}
      - {series: 'cs_audit_uses_beyond', values: '0x80'}
      - {series: 'cs_audit_alarms_total{alarm="witness"}', values: '0x80'}
      - {series: 'cs_audit_witnesses_away', values: '0x80'}
      - {series: 'cs_notifier_overdue_seconds', values: '0x80'}
    alert_rule_test:
      - {eval_time: 20m, alertname: CountersignDaemonDown}
      - {eval_time: 20m, alertname: CountersignNotReady}
      - {eval_time: 20m, alertname: CountersignNoLeases}
      - {eval_time: 20m, alertname: CountersignIntakeErrors}
      - {eval_time: 20m, alertname: CountersignSigningWaits}
      - {eval_time: 20m, alertname: CountersignQuarantine}
      - {eval_time: 20m, alertname: CountersignAuditGap}
      - {eval_time: 20m, alertname: CountersignUnloggedUse}
      - {eval_time: 20m, alertname: CountersignAuditAlarm}
      - {eval_time: 20m, alertname: CountersignWitnessAway}
      - {eval_time: 20m, alertname: CountersignMailWaits}
  - name: a signer dies, another one's token fails
    interval: 15s
    input_series:
      - {series: 'up{job="countersign",daemon="signer",instance="a"}', values: '1x20 0x60'}
      - {series: 'cs_signer_token_seconds_count{result="failed",instance="b"}', values: '0x20 0+2x60'}
      - {series: 'cs_ready{check="token",daemon="signer",instance="b"}', values: '1x20 0x60'}
    alert_rule_test:
      - eval_time: 20m
        alertname: CountersignDaemonDown
        exp_alerts:
          - exp_labels: {severity: page, job: countersign, daemon: signer, instance: a}
            exp_annotations:
              summary: signer a does not answer
              description: "Nothing is lost: others take over its work, or it is resumed. See its log and start it again; with the only scheduler or signer away, requests wait."
      - eval_time: 20m
        alertname: CountersignTokenFails
        exp_alerts:
          - exp_labels: {severity: page, instance: b}
            exp_annotations:
              summary: the token of signer b does not sign
              description: "Its log says keys.* with the reason. After a wrong or locked PIN nothing is tried again before countersign keys resume."
      - eval_time: 20m
        alertname: CountersignNotReady
        exp_alerts:
          - exp_labels: {severity: page, daemon: signer, instance: b, check: token}
            exp_annotations:
              summary: "signer b: the check token is not well"
              description: "/readyz of that daemon says why in one sentence; docs/how-to/operate/monitoring.md, Health checks, says what follows from it."
  - name: the one lease issuer stops; a single record is refused; Kafka loses one; a key is used once beside us
    interval: 15s
    input_series:
      - {series: 'cs_scheduler_leases_total{instance="s"}', values: '0+30x20 600x60'}
      - {series: 'cs_signer_quarantined_total{daemon="signer"}', values: '0x70 1x10'}
      - {series: 'cs_audit_gaps_total', values: '0x20 1x60'}
      - {series: 'cs_consumer_offsets_lost_total{topic="cs.events",partition="2"}', values: '_x40 1x40'}
      - {series: 'cs_audit_uses_beyond', values: '0x20 1x60'}
    alert_rule_test:
      - eval_time: 20m
        alertname: CountersignNoLeases
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "no scheduler issues leases: no key is used"
              description: "Is a scheduler up, does it own partition 0, does the database answer, has it read cs.config to its end? Its log says lease.* with the reason."
      - eval_time: 20m
        alertname: CountersignQuarantine
        exp_alerts:
          - exp_labels: {severity: page, daemon: signer}
            exp_annotations:
              summary: the signer put records into quarantine
              description: "Somebody wrote what no daemon of ours writes, or a build is older than its events. countersign quarantine list names the reason, show the record; docs/runbooks/compromised-service-key.md if it is not ours."
      - eval_time: 20m
        alertname: CountersignAuditGap
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: Kafka lost records before they were in the log
              description: "The audit will not pass. Which, is in the auditor's log (audit.gap) and in countersign audit verify. Was retention or a topic changed?"
      - eval_time: 9m
        alertname: CountersignRecordsLost
      - eval_time: 20m
        alertname: CountersignRecordsLost
        exp_alerts:
          - exp_labels: {severity: page, topic: cs.events, partition: "2"}
            exp_annotations:
              summary: Kafka lost records of cs.events/2 before they were read
              description: "Nothing was jumped over in silence: the reader's log (kafka.offset_lost) and its /readyz name the offsets; docs/how-to/operate/operators.md, Lost offsets, says what to do."
      - eval_time: 20m
        alertname: CountersignUnloggedUse
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: a token signed 1 times more than the log knows
              description: "Somebody used a key beside Countersign, or its counter was set back. Freeze the key: countersign freeze key; then countersign audit verify."
  - name: no scheduler at all, Kafka refuses, approval mails are late
    interval: 15s
    input_series:
      - {series: 'cs_gateway_request_seconds_count{route="submit",status="2xx"}', values: '0+150x20 3000x60'}
      - {series: 'cs_gateway_request_seconds_count{route="submit",status="5xx"}', values: '0x20 0+10x60'}
      - {series: 'cs_notifier_overdue_seconds', values: '0x20 0+15x60'}
      - {series: 'cs_scheduler_oldest_seconds{state="SIGNING"}', values: '0x20 900+15x60'}
    alert_rule_test:
      - eval_time: 5m
        alertname: CountersignNoLeases
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "no scheduler issues leases: no key is used"
              description: "Is a scheduler up, does it own partition 0, does the database answer, has it read cs.config to its end? Its log says lease.* with the reason."
      - eval_time: 20m
        alertname: CountersignIntakeErrors
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: 666.7m calls a second are answered 5xx
              description: "503 means that Kafka or the database do not answer: clients try again, nothing is lost. Look at the gateways' /readyz and at cs_publish_failed_total."
      - eval_time: 20m
        alertname: CountersignMailWaits
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "mail is 14m 45s late: approvers are not asked"
              description: "cs_notifier_mails_again_total says why by code; the notifier's /readyz in a sentence. Nothing is lost."
      - eval_time: 20m
        alertname: CountersignSigningWaits
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "a request has waited 29m 45s since its submission, and not for an approver"
              description: "countersign top shows the lanes. Signers away or failing: cs_signer_jobs_deferred_total says for what they wait (token, timestamp authority, leases). Too few of them: start another."
  - name: a key is missing, another policy is frozen, a certificate ends
    interval: 1m
    input_series:
      - {series: 'cs_scheduler_missing_requests{pool="default",code="keys.not_found"}', values: '0x5 20x100'}
      - {series: 'cs_scheduler_missing_requests{pool="default",code="keys.frozen"}', values: '3x100'}
      - {series: 'cs_scheduler_certificate_expiry_timestamp_seconds{certificate="release"}', values: '2593800x200'}
      - {series: 'cs_scheduler_certificate_expiry_timestamp_seconds{certificate="test"}', values: '8640000x200'}
    alert_rule_test:
      - eval_time: 8m
        alertname: CountersignWaitsForSomebody
        exp_alerts: []
      - eval_time: 20m
        alertname: CountersignWaitsForSomebody
        exp_alerts:
          - exp_labels: {severity: page, pool: default, code: keys.not_found}
            exp_annotations:
              summary: "20 requests wait: keys.not_found in pool default"
              description: "Their status and the signers' /readyz say in a sentence what is missing (docs/how-to/admin/certificates.md, The token). They go on by themselves when it is there; others are signed meanwhile."
      - eval_time: 30m
        alertname: CountersignCertificateEnds
        exp_alerts: []
      - eval_time: 3h
        alertname: CountersignCertificateEnds
        exp_alerts:
          - exp_labels: {severity: ticket, certificate: release}
            exp_annotations:
              summary: "the certificate release ends in 29d 21h 30m 0s"
              description: "Then nothing is signed with it any more; what was timestamped stays valid. Have it issued anew, put it into organization.yaml, countersign config apply."
