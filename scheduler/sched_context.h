/* Defines the state that the scheduler's modules share and that outlives a batch.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"
#include "handlers/handlers_state.h"
#include "lease/lease_state.h"
#include "port/blobs.h"
#include "service/service.h"
#include "topics/watch.h"
#include "trust/opener.h"
#include "txn/txn_state.h"

#include <pthread.h>
#include <stdatomic.h>

enum { SCHED_RECORDS = 500 };

/* The topics that the scheduler consumes. */
enum { SCHED_INPUTS = 3 };
extern const char *const sched_inputs[SCHED_INPUTS];

/* A partition of cs.commands (and the same of cs.results and cs.notices). */
struct owned {
    bool mine;
    uint64_t epoch;
    int64_t passed; /* cs.results was read up to here, which the database may not say; 0: it does */
};

/* When this host's clock was last seen to agree with the database's (clock_check.c). */
struct clock_check {
    int64_t now_ms;
    int64_t monotonic_ms;
};

/* The state of one scheduler. */
struct sched {
    struct cs_app *app;
    const struct cs_options *options;
    const char *instance;     /* the option service.instance */
    char boot_id[37];         /* identifies this run of the process */
    struct cs_reloader *live; /* follows the files of the trust registry and the service key */
    struct cs_opener *opener;

    struct cs_db *db;
    struct cs_blobs *blobs;
    struct evidence_writer *evidence_writer; /* NULL unless the store is remote */
    struct cs_topics_watch *topics;
    struct cs_schema_watch *schema;
    struct cs_kafka_producer *producer;
    struct cs_periodic *partitions_thread; /* runs job_partitions_tick() */
    struct cs_kafka_consumer *consumer;
    const struct cs_bus_producer *bus; /* the port of 'producer' */
    const struct cs_bus_consumer *in;  /* the port of 'consumer' */
    struct cs_kafka_options kafka;     /* for additional readers; tests may leave it empty */

    struct owned owned[SCHED_PARTITIONS];
    struct clock_check clock;
    struct cs_arena *arena; /* the memory of the current batch */
    int64_t next_tick_ms;   /* on the monotonic clock */
    bool config_caught_up;  /* the database has what cs.config has (restore/config_lag.c) */

    struct txn_state txn;
    struct handlers_state handlers;
    struct lease_state lease;

    pthread_t thread;
    bool running;
    atomic_bool stop;
};

/* Bit p: partition p is ours. Another scheduler's requests are its own to send. */
int64_t sched_owned(const struct sched *s);

/* Makes the reloader's current trust registry and service key those of the next batches. Call it
 * only between batches, because each batch uses one registry and one key. */
void sched_renew_trust(struct sched *s);

/* A connection of the scheduler's; the caller's to close. */
enum cs_rc sched_open_database(const struct sched *s, struct cs_db **out,
                               struct cs_err *err) CS_MUST_CHECK;
