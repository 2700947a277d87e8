# What somebody has to hear of. 'page': a promise is broken or is about to be; 'ticket': it can wait until the morning. Each says what to do.
# Metrics: docs/reference/metrics.md. Tests: tests/monitoring/alerts_test.yml.
groups:
  - name: countersign-daemons
    rules:
      - alert: CountersignDaemonDown
        expr: up{job="countersign"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.daemon }} {{ $labels.instance }} does not answer"
          description: "Nothing is lost: others take over its work, or it is resumed. See its log and start it again; with the only scheduler or signer away, requests wait."
      - alert: CountersignNotReady
        expr: cs_ready{check!~"keys|timestamps"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.daemon }} {{ $labels.instance }}: the check {{ $labels.check }} is not well"
          description: "/readyz of that daemon says why in one sentence; docs/how-to/operate/monitoring.md, Health checks, says what follows from it."
      - alert: CountersignMemory
        expr: process_resident_memory_bytes{job="countersign"} > 256 * 1024 * 1024
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.daemon }} {{ $labels.instance }} has {{ $value | humanize1024 }}B of memory"
          description: "No daemon needs as much, however large the artifacts and the queues are. Keep /metrics and the log of that time, restart it, report it."

  - name: countersign-intake
    rules:
      - alert: CountersignIntakeErrors
        expr: sum(rate(cs_gateway_request_seconds_count{status="5xx"}[5m])) > 0.02 * sum(rate(cs_gateway_request_seconds_count[5m]))
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanize }} calls a second are answered 5xx"
          description: "503 means that Kafka or the database do not answer: clients try again, nothing is lost. Look at the gateways' /readyz and at cs_publish_failed_total."
      - alert: CountersignIntakeSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(cs_gateway_request_seconds_bucket{route="submit",status="2xx"}[10m]))) > 10
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "one submission in a hundred takes {{ $value | humanizeDuration }} and more"
          description: "Compare cs_publish_seconds (Kafka) and cs_database_seconds with it; large artifacts over slow lines are slow, too."
      - alert: CountersignEventsNotAcknowledged
        expr: sum by (instance, daemon) (increase(cs_publish_failed_total[5m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.daemon }} {{ $labels.instance }} cannot bring its events to Kafka"
          description: "Are min.insync.replicas brokers up? Intake answers 503 meanwhile."
      - alert: CountersignChangesWait
        expr: max(cs_gateway_changes_waiting) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} changes of the configuration are not in force yet"
          description: "The database has them, Kafka does not: the gateways try every second, and their logs say config.waits with the reason. Revocations hold all the same."

  - name: countersign-requests
    rules:
      - alert: CountersignNoLeases
        expr: sum(increase(cs_scheduler_leases_total[1m])) == 0 or absent(cs_scheduler_leases_total)
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "no scheduler issues leases: no key is used"
          description: "Is a scheduler up, does it own partition 0, does the database answer, has it read cs.config to its end? Its log says lease.* with the reason."
      - alert: CountersignSigningWaits
        expr: max(cs_scheduler_oldest_seconds{state=~"QUEUED|SIGNING|INSPECTING"}) > 900
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "a request has waited {{ $value | humanizeDuration }} since its submission, and not for an approver"
          description: "countersign top shows the lanes. Signers away or failing: cs_signer_jobs_deferred_total says for what they wait (token, timestamp authority, leases). Too few of them: start another."
      - alert: CountersignWaitsForSomebody
        expr: max by (pool, code) (cs_scheduler_missing_requests{code!~"keys.frozen|keys.rate_limited"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} requests wait: {{ $labels.code }} in pool {{ $labels.pool }}"
          description: "Their status and the signers' /readyz say in a sentence what is missing (docs/how-to/admin/certificates.md, The token). They go on by themselves when it is there; others are signed meanwhile."
      - alert: CountersignCertificateEnds
        expr: min by (certificate) (cs_scheduler_certificate_expiry_timestamp_seconds) - time() < 30 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "the certificate {{ $labels.certificate }} ends in {{ $value | humanizeDuration }}"
          description: "Then nothing is signed with it any more; what was timestamped stays valid. Have it issued anew, put it into organization.yaml, countersign config apply."
      - alert: CountersignSchedulerBehind
        expr: max by (topic) (cs_consumer_lag{topic=~"cs.commands|cs.results|cs.notices"}) > 5000
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "the scheduler is {{ $value }} records behind on {{ $labels.topic }}"
          description: "cs_scheduler_batch_seconds and cs_database_seconds show where its time goes; partitions can be spread over more schedulers."
      - alert: CountersignRecordsLost
        # A series begins with its first loss: there was none an hour ago.
        expr: sum by (topic, partition) (cs_consumer_offsets_lost_total) > (sum by (topic, partition) (cs_consumer_offsets_lost_total offset 1h) or 0 * sum by (topic, partition) (cs_consumer_offsets_lost_total))
        labels: {severity: page}
        annotations:
          summary: "Kafka lost records of {{ $labels.topic }}/{{ $labels.partition }} before they were read"
          description: "Nothing was jumped over in silence: the reader's log (kafka.offset_lost) and its /readyz name the offsets; docs/how-to/operate/operators.md, Lost offsets, says what to do."
      - alert: CountersignOutboxGrows
        expr: max(cs_scheduler_outbox_rows) > 10000
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} decided events are not in Kafka yet"
          description: "They are safe in the database. Does Kafka take records? The scheduler's log says relay.again with the reason."
      - alert: CountersignQuarantine
        expr: sum by (daemon) (increase({__name__=~"cs_(scheduler|signer|notifier)_quarantined_total"}[15m])) > 0
        labels: {severity: page}
        annotations:
          summary: "the {{ $labels.daemon }} put records into quarantine"
          description: "Somebody wrote what no daemon of ours writes, or a build is older than its events. countersign quarantine list names the reason, show the record; docs/runbooks/compromised-service-key.md if it is not ours."

  - name: countersign-signing
    rules:
      - alert: CountersignTokenFails
        expr: sum by (instance) (increase(cs_signer_token_seconds_count{result="failed"}[5m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "the token of signer {{ $labels.instance }} does not sign"
          description: "Its log says keys.* with the reason. After a wrong or locked PIN nothing is tried again before countersign keys resume."
      - alert: CountersignKeyDaemonEnds
        expr: sum by (instance) (increase(cs_signer_key_daemon_ends_total[15m])) > 3
        labels: {severity: ticket}
        annotations:
          summary: "the key daemon of signer {{ $labels.instance }} ended {{ $value | humanize }} times in a quarter of an hour"
          description: "A token that hangs (keyd.hangs), or one that breaks it (keyd.gone). keyd.timeout is how long the token may take."
      - alert: CountersignTimestampsFail
        expr: sum(rate(cs_signer_timestamp_seconds_count{result="failed"}[5m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "no timestamp authority gives a good answer"
          description: "Jobs wait; no file leaves without its timestamp. The status of a request names each authority and what was wrong. Add another to tsa.urls."

  - name: countersign-mail
    rules:
      - alert: CountersignMailWaits
        expr: max(cs_notifier_overdue_seconds) > 300
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "mail is {{ $value | humanizeDuration }} late: approvers are not asked"
          description: "cs_notifier_mails_again_total says why by code; the notifier's /readyz in a sentence. Nothing is lost."

  - name: countersign-audit
    rules:
      - alert: CountersignAuditGap
        expr: sum(increase(cs_audit_gaps_total[1h])) > 0
        labels: {severity: page}
        annotations:
          summary: "Kafka lost records before they were in the log"
          description: "The audit will not pass. Which, is in the auditor's log (audit.gap) and in countersign audit verify. Was retention or a topic changed?"
      - alert: CountersignUnloggedUse
        expr: max(cs_audit_uses_beyond) > 0
        labels: {severity: page}
        annotations:
          summary: "a token signed {{ $value }} times more than the log knows"
          description: "Somebody used a key beside Countersign, or its counter was set back. Freeze the key: countersign freeze key; then countersign audit verify."
      - alert: CountersignAuditAlarm
        expr: sum by (alarm) (increase(cs_audit_alarms_total[1h])) > 0
        labels: {severity: page}
        annotations:
          summary: "the auditor raised {{ $labels.alarm }}"
          description: "witness: a witness saw another log than ours. use_counter: see CountersignUnloggedUse. records_lost: Kafka lost records before they were logged. The auditor's log has the details (event=alarm)."
      - alert: CountersignAuditBehind
        expr: histogram_quantile(0.99, sum by (le) (rate(cs_audit_delay_seconds_bucket[5m]))) > 30
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "events are in a checkpoint only after {{ $value | humanizeDuration }}"
          description: "cs_audit_commit_seconds is its disk; cs_consumer_lag of the auditor how much waits."
      - alert: CountersignEvidenceMissing
        expr: max(cs_audit_blobs_wanted) > 0
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} pieces of evidence are not copied to the log"
          description: "Does the auditor see the same blob.directory as the others? Without them those requests cannot be verified later."
      - alert: CountersignWitnessAway
        expr: max(cs_audit_witnesses_away) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} witnesses do not cosign"
          description: "Checkpoints go out without their cosignature meanwhile."
