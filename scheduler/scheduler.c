/* Wiring and the loop: poll, apply, relay, look at the clock.
 * SPDX-License-Identifier: Apache-2.0 */
#include "scheduler.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "connections/blob_store.h"
#include "connections/connections.h"
#include "core/readiness_cause.h"
#include "doctor/schema_watch.h"
#include "gauges.h"
#include "handlers/evidence_writer.h"
#include "job_partitions.h"
#include "lease/lease.h"
#include "metrics.h"
#include "owners.h"
#include "store/cluster.h"
#include "store/registry.h"
#include "topics/registry_feed.h"
#include "txn/apply.h"
#include "txn/relay.h"

#include <errno.h>
#include <string.h>
#include <time.h>

enum {
    ARENA = 256 << 20,
    POLL_MS = 200,
    RELAYING_MS = 50,
    TICK_MS = 1000,
    FIRST_WAIT_MS = 100,
    LONGEST_WAIT_MS = 5000
};

static void pause_ms(int64_t ms)
{
    const struct timespec t = {.tv_sec = ms / 1000, .tv_nsec = (long)(ms % 1000) * 1000000L};
    nanosleep(&t, NULL);
}

static bool passes(enum cs_rc rc)
{
    return rc == CS_RETRY || rc == CS_CONFLICT || rc == CS_NOMEM || rc == CS_UNSUPPORTED;
}

static void say_trouble(struct sched *s, const struct cs_err *err)
{
    const char *part = readiness_cause(err);
    cs_metric_add(&scheduler_metrics[SCHEDULER_AGAIN],
                  CS_LABEL(err->code[0] != '\0' ? err->code : cs_rc_name(err->rc)), 1);
    cs_log_warn("batch.again", CS_KS("code", err->code), CS_KERR(err));
    if (part != NULL)
        cs_app_check(s->app, part, false, err->msg);
}

/* But for a part that keeps requests from being sent to the signers. */
static void say_well(struct sched *s)
{
    static const char *const parts[] = {"mariadb", "clock", "artifacts", "scheduler"};
    const char *ill = s->handlers.dispatch.error.rc == CS_OK
                          ? NULL
                          : readiness_cause(&s->handlers.dispatch.error);
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        const bool ok = ill == NULL || strcmp(parts[i], ill) != 0;
        cs_app_check(s->app, parts[i], ok, ok ? "" : s->handlers.dispatch.error.msg);
    }
}

/* The batch stays in hand until it is applied: nothing is skipped. */
static void apply(struct sched *s, const struct cs_record *records, size_t n)
{
    int64_t wait = FIRST_WAIT_MS;
    while (!atomic_load(&s->stop)) {
        struct cs_err err = {0};
        const int64_t began = cs_monotonic_us();
        const enum cs_rc rc = apply_records(s, records, n, &err);
        sched_renew_trust(s);
        if (rc == CS_OK) {
            cs_metric_add(&scheduler_metrics[SCHEDULER_RECORDS], CS_NO_LABEL, (int64_t)n);
            cs_metric_since(&scheduler_metrics[SCHEDULER_BATCHES], CS_NO_LABEL, began);
            say_well(s);
            return;
        }
        if (!passes(rc)) {
            cs_app_fail(s->app, &err);
            atomic_store(&s->stop, true);
            return;
        }
        say_trouble(s, &err);
        relay_stop(s);
        pause_ms(wait);
        wait = wait * 2 < LONGEST_WAIT_MS ? wait * 2 : LONGEST_WAIT_MS;
        cs_ignore(cs_db_ping(s->db, NULL), "the next try tells");
    }
}

static void relay(struct sched *s, enum cs_rc (*how)(struct sched *, struct cs_err *))
{
    struct cs_err err = {0};
    const enum cs_rc rc = how(s, &err);
    cs_app_check(s->app, "relay", rc == CS_OK, rc == CS_OK ? "" : err.msg);
    if (rc == CS_OK)
        return;
    cs_metric_add(&scheduler_metrics[SCHEDULER_AGAIN], CS_LABEL("relay"), 1);
    cs_log_warn("relay.again", CS_KERR(&err));
    cs_ignore(cs_db_ping(s->db, NULL), "the next try tells");
}

static void sweep(struct sched *s)
{
    struct cs_err err = {0};
    if (apply_sweep(s, &err) != CS_OK)
        cs_log_info("sweep.later", CS_KERR(&err));
}

static void tick(struct sched *s)
{
    struct cs_err err = {0};
    const int64_t now = cs_monotonic_ms();
    if (now < s->next_tick_ms)
        return;
    s->next_tick_ms = now + TICK_MS;
    if (relay_is_busy(s))
        relay(s, relay_run);
    const bool sent = !s->txn.relay_due;
    const enum cs_rc rc = apply_when_due(s, &err);
    if (rc == CS_OK) {
        if (sent && s->txn.relay_due)
            relay(s, relay_run);
        sweep(s);
        if (s->handlers.deferred.more_due)
            s->next_tick_ms = now;
        if (s->handlers.dispatch.error.rc != CS_OK)
            say_trouble(s, &s->handlers.dispatch.error);
        say_well(s);
        return;
    }
    if (!passes(rc)) {
        cs_app_fail(s->app, &err);
        atomic_store(&s->stop, true);
        return;
    }
    say_trouble(s, &err);
    cs_ignore(cs_db_ping(s->db, NULL), "the next tick tries again");
}

