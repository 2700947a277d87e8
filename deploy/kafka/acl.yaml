# Defines who may read and write each topic. `countersign-topics acl apply` sets the broker's ACLs, and `acl check` compares them.
# A principal is the common name of a client certificate. deploy/dev/stack shows the required broker settings (ssl.client.auth=required,
# ssl.principal.mapping.rules, StandardAuthorizer). POOL expands to each signer pool. Every principal also gets Describe and
# DescribeConfigs on the cs. topics, because every daemon compares their settings with topics.yaml.
# If the brokers use a certificate's whole subject as the principal, as Strimzi does, set acl.principal_format to User:CN=NAME.
# Applying this file requires a Kafka super user. None of the roles below can change ACLs.
roles:
  - name: gateway
    principal: User:gateway
    write: [cs.commands, cs.config, cs.quarantine]
    read: [cs.config, cs.events, cs.notices, cs.results] # cs.results: returns hash signatures to waiting clients sooner
  - name: scheduler
    principal: User:scheduler
    write: [cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk, cs.events, cs.leases, cs.quarantine]
    read: [cs.commands, cs.results, cs.notices, cs.config, cs.events] # cs.events: catches up after a database restore
    groups: [scheduler]
  - name: signer
    principal: User:signer-POOL
    write: [cs.results, cs.quarantine]
    read: [cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk, cs.leases, cs.config, cs.results] # cs.results: avoids signing a hash again after a signer crashed
    groups: [signer-POOL]
  - name: notifier
    principal: User:notifier
    write: [cs.notices, cs.quarantine]
    read: [cs.events, cs.config, cs.notices, cs.quarantine] # cs.notices: recovers e-mail delivery status after a database restore; cs.quarantine: the auditor's alarms
    groups: [notifier]
  - name: auditor
    principal: User:auditor
    write: [cs.audit, cs.quarantine]
    read: [cs.commands, cs.config, cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk, cs.results, cs.events, cs.notices, cs.audit, cs.quarantine]
  # For `countersign-topics apply`, `trust publish`, `events tail` and `quarantine list|show`.
  - name: operator
    principal: User:operator
    write: [cs.config] # daemons accept only a trust registry that the root key signed
    read: [cs.config, cs.events, cs.quarantine]
    manage: true
  # For `countersign audit replay` and your security team's own consumers.
  - name: auditor-reader
    principal: User:auditor-reader
    read: [cs.commands, cs.config, cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk, cs.results, cs.events, cs.notices, cs.audit, cs.quarantine]
  # For `countersign quarantine retry`, which resends a record that a service signed. Issue this certificate only when needed, valid for one day.
  - name: repair
    principal: User:repair
    write: [cs.commands, cs.results, cs.notices, cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk]
    read: [cs.quarantine]
