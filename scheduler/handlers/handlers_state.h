/* Defines the state of the handlers that outlives a batch. Only the main thread uses it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"
#include "core/pick_partition.h"
#include "crypto/chain.h"
#include "crypto/hash.h"
#include "store/key_owners.h"
#include "store/schema.h"

/* The state of dispatch.c. */
struct dispatch_state {
    unsigned limit; /* the option meter.per_project_and_lane */
    struct partition_picker picker;
    int64_t busy_until_ms; /* until then, signers are assumed to have a queue of files */
    bool backlog;          /* requests may be waiting in the state QUEUED */
    struct cs_err error;   /* why due jobs were not sent; its rc is CS_OK if they were */
    size_t turn;           /* rotates the project whose queue is read first */
};

/* The state of deferred_jobs.c and deferred_retry.c. */
struct deferred_state {
    struct cs_schema_cache tables; /* whether the database has the tables of 002_waits.sql */
    bool more_due;                 /* work is left, so the next tick follows at once */
};

/* The state of keygen_jobs.c. */
struct keygen_state {
    struct cs_schema_cache table; /* whether the database has the table pool_keys */
    int64_t timeout_ms;           /* the option keys.deadline */
};

enum { ORDERED_REVISIONS = 16 };

/* A revision of a signing policy that is known to follow the one before it. */
struct ordered_revision {
    char policy[CS_UUID_TEXT];
    uint64_t revision;
    uint8_t previous[CS_SHA256_SIZE];
};

/* The part of struct sched that belongs to handlers/. */
struct handlers_state {
    struct dispatch_state dispatch;
    struct deferred_state deferred;
    struct keygen_state keygen;
    struct cs_schema_cache hourly_limits_table; /* whether the database has it */
    int64_t next_revoked_scan_ms; /* when revoked_scan.c runs next, on the monotonic clock */

    /* These members cache the checks that succeeded. */
    struct cs_chain_memory valid_chains;
    struct cs_key_cache permitted_keys;
    struct ordered_revision ordered_revisions[ORDERED_REVISIONS];
    size_t next_ordered_revision;
};