static enum cs_rc open_trust(struct sched *s, struct cs_err *err)
{
    const struct cs_options *o = s->options;
    const struct cs_reloader_options live = {.root_path = cs_option_text(o, "trust.root"),
                                             .registry_path = cs_option_text(o, "trust.registry"),
                                             .key_path = cs_option_text(o, "service.key"),
                                             .role = CS_ROLE_SCHEDULER,
                                             .pool = ""};
    CS_TRY(cs_registry_feed_open(o, &live, &s->live, err));
    sched_renew_trust(s);
    CS_TRY(cs_connection_blobs(o, CS_BLOBS_WRITE, &s->blobs, err));
    if (cs_blobs_remote(s->blobs))
        CS_TRY(evidence_writer_start(s->blobs, EVIDENCE_WAIT_MS, &s->evidence_writer, err));
    s->opener = cs_opener_follow(s->live);
    s->arena = cs_arena_new(ARENA);
    return s->opener != NULL && s->arena != NULL ? CS_OK
                                                 : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc open_bus(struct sched *s, struct cs_err *err)
{
    struct cs_kafka_options k = cs_connection_kafka(s->options, "countersign-scheduler");
    k.group = "scheduler";
    const struct cs_bus_rebalance rb = {
        .ctx = s, .assigned = owners_assigned, .revoked = owners_revoked};
    s->kafka = k;
    s->kafka.group = NULL;
    if (s->producer == NULL)
        CS_TRY(cs_kafka_producer_open(&k, &s->producer, err));
    if (s->partitions_thread == NULL)
        CS_TRY(cs_periodic_start(job_partitions_tick, s->producer, &s->partitions_thread, err));
    s->bus = cs_kafka_producer_port(s->producer);
    CS_TRY(cs_kafka_consumer_join(&k, sched_inputs, SCHED_INPUTS, &rb, &s->consumer, err));
    s->in = cs_kafka_consumer_port(s->consumer);
    return CS_OK;
}

/* No request is judged by a registry that still knows keys which were taken out since. */
static enum cs_rc check_registry(const struct sched *s, struct cs_err *err)
{
    if (!CS_GUARD("scheduler-registry-no-way-back"))
        return CS_OK;
    return cs_registry_catch_up(s->db, s->live, err);
}

/* What is open already stays. */
static enum cs_rc open_parts(struct sched *s, struct cs_err *err)
{
    if (s->db == NULL)
        CS_TRY(sched_open_database(s, &s->db, err));
    if (s->lease.thread != NULL)
        return CS_OK;
    CS_TRY(check_registry(s, err));
    if (s->consumer == NULL) {
        const struct cs_kafka_options k = cs_connection_kafka(s->options, "countersign-scheduler");
        CS_TRY(cs_cluster_same(s->db, &k, err));
        CS_TRY(cs_reloader_sync(s->live, err));
        CS_TRY(open_bus(s, err));
    }
    return leases_start(s, &s->lease.thread, err);
}

/* Without the database nothing is decided: the scheduler waits for it, and says so. */
static bool wait_for_parts(struct sched *s)
{
    int64_t wait = FIRST_WAIT_MS;
    while (!atomic_load(&s->stop)) {
        struct cs_err err = {0};
        const enum cs_rc rc = open_parts(s, &err);
        if (rc == CS_OK)
            return true;
        if (!passes(rc)) {
            cs_app_fail(s->app, &err);
            return false;
        }
        say_trouble(s, &err);
        pause_ms(wait);
        wait = wait * 2 < LONGEST_WAIT_MS ? wait * 2 : LONGEST_WAIT_MS;
    }
    return false;
}

/* Nobody waits for it: the submitter of a hash has it from the gateway, and signers with a crowd of
 * files have others to go on with. */
static bool is_patient(const struct sched *s, const struct cs_record *r)
{
    return cs_now_ms() < s->handlers.dispatch.busy_until_ms ||
           pick_partition_has_job(&s->handlers.dispatch.picker, r->key);
}

/* When it came, whenever it is applied. */
static void hear(struct sched *s, const struct cs_record *r)
{
    if (!pick_partition_has_job(&s->handlers.dispatch.picker, r->key))
        return;
    cs_arena_reset(s->arena);
    if (strcmp(cs_envelope_peek(r->value, s->arena).type, "cs.results.SigningCompleted") == 0)
        pick_partition_record_result(&s->handlers.dispatch.picker, r->key, cs_now_ms());
}

/* What is applied now, in records[]: with results, all that were held before them. Commands go
 * ahead of results that nobody waits for, by themselves. */
static size_t gather(struct sched *s, struct cs_record *records, size_t n)
{
    const int64_t now = cs_monotonic_ms();
    const bool due = result_buffer_left_ms(&s->txn.results, now, 1) == 0;
    size_t results = 0;
    size_t patient = 0;
    for (size_t i = 0; i < n; i++) {
        const bool result = strcmp(records[i].topic, "cs.results") == 0;
        if (result)
            hear(s, &records[i]);
        results += result;
        patient += result && is_patient(s, &records[i]);
    }
    const bool may_wait = results < n ? !result_buffer_is_late(&s->txn.results, now) : !due;
    if (may_wait && patient == results && s->txn.results.n + results <= RESULT_BUFFER_RECORDS) {
        const size_t others = result_buffer_move_last(records, n, "cs.results");
        if (results == 0 || result_buffer_add(&s->txn.results, records + others, results, now))
            return others;
    }
    return result_buffer_release(&s->txn.results, records, n);
}

static void take(struct sched *s, struct cs_record *records, size_t polled)
{
    const size_t n = gather(s, records, polled);
    if (n > 0 && !apply_pass_by(s, records, n))
        apply(s, records, n);
    if (n > 0 && s->txn.relay_due)
        relay(s, relay_send);
    else if (n == 0 && s->txn.results.n == 0 && s->txn.relay != NULL)
        relay(s, relay_run); /* no batch came to take them out */
}

static void *run(void *arg)
{
    struct sched *s = arg;
    if (!wait_for_parts(s))
        return NULL;
    static struct cs_record records[SCHED_RECORDS];
    const struct cs_bus_consumer *c = s->in;
    while (!atomic_load(&s->stop)) {
        struct cs_err err = {0};
        size_t n = 0;
        const int ms = result_buffer_left_ms(&s->txn.results, cs_monotonic_ms(),
                                             s->txn.relay != NULL ? RELAYING_MS : POLL_MS);
        const enum cs_rc rc =
            c->poll(c->self, records, SCHED_RECORDS - RESULT_BUFFER_RECORDS, ms, &n, &err);
        cs_app_check(s->app, "kafka", rc == CS_OK, rc == CS_OK ? "" : err.msg);
        sched_renew_trust(s);
        if (rc == CS_FATAL) {
            cs_app_fail(s->app, &err);
            break;
        }
        take(s, records, n);
        tick(s);
        gauges_update(s);
        if (!cs_db_connected(s->db))
            relay_stop(s);
    }
    return NULL;
}

enum cs_rc scheduler_start(struct cs_app *app, void **state, struct cs_err *err)
{
    struct sched *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *state = s;
    s->app = app;
    s->options = cs_app_options(app);
    s->instance = cs_option_text(s->options, "service.instance");
    s->handlers.dispatch.limit =
        (unsigned)cs_option_number(s->options, "meter.per_project_and_lane");
    s->handlers.keygen.timeout_ms = cs_option_number(s->options, "keys.deadline");
    if ((s->txn.results.a = cs_arena_new(RESULT_BUFFER_ARENA)) == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_uuid_random(s->boot_id);
    cs_app_check(app, "kafka", false, "not connected yet");
    CS_TRY(cs_topics_watch_start(app, &s->topics, err));
    CS_TRY(cs_schema_watch_start(app, &s->schema, err));
    CS_TRY(open_trust(s, err));
    const enum cs_rc rc = open_parts(s, err);
    if (rc != CS_OK && rc != CS_RETRY)
        return rc;
    if (pthread_create(&s->thread, NULL, run, s) != 0)
        return cs_err_set(err, CS_FATAL, "cannot start a thread: %s", strerror(errno));
    s->running = true;
    return CS_OK;
}

/* The batch in hand is applied and relayed; what is left in the outbox is the next owner's. */
void scheduler_drain(void *state)
{
    struct sched *s = state;
    atomic_store(&s->stop, true);
    if (s->running)
        pthread_join(s->thread, NULL);
    s->running = false;
    leases_own(s->lease.thread, 0);
    if (relay_is_busy(s))
        relay(s, relay_run);
}

void scheduler_stop(void *state)
{
    struct sched *s = state;
    if (s == NULL)
        return;
    cs_topics_watch_stop(s->topics);
    cs_schema_watch_stop(s->schema);
    atomic_store(&s->stop, true);
    if (s->running)
        pthread_join(s->thread, NULL);
    relay_stop(s);
    leases_stop(s->lease.thread);
    s->lease.thread = NULL; /* closing the consumer tells of revoked partitions once more */
    cs_periodic_stop(s->partitions_thread);
    cs_kafka_consumer_close(s->consumer);
    cs_kafka_producer_close(s->producer);
    cs_db_close(s->db);
    cs_opener_free(s->opener);
    cs_trust_free(s->txn.trust);
    cs_signing_key_free(s->txn.key);
    cs_reloader_close(s->live);
    evidence_writer_stop(s->evidence_writer);
    cs_blobs_close(s->blobs);
    cs_arena_free(s->arena);
    cs_arena_free(s->txn.results.a);
    cs_free(s);
}
