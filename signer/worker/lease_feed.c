/* Consumes cs.leases; see lease_feed.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "lease_feed.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/wait.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "connections/connections.h"
#include "crypto/hash.h"
#include "model/clock_tolerance.h"
#include "recent_ids.h"

#include "proto/leases.pb-c.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum {
    RECORDS = 64,
    POLL_MS = 200,
    ARENA = 1 << 20,
    MAX_LEASE = 64 * 1024,
    FRESH_MS = 1500, /* an older lease may expire before keyd checks it */
    WAIT_MS = 1500,
    AGAIN_MS = 500,
    /* Records read at start: ten minutes of leases (1,200), and at least as many cancellations as
     * the worker remembers (4,096). A count does not depend on any clock. */
    HISTORY_RECORDS = 6000
};

enum { RESUME_RETRY_MS = 1000 };

struct lease_feed {
    struct worker *w;
    int64_t resume_at_ms; /* monotonic: when the thread delivers a resume again; 0: none is due */
    struct cs_opener *opener;
    struct cs_arena *arena;
    struct cs_kafka_consumer *consumer;
    int64_t history_end;  /* records below this offset were written before this start */
    bool caught_up;       /* all of those records have been read */
    int64_t started_ms;   /* wall clock */
    pthread_mutex_t lock; /* guards the next six */
    pthread_cond_t came;
    uint8_t newest[MAX_LEASE];
    size_t len;
    int64_t came_ms;                  /* monotonic: when the newest lease arrived */
    int64_t issued_ms;                /* by the scheduler's clock */
    uint8_t contents[CS_SHA256_SIZE]; /* digest of the newest lease's freezes */
    pthread_t thread;
    bool running;
    atomic_bool stop;
};

/* Hashes only the lease's freezes. When the digest changes, frozen jobs are retried at once
 * instead of after their delay. */
static enum cs_rc hash_freezes(struct lease_feed *f, const Cs__Leases__Lease *m,
                               uint8_t out[CS_SHA256_SIZE])
{
    struct cs_bytes bytes;
    Cs__Leases__Lease only = CS__LEASES__LEASE__INIT;
    only.freezes = m->freezes;
    only.n_freezes = m->n_freezes;
    CS_TRY(cs_message_pack(&only.base, f->arena, &bytes, NULL));
    cs_sha256(bytes.ptr, bytes.len, out);
    return CS_OK;
}

static void store_lease(struct lease_feed *f, const struct cs_record *r, const Cs__Leases__Lease *m)
{
    uint8_t contents[CS_SHA256_SIZE];
    if (r->value.len > MAX_LEASE || hash_freezes(f, m, contents) != CS_OK)
        return;
    pthread_mutex_lock(&f->lock);
    const bool freezes_changed = memcmp(contents, f->contents, sizeof(contents)) != 0;
    const bool first = f->len == 0;
    if (first || CS_GUARD("signer-lease-newest")) {
        memcpy(f->newest, r->value.ptr, r->value.len);
        f->len = r->value.len;
    }
    f->came_ms = cs_monotonic_ms();
    f->issued_ms = m->issued_at_ms;
    memcpy(f->contents, contents, sizeof(contents));
    pthread_cond_broadcast(&f->came);
    pthread_mutex_unlock(&f->lock);
    if (freezes_changed)
        queue_wake(f->w->queue, "keys.frozen");
    if (first)
        queue_wake(f->w->queue, "keys.no_lease");
}

/* The record of a rejected PIN outlasts a restart of the key daemon service. So a resume that
 * arrives while the service is unavailable is delivered later. */
static void deliver_resume(struct lease_feed *f)
{
    static const char *const resolved_codes[] = {"keys.pin_incorrect", "keys.pin_locked",
                                                 "keys.pin_expired", "keys.operator",
                                                 "keys.module"};
    struct cs_err err = {0};
    const bool repeated = f->resume_at_ms != 0;
    const enum cs_rc rc = keyd_client_resume(f->w->keyd, &err);
    const bool unavailable = rc != CS_OK && strcmp(err.code, "keyd.unavailable") == 0;
    f->resume_at_ms = unavailable ? cs_monotonic_ms() + RESUME_RETRY_MS : 0;
    if (unavailable && repeated)
        return;
    if (rc != CS_OK)
        cs_log_warn("keys.resume", CS_KERR(&err));
    else
        cs_log_info("keys.resumed", CS_KS("pool", f->w->pool));
    for (size_t i = 0; i < sizeof(resolved_codes) / sizeof(resolved_codes[0]); i++)
        queue_wake(f->w->queue, resolved_codes[i]);
}

