/* Defines the state that the scheduler's modules share and that outlives a batch.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/fsblob/fsblob.h"
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"
#include "base/uuid.h"
#include "core/pick_partition.h"
#include "crypto/chain.h"
#include "crypto/hash.h"
#include "crypto/sign.h"
#include "service/service.h"
#include "store/key_owners.h"
#include "topics/watch.h"
#include "trust/opener.h"
#include "txn/result_buffer.h"

#include <pthread.h>
#include <stdatomic.h>

enum { SCHED_PARTITIONS = 64, SCHED_LANES = 512, SCHED_RECORDS = 500, PLACES = 16 };

/* The topics that the scheduler consumes. */
enum { SCHED_INPUTS = 3 };
extern const char *const sched_inputs[SCHED_INPUTS];

/* A partition of cs.commands (and the same of cs.results and cs.notices). */
struct owned {
    bool mine;
    uint64_t epoch;
    int64_t passed; /* cs.results was read up to here, which the database may not say; 0: it does */
};

/* Numbers of this boot per topic and partition; 'next' moves with a batch, 'kept' with its commit.
 */
struct sequence {
    char topic[128];
    int partition;
    uint64_t kept;
    uint64_t next;
};

struct leases;
struct relay;

/* When this host's clock was last seen to agree with the database's (clock_check.c). */
struct clock_check {
    int64_t now_ms;
    int64_t monotonic_ms;
};

/* A revision of a signing policy that follows the one before it (revision_order.c). */
struct placed {
    char policy[CS_UUID_TEXT];
    uint64_t revision;
    uint8_t previous[CS_SHA256_SIZE];
};

struct sched {
    struct cs_app *app;
    struct cs_topics_watch *topics;
    const struct cs_options *options;
    struct cs_reloader *live;
    struct cs_opener *opener;
    struct cs_trust *batch_trust;     /* what the batch in hand goes by; of the one thread: */
    struct cs_signing_key *batch_key; /* another asks 'live' for its own */
    struct cs_db *db;
    struct cs_blobs *blobs;
    struct cs_kafka_producer *producer;
    struct cs_kafka_consumer *consumer;
    const struct cs_bus_producer *bus;
    const struct cs_bus_consumer *in;
    struct cs_kafka_options kafka; /* for readers of their own; no bootstrap: none (tests) */
    char boot_id[37];
    const char *instance;
    unsigned meter; /* K */
    struct owned owned[SCHED_PARTITIONS];
    uint64_t current[SCHED_PARTITIONS]; /* the epoch in which all that was there was applied */
    struct leases *leases;
    struct relay *relay; /* what is on its way; NULL before the first row */
    struct partition_picker spread;
    struct result_buffer hold;
    int64_t crowded_until_ms; /* signers have more files than they work on, by the last count */
    struct sequence sequences[SCHED_LANES];
    size_t n_sequences;
    struct clock_check clock;
    struct cs_chain_memory chains; /* certificates that were good */
    struct cs_arena *arena;        /* of the batch in hand */
    int64_t next_tick_ms;          /* monotonic */
    int64_t rest_until_ms;         /* nothing is due before; 0: nobody knows */
    int64_t next_sweep_ms;         /* monotonic */
    int64_t revoked_look_ms;  /* monotonic: looked again for what was revoked (revoked_policy.c) */
    bool backlog;             /* requests wait in QUEUED */
    struct cs_err unsent;     /* why those that are due were not sent; rc CS_OK: they were */
    size_t turn;              /* whose oldest is looked at first (dispatch.c) */
    bool relay_due;           /* rows wait in the outbox */
    bool freeing;             /* more are free than one transaction takes (deferred_jobs.c) */
    bool configured;          /* the database has what cs.config has (config_lag.c) */
    bool has_waits;           /* the database has what deferred_jobs.c needs */
    int64_t waits_look_ms;    /* monotonic: looked for again then */
    bool lacks_words;         /* the database is older than 007_uploads.sql */
    bool has_keys;            /* the database has what keygen_jobs.c needs */
    int64_t keys_look_ms;     /* monotonic: looked for again then */
    int64_t keys_deadline_ms; /* keys.deadline */
    atomic_bool corrected;    /* cs.config brought something: who waits tries again */
    bool revoked_wait;        /* requests still wait for a certificate that was revoked */
    char unbinding[40];       /* policy, and its revision, that was last said not to bind */
    uint64_t unbinding_logged;
    struct placed placed[PLACES]; /* policies' revisions that follow the one before */
    size_t next_placed;
    struct cs_key_cache permitted_keys;
    pthread_t thread;
    bool running;
    atomic_bool stop;
};

/* Bit p: partition p is ours. Another scheduler's requests are its own to send. */
int64_t sched_owned(const struct sched *s);

/* A connection of the scheduler's; the caller's to close. */
enum cs_rc sched_open_database(const struct sched *s, struct cs_db **out,
                               struct cs_err *err) CS_MUST_CHECK;
