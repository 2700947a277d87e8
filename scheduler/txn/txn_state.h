/* Defines the state of txn/ that outlives a batch. Only the main thread uses it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/sign.h"
#include "result_buffer.h"
#include "store/schema.h"
#include "trust/trust.h"

enum { SCHED_PARTITIONS = 64, TXN_SEQUENCES = 4096 /* the auditor's limit on partitions */ };

/* The event counter (boot_sequence) of this process for one partition of a topic. */
struct sequence {
    char topic[128];
    int partition;
    uint64_t kept; /* the value at the last commit */
    uint64_t next; /* the value in the current batch */
};

struct relay;

/* The part of struct sched that belongs to txn/. */
struct txn_state {
    /* The trust registry and the service key of the current batch. Other threads get their own from
     * sched.live. */
    struct cs_trust *trust;
    struct cs_signing_key *key;
    struct sequence sequences[TXN_SEQUENCES];
    size_t n_sequences;
    struct result_buffer results; /* results that wait to share a transaction */

    struct relay *relay; /* the outbox rows in flight; NULL before the first row */
    bool relay_due;      /* the outbox has rows to send */

    int64_t idle_until_ms; /* no timer is due before this time; 0 if unknown */
    bool more_revoked;     /* more waiting requests may use a revoked certificate */
    int64_t next_sweep_ms; /* when retention runs next, on the monotonic clock */
    /* For each partition, the last epoch in which all its records had been applied. */
    uint64_t caught_up_epoch[SCHED_PARTITIONS];

    struct cs_schema_cache search_flag; /* whether the database has the column requests.worded */
    /* The policy and revision for which "policy.not_binding" was last logged. */
    char not_binding_policy[40];
    uint64_t not_binding_revision;
};