static void resume_keys(struct lease_feed *f, const Cs__Leases__KeysResume *m)
{
    if (strcmp(m->pool, f->w->pool) != 0 ||
        (!f->caught_up && m->header->occurred_at_ms < f->started_ms))
        return; /* for another pool, or from before this start, which read the current PIN */
    deliver_resume(f);
}

/* A lease from before this start is useless, so its signature is not even verified. */
static bool is_old_lease(struct lease_feed *f, const struct cs_record *r)
{
    return !f->caught_up && CS_GUARD("signer-lease-history") &&
           strcmp(cs_envelope_peek(r->value, f->arena).type, "cs.leases.Lease") == 0;
}

static void apply_record(struct lease_feed *f, const struct cs_record *r)
{
    struct cs_err err = {0};
    struct cs_event e;
    if (cs_open(f->opener, r->value, r->topic, r->partition, f->arena, &e, &err) != CS_OK)
        cs_log_error("lease.ignored", CS_KI("offset", r->offset), CS_KS("code", err.code),
                     CS_KERR(&err));
    else if (strcmp(e.type->name, "cs.leases.JobCanceled") == 0)
        recent_ids_add(f->w->canceled, ((const Cs__Leases__JobCanceled *)e.message)->job_id);
    else if (strcmp(e.type->name, "cs.leases.KeysResume") == 0)
        resume_keys(f, (const Cs__Leases__KeysResume *)e.message);
    else
        store_lease(f, r, (const Cs__Leases__Lease *)e.message);
}

static void update_position(struct lease_feed *f, int64_t next)
{
    if (f->caught_up || next < f->history_end)
        return;
    f->caught_up = true;
    cs_app_check(f->w->app, "leases", true, "");
}

static void handle_record(struct lease_feed *f, const struct cs_record *r)
{
    update_position(f, r->offset); /* retention may have deleted the rest of the history */
    if (!is_old_lease(f, r))
        apply_record(f, r);
    update_position(f, r->offset + 1);
    cs_arena_reset(f->arena);
}

static enum cs_rc open_consumer(struct lease_feed *f, struct cs_err *err)
{
    struct cs_bus_position p = {.topic = "cs.leases", .start = CS_BUS_BEGINNING};
    const struct cs_kafka_options k =
        cs_connection_kafka(f->w->options, "countersign-signer-leases");
    int64_t from = 0;
    CS_TRY(cs_kafka_producer_range(f->w->producer, p.topic, 0, &from, &f->history_end, err));
    if (f->history_end - from > HISTORY_RECORDS && CS_GUARD("signer-lease-history")) {
        p.start = CS_BUS_OFFSET;
        p.offset = from = f->history_end - HISTORY_RECORDS;
    }
    CS_TRY(cs_kafka_consumer_assign(&k, &p, 1, &f->consumer, err));
    cs_log_info("lease.history", CS_KI("from", from), CS_KI("records", f->history_end - from));
    update_position(f, from);
    return CS_OK;
}

static void poll_loop(struct lease_feed *f)
{
    static struct cs_record records[RECORDS]; /* only this thread uses it */
    const struct cs_bus_consumer *c = cs_kafka_consumer_port(f->consumer);
    while (!atomic_load(&f->stop)) {
        struct cs_err err = {0};
        size_t n = 0;
        if (c->poll(c->self, records, RECORDS, POLL_MS, &n, &err) != CS_OK)
            cs_log_warn("lease.poll", CS_KERR(&err));
        for (size_t i = 0; i < n; i++)
            handle_record(f, &records[i]);
        if (f->resume_at_ms != 0 && cs_monotonic_ms() >= f->resume_at_ms)
            deliver_resume(f);
    }
}

static void *feed_thread(void *arg)
{
    struct lease_feed *f = arg;
    const struct timespec again = {.tv_nsec = AGAIN_MS * 1000000L};
    struct cs_err err = {0};
    while (!atomic_load(&f->stop) && open_consumer(f, &err) != CS_OK) {
        cs_log_warn("lease.wait", CS_KERR(&err));
        cs_app_check(f->w->app, "leases", false, err.msg);
        nanosleep(&again, NULL);
    }
    if (!atomic_load(&f->stop))
        poll_loop(f);
    return NULL;
}

