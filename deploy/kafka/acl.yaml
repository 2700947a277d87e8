# Who may read and write which topic: `countersign-topics acl apply` makes the broker's ACLs so, `countersign-topics acl check` compares.
# A principal is the common name of a client's certificate (deploy/dev/stack shows the broker's settings: ssl.client.auth=required,
# ssl.principal.mapping.rules, StandardAuthorizer). POOL stands for each signer pool. Everybody named here also sees that topics of cs.
# exist and how they are set (Describe, DescribeConfigs), because every daemon compares them with topics.yaml.
# Applying needs a super user of the broker; nobody below can change ACLs.
roles:
  - name: gateway
    principal: User:gateway
    write: [cs.commands, cs.config, cs.quarantine]
    read: [cs.config, cs.events, cs.notices, cs.results] # cs.results: signatures of hashes, for who waits; a step later without it
  - name: scheduler
    principal: User:scheduler
    write: [cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk, cs.events, cs.leases, cs.quarantine]
    read: [cs.commands, cs.results, cs.notices, cs.config, cs.events] # cs.events: to catch up when the database was restored
    groups: [scheduler]
  - name: signer
    principal: User:signer-POOL
    write: [cs.results, cs.quarantine]
    read: [cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk, cs.leases, cs.config, cs.results] # cs.results: hashes that a dead signer answered; signed again without it
    groups: [signer-POOL]
  - name: notifier
    principal: User:notifier
    write: [cs.notices, cs.quarantine]
    read: [cs.events, cs.config, cs.notices, cs.quarantine] # cs.notices: what became of its mails, when the database was restored; cs.quarantine: the auditor's alarms
    groups: [notifier]
  - name: auditor
    principal: User:auditor
    write: [cs.audit, cs.quarantine]
    read: [cs.commands, cs.config, cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk, cs.results, cs.events, cs.notices, cs.audit, cs.quarantine]
  # `countersign-topics apply`, `events tail`, `quarantine list|show`.
  - name: operator
    principal: User:operator
    read: [cs.events, cs.quarantine]
    manage: true
  # `countersign audit replay`, InfoSec's own readers.
  - name: auditor-reader
    principal: User:auditor-reader
    read: [cs.commands, cs.config, cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk, cs.results, cs.events, cs.notices, cs.audit, cs.quarantine]
  # `countersign quarantine retry` sends a service's own signed record again. Issue its certificate when one is to be sent, for a day.
  - name: repair
    principal: User:repair
    write: [cs.commands, cs.results, cs.notices, cs.inspections.POOL, cs.jobs.POOL.fast, cs.jobs.POOL.normal, cs.jobs.POOL.bulk]
    read: [cs.quarantine]
