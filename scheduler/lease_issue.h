/* One lease, if this scheduler may issue it: it owns partition 0, and knows all of cs.config.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "lease_contents.h"
#include "scheduler.h"

/* Longest life of a lease. */
enum { LEASE_LIFE_MS = 2000 };

/* Borrowed. */
struct lease_issuer {
    const struct sched *s;
    struct cs_db *db;
    const struct cs_bus_consumer *in; /* of cs.config */
    struct standing *standing;
    struct cs_arena *arena;
    const char *environment;
    const struct cs_signing_key *key; /* of the scheduler, as it is now */
    uint64_t registry_version;        /* that this scheduler goes by */
    int64_t head;                     /* offset of cs.config that is read next */
    bool complete;                    /* there was a moment when that was all of it */
    struct lease_contents contents;   /* the owner releases it with lease_contents_done */
    int64_t target_head; /* the end of cs.config when this scheduler was last behind it */
    int64_t target_ms;   /* the time just before that end was requested; 0: there is no target */
};

/* Sends a lease to cs.leases. CS_CONFLICT "lease.epoch" when another scheduler owns the partition
 * by now, CS_RETRY "lease.behind" when cs.config has more than was read, CS_RETRY without database
 * or Kafka. */
enum cs_rc lease_issue(struct lease_issuer *l, uint64_t epoch, struct cs_err *err) CS_MUST_CHECK;
