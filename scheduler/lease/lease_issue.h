/* Issues a single lease, provided that this scheduler owns partition 0 and has read cs.config to
 * its end.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "lease_contents.h"
#include "sched_context.h"

/* The time for which a lease is valid. */
enum { LEASE_LIFE_MS = 2000 };

/* The state that lease_issue works with. It borrows all pointers. */
struct lease_issuer {
    const struct sched *s;
    struct cs_db *db;
    const struct cs_bus_consumer *in; /* of cs.config */
    struct deny_list *standing;
    struct cs_arena *arena;
    const char *environment;
    const struct cs_signing_key *key; /* the scheduler's current service key */
    uint64_t registry_version;        /* of this scheduler's trust registry */
    int64_t head;                     /* offset of cs.config that is read next */
    bool complete;                    /* 'head' has reached the end at least once */
    struct lease_contents contents;   /* the owner releases it with lease_contents_done */
    int64_t target_head; /* the end of cs.config when this scheduler was last behind it */
    int64_t target_ms;   /* the time just before that end was requested; 0: there is no target */
};

/* Sends a lease to cs.leases. Returns CS_CONFLICT "lease.epoch" if another scheduler now owns
 * partition 0, CS_RETRY "lease.behind" if cs.config has unread records, and CS_RETRY if the
 * database or Kafka is unavailable. */
enum cs_rc lease_issue(struct lease_issuer *l, uint64_t epoch, struct cs_err *err) CS_MUST_CHECK;
