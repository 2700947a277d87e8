# Alert rules for Countersign. Severity 'page' needs immediate action, and 'ticket' can wait until the next working day.
# Metrics: docs/reference/metrics.md. Tests: tests/monitoring/alerts_test.yml.
groups:
  - name: countersign-daemons
    rules:
      - alert: CountersignDaemonDown
        expr: up{job="countersign"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.daemon }} {{ $labels.instance }} is down"
          description: "Check the daemon's service log and restart it. No work is lost: other instances take over, or the daemon resumes it. If this is the only scheduler or signer, signing requests wait until it is back."
      - alert: CountersignNotReady
        expr: cs_ready{check!~"keys|timestamps|migrations"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.daemon }} {{ $labels.instance }}: health check {{ $labels.check }} is failing"
          description: "The daemon's /readyz endpoint reports the cause. For the impact, see Health checks in docs/how-to/operate/monitoring.md."
      - alert: CountersignMemory
        expr: process_resident_memory_bytes{job="countersign"} > 256 * 1024 * 1024
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.daemon }} {{ $labels.instance }} is using {{ $value | humanize1024 }}B of memory"
          description: "No daemon should need more than 256 MiB, regardless of artifact size or queue length. Save its /metrics output and service log, restart it, and report a bug."

  - name: countersign-intake
    rules:
      - alert: CountersignIntakeErrors
        expr: sum(rate(cs_gateway_request_seconds_count{status="5xx"}[5m])) > 0.02 * sum(rate(cs_gateway_request_seconds_count[5m]))
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanize }} API calls per second are failing with status 5xx"
          description: "Status 503 means that Kafka or the database is unavailable. Clients retry, so no requests are lost. Check the gateways' /readyz and cs_publish_failed_total."
      - alert: CountersignIntakeSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(cs_gateway_request_seconds_bucket{route="submit",status="2xx"}[10m]))) > 10
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The slowest 1% of submissions take at least {{ $value | humanizeDuration }}"
          description: "Check cs_publish_seconds (Kafka) and cs_database_seconds for the cause. Uploads of large artifacts over slow connections also trigger this alert."
      - alert: CountersignEventsNotAcknowledged
        expr: sum by (instance, daemon) (increase(cs_publish_failed_total[5m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.daemon }} {{ $labels.instance }} cannot publish events to Kafka"
          description: "Check that at least min.insync.replicas brokers are running. Until then, submissions fail with status 503."
      - alert: CountersignChangesWait
        expr: max(cs_gateway_changes_waiting) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} configuration changes have not taken effect"
          description: "The changes are in the database but not yet in Kafka. The gateways retry every second and log the cause as config.waits. Revocations apply regardless."

  - name: countersign-requests
    rules:
      - alert: CountersignNoLeases
        expr: sum(increase(cs_scheduler_leases_total[1m])) == 0 or absent(cs_scheduler_leases_total)
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "Signing has stopped because no scheduler is issuing leases"
          description: "Check that a scheduler is running, owns partition 0, can reach the database and has read all of cs.config. The scheduler logs the cause as lease.*."
      - alert: CountersignSigningWaits
        expr: max(cs_scheduler_oldest_seconds{state=~"QUEUED|SIGNING|INSPECTING"}) > 900
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "A signing request submitted {{ $value | humanizeDuration }} ago is still queued or in progress"
          description: "Run 'countersign top' to see the queues, and check that the signers are running. cs_signer_jobs_deferred_total shows what blocks them (HSM, timestamp authority or leases). If they are overloaded, start another signer."
      - alert: CountersignWaitsForSomebody
        expr: max by (pool, code) (cs_scheduler_missing_requests{code!~"keys.frozen|keys.rate_limited"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} signing requests are blocked: {{ $labels.code }} in pool {{ $labels.pool }}"
          description: "The requests' status and the signers' /readyz report what is missing. See 'A request is waiting' in docs/how-to/operate/troubleshooting.md. The requests continue automatically once the cause is fixed. Other requests are not affected."
      - alert: CountersignCertificateEnds
        expr: min by (certificate) (cs_scheduler_certificate_expiry_timestamp_seconds) - time() < 30 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "Certificate {{ $labels.certificate }} expires in {{ $value | humanizeDuration }}"
          description: "An expired certificate cannot sign. Existing timestamped signatures stay valid. Renew the certificate, update organization.yaml, and run 'countersign config apply'."
      - alert: CountersignSchedulerBehind
        expr: max by (topic) (cs_consumer_lag{topic=~"cs.commands|cs.results|cs.notices"}) > 5000
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "The scheduler is {{ $value }} records behind on {{ $labels.topic }}"
          description: "cs_scheduler_batch_seconds and cs_database_seconds show where it spends its time. Start more schedulers to share the partitions."
      - alert: CountersignRecordsLost
        # The series appears only with the first loss, so it may not have existed an hour ago.
        expr: sum by (topic, partition) (cs_consumer_offsets_lost_total) > (sum by (topic, partition) (cs_consumer_offsets_lost_total offset 1h) or 0 * sum by (topic, partition) (cs_consumer_offsets_lost_total))
        labels: {severity: page}
        annotations:
          summary: "Kafka lost records of {{ $labels.topic }}/{{ $labels.partition }} before they were read"
          description: "The consumer's service log (kafka.offset_lost) and its /readyz list the missing offsets. To recover, see Lost offsets in docs/how-to/operate/operators.md."
      - alert: CountersignOutboxGrows
        expr: max(cs_scheduler_outbox_rows) > 10000
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} scheduler events are waiting to be published to Kafka"
          description: "The events are stored safely in the database. Check that Kafka accepts writes. The scheduler logs the cause as relay.again."
      - alert: CountersignQuarantine
        expr: sum by (daemon) (increase({__name__=~"cs_(scheduler|signer|notifier)_quarantined_total"}[15m])) > 0
        labels: {severity: page}
        annotations:
          summary: "The {{ $labels.daemon }} quarantined Kafka records"
          description: "Either the records did not come from a Countersign daemon, or this daemon is too old to read them. Run 'countersign quarantine list' for the reason and 'countersign quarantine show' for a record. If a record is forged, follow docs/runbooks/compromised-service-key.md."

  - name: countersign-signing
    rules:
      - alert: CountersignTokenFails
        expr: sum by (instance) (increase(cs_signer_token_seconds_count{result="failed"}[5m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The HSM of signer {{ $labels.instance }} is failing to sign"
          description: "The signer logs the cause as keys.*. If the PIN is incorrect or locked, the signer does not retry until you run 'countersign keys resume'."
      - alert: CountersignKeyDaemonEnds
        expr: sum by (instance) (increase(cs_signer_key_daemon_ends_total[15m])) > 3
        labels: {severity: ticket}
        annotations:
          summary: "The key daemon of signer {{ $labels.instance }} exited {{ $value | humanize }} times in 15 minutes"
          description: "Check the signer's service log. keyd.hangs means that the HSM did not respond within keyd.timeout. keyd.gone means that the key daemon exited, for example because the PKCS #11 module crashed."
      - alert: CountersignTimestampsFail
        expr: sum(rate(cs_signer_timestamp_seconds_count{result="failed"}[5m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "No timestamp authority is returning valid timestamps"
          description: "Signing requests wait, because no file is delivered without its timestamp. A request's status shows the error from each timestamp authority. Add another timestamp authority to tsa.urls."

  - name: countersign-mail
    rules:
      - alert: CountersignMailWaits
        expr: max(cs_notifier_overdue_seconds) > 300
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "E-mail delivery is {{ $value | humanizeDuration }} late, so approvers are not being notified"
          description: "The notifier's /readyz reports the cause, and cs_notifier_mails_again_total counts retries by error code. No e-mails are lost."

  - name: countersign-audit
    rules:
      - alert: CountersignAuditGap
        expr: sum(increase(cs_audit_gaps_total[1h])) > 0
        labels: {severity: page}
        annotations:
          summary: "Kafka lost records before they reached the audit log"
          description: "Audit verification will fail. The auditor's service log (audit.gap) and 'countersign audit verify' list the missing records. Check whether a topic or its retention was changed."
      - alert: CountersignUnloggedUse
        expr: max(cs_audit_uses_beyond) > 0
        labels: {severity: page}
        annotations:
          summary: "An HSM reports {{ $value }} signing operations that are not in the audit log"
          description: "A key was used outside Countersign, or its usage counter was rolled back. Freeze the key with 'countersign freeze key', then run 'countersign audit verify'."
      - alert: CountersignAuditAlarm
        expr: sum by (alarm) (increase(cs_audit_alarms_total[1h])) > 0
        labels: {severity: page}
        annotations:
          summary: "The auditor raised the alarm {{ $labels.alarm }}"
          description: "witness: a witness has seen a conflicting version of the audit log. use_counter: see CountersignUnloggedUse. records_lost: Kafka lost records before they were logged. The auditor's service log has the details (event=alarm)."
      - alert: CountersignAuditBehind
        expr: histogram_quantile(0.99, sum by (le) (rate(cs_audit_delay_seconds_bucket[5m]))) > 30
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Events take {{ $value | humanizeDuration }} to reach an audit log checkpoint"
          description: "Check cs_audit_commit_seconds for a slow disk, and the auditor's cs_consumer_lag for the size of the backlog."
      - alert: CountersignEvidenceMissing
        expr: max(cs_audit_blobs_wanted) > 0
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} evidence files have not been copied to the audit log"
          description: "Check that the auditor uses the same blob.directory as the other daemons. Without these files, the affected signing requests cannot be verified later."
      - alert: CountersignWitnessAway
        expr: max(cs_audit_witnesses_away) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} witnesses are not cosigning checkpoints"
          description: "The auditor publishes checkpoints without their cosignatures. Check that the witnesses are running and that the auditor can reach them."