struct cs_bytes lease_feed_newest(void *worker, struct cs_arena *a)
{
    const struct worker *w = worker;
    struct lease_feed *f = w->leases;
    const int64_t until = cs_monotonic_ms() + WAIT_MS;
    pthread_mutex_lock(&f->lock);
    while ((f->len == 0 || cs_monotonic_ms() - f->came_ms > FRESH_MS) && cs_monotonic_ms() < until)
        cs_cond_wait(&f->came, &f->lock, until);
    const void *copy = f->len == 0 ? NULL : cs_arena_memdup(a, f->newest, f->len);
    const struct cs_bytes out = cs_bytes(copy, copy == NULL ? 0 : f->len);
    pthread_mutex_unlock(&f->lock);
    return out;
}

void lease_feed_wait(struct worker *w)
{
    struct lease_feed *f = w->leases;
    const int64_t until = cs_monotonic_ms() + WAIT_MS;
    pthread_mutex_lock(&f->lock);
    while (f->len == 0 && cs_monotonic_ms() < until)
        cs_cond_wait(&f->came, &f->lock, until);
    pthread_mutex_unlock(&f->lock);
}

/* The scheduler's time according to the newest lease, or 0 if no lease has arrived. */
static int64_t scheduler_now_ms(const struct worker *w)
{
    struct lease_feed *f = w->leases;
    if (f == NULL)
        return 0;
    pthread_mutex_lock(&f->lock);
    const int64_t now = f->issued_ms == 0 ? 0 : f->issued_ms + cs_monotonic_ms() - f->came_ms;
    pthread_mutex_unlock(&f->lock);
    return now;
}

int64_t lease_feed_now_ms(const struct worker *w)
{
    const int64_t scheduler = scheduler_now_ms(w);
    const int64_t own = cs_now_ms();
    return own < scheduler && CS_GUARD("signer-earlier-clock") ? own : scheduler;
}

enum cs_rc lease_feed_check_clock(const struct worker *w, struct cs_err *err)
{
    const int64_t scheduler = scheduler_now_ms(w);
    const int64_t ahead = cs_now_ms() - scheduler;
    if (!CS_GUARD("signer-clock"))
        return CS_OK;
    if (scheduler == 0)
        return cs_err_code(err, CS_RETRY, "keys.no_lease",
                           "the signer has not received a lease since it started, so it cannot "
                           "check its clock; make sure that a scheduler is running");
    if (llabs(ahead) > CS_CLOCK_TOLERANCE_MS)
        return cs_err_code(err, CS_RETRY, "keys.lease_clock",
                           "the signer's clock is %lld s %s the time in the scheduler's newest "
                           "lease; the job waits until they agree. Correct the wrong clock",
                           llabs(ahead) / 1000, ahead > 0 ? "ahead of" : "behind");
    return CS_OK;
}

enum cs_rc lease_feed_start(struct worker *w, struct lease_feed **out, struct cs_err *err)
{
    struct lease_feed *f = cs_calloc(1, sizeof(*f));
    if (f == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = f;
    f->w = w;
    f->started_ms = cs_now_ms();
    cs_app_check(w->app, "leases", false, "reading the recent cancellations from cs.leases");
    pthread_mutex_init(&f->lock, NULL);
    cs_cond_init(&f->came);
    f->opener = cs_opener_follow(w->live);
    f->arena = cs_arena_new(ARENA);
    if (f->opener == NULL || f->arena == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (pthread_create(&f->thread, NULL, feed_thread, f) != 0)
        return cs_err_set(err, CS_FATAL, "cannot start a thread: %s", strerror(errno));
    f->running = true;
    return CS_OK;
}

void lease_feed_stop(struct lease_feed *f)
{
    if (f == NULL)
        return;
    atomic_store(&f->stop, true);
    if (f->running)
        pthread_join(f->thread, NULL);
    cs_kafka_consumer_close(f->consumer);
    cs_opener_free(f->opener);
    cs_arena_free(f->arena);
    pthread_cond_destroy(&f->came);
    pthread_mutex_destroy(&f->lock);
    cs_free(f);
}
