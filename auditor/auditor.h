/* The running auditor: its parts and its one thread.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "log/republish.h"
#include "log/store.h"
#include "port/blobs.h"
#include "serve.h"
#include "service/service.h"
#include "topics/watch.h"
#include "trust/reload.h"
#include "trust/trust.h"
#include "usage/reconcile.h"
#include "witness.h"

#include <pthread.h>

enum { AUDITOR_STAMPS = 4096 };

/* Leaves that no published checkpoint covers yet. */
struct unpublished {
    int64_t since_ms; /* 0: there are none */
    bool warned;
    size_t n;
    int64_t stamps[AUDITOR_STAMPS]; /* when their records were made */
};

struct auditor {
    struct cs_app *app;
    struct cs_topics_watch *topics;
    struct cs_kafka_options kafka;
    struct cs_reloader *live;
    struct cs_signing_key *key; /* of the published checkpoint */
    struct cs_blobs *blobs;
    struct store *store;
    struct index *index;
    struct reconcile reconcile;
    struct serve *serve;
    struct witnesses *witnesses; /* NULL: none */
    struct cs_kafka_producer *producer;
    struct republish *republish;
    /* Owned by the thread. */
    struct cs_kafka_consumer *consumer;
    struct cs_arena *arena;
    size_t n_partitions;
    int64_t topics_checked_ms;
    int64_t blobs_tried_ms;
    int64_t index_saved_ms;
    uint64_t gaps;
    bool state_dirty;
    bool recognized;     /* the directory is all that was published: it may be continued */
    struct cs_err ended; /* found while polling: why this auditor cannot go on */
    struct unpublished unpublished;
    pthread_t thread;
    bool started;
    atomic_bool stop;
};

/* Of struct cs_service. */
enum cs_rc auditor_start(struct cs_app *app, void **state, struct cs_err *err) CS_MUST_CHECK;
void auditor_drain(void *state);
void auditor_stop(void *state);

/* The log's name. */
enum cs_rc auditor_origin(const struct cs_options *o, const char *environment,
                          char out[CS_NOTE_NAME], struct cs_err *err) CS_MUST_CHECK;

/* consume.c: the thread, from Kafka to the log. */
void *auditor_run(void *arg);
