# Defines an installation's Kafka topics. `countersign-topics apply` creates them, and `countersign-topics check` compares them.
# POOL expands to each signer pool. cs.commands, cs.results, cs.notices and cs.events must have the same number of
# partitions, because a request's records use the same partition number in all of them.
# The option topics.job_partitions overrides the partitions of the job topics (cs.inspections.* and cs.jobs.*). These
# topics can grow while the daemons run.
# Kafka deletes only whole segments. For a topic with a limited retention, `apply` therefore also sets segment.ms to a
# tenth of the retention.
replication: 3      # with topics.development: 1
min_insync: 2       # with topics.development: 1
topics:
  - {name: cs.commands, partitions: 4, retention: forever}
  - {name: cs.results, partitions: 4, retention: forever}
  - {name: cs.notices, partitions: 4, retention: forever}
  - {name: cs.events, partitions: 4, retention: forever}
  - {name: cs.config, partitions: 1, retention: forever}
  - {name: cs.inspections.POOL, partitions: 4, retention: 7d}
  - {name: cs.jobs.POOL.fast, partitions: 4, retention: 7d}
  - {name: cs.jobs.POOL.normal, partitions: 4, retention: 7d}
  - {name: cs.jobs.POOL.bulk, partitions: 4, retention: 7d}
  - {name: cs.leases, partitions: 1, retention: 10m}
  - {name: cs.audit, partitions: 1, retention: forever}
  - {name: cs.quarantine, partitions: 1, retention: 30d}
