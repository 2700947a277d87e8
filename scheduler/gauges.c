/* Computes the gauges for waiting requests and certificate expiry. One scheduler does this
 * periodically for the whole installation.
 * SPDX-License-Identifier: Apache-2.0 */
#include "gauges.h"

#include "base/clock.h"
#include "base/log.h"
#include "codec/field.h"
#include "codec/message.h"
#include "core/machine.h"
#include "crypto/certificate.h"
#include "metrics.h"
#include "storage/gauge_queries.h"
#include "store/revisions.h"

#include "proto/config.pb-c.h"

#include <stdio.h>
#include <string.h>

enum { EVERY_MS = 5000, SHARE = 100, SERIES = 256, NAME = 48, CERTIFICATES = 100 };

/* The series that have been exported. A series without matching requests is set to 0, and the
 * series of a deleted certificate is dropped. */
static struct series {
    enum scheduler_metric metric;
    char first[NAME];
    char second[NAME];
    int64_t n;
    bool seen;
} exported[SERIES]; /* only the main thread uses it */
static size_t n_exported;

static enum cs_rc count_states(struct sched *s, struct cs_err *err)
{
    struct state_counts counts;
    int64_t n[CS__EVENTS__STATE__STATE_EXPIRED + 1] = {0};
    int64_t oldest[CS__EVENTS__STATE__STATE_EXPIRED + 1] = {0};
    const int64_t now = cs_now_ms();
    CS_TRY(gauge_query_states(s->db, s->arena, &counts, err));
    for (size_t i = 0; i < counts.n; i++) {
        const int state = counts.of[i].state;
        n[state] = counts.of[i].requests;
        oldest[state] = (now - counts.of[i].oldest_ms) / 1000;
    }
    for (int i = CS__EVENTS__STATE__STATE_RECEIVED; i < CS__EVENTS__STATE__STATE_COMPLETED; i++) {
        const struct cs_labels state = CS_LABEL(machine_name((Cs__Events__State)i));
        cs_metric_set(&scheduler_metrics[SCHEDULER_REQUESTS], state, n[i]);
        cs_metric_set(&scheduler_metrics[SCHEDULER_OLDEST], state, oldest[i] < 0 ? 0 : oldest[i]);
    }
    return CS_OK;
}

static struct series *find_or_add_series(enum scheduler_metric metric, const char *first,
                                         const char *second)
{
    for (size_t i = 0; i < n_exported; i++) {
        if (exported[i].metric == metric && strncmp(exported[i].first, first, NAME - 1) == 0 &&
            strncmp(exported[i].second, second, NAME - 1) == 0)
            return &exported[i];
    }
    if (n_exported == SERIES)
        return NULL;
    struct series *w = &exported[n_exported++];
    *w = (struct series){.metric = metric};
    strncpy(w->first, first, NAME - 1);
    strncpy(w->second, second, NAME - 1);
    return w;
}

static struct cs_labels labels_of(const struct series *w)
{
    return w->metric == SCHEDULER_CERTIFICATE ? CS_LABEL(w->first) : CS_LABEL2(w->first, w->second);
}

/* Sets a gauge that has the pool and one more label. */
static enum cs_rc count_by(struct sched *s, enum scheduler_metric metric, enum pool_gauge gauge,
                           struct cs_err *err)
{
    struct pool_counts counts;
    CS_TRY(gauge_query_pools(s->db, gauge, s->arena, &counts, err));
    for (size_t i = 0; i < n_exported; i++)
        exported[i].n = exported[i].metric == metric ? 0 : exported[i].n;
    for (size_t i = 0; i < counts.n; i++) {
        struct series *w = find_or_add_series(metric, counts.of[i].pool, counts.of[i].label);
        if (w != NULL)
            w->n += counts.of[i].requests;
    }
    for (size_t i = 0; i < n_exported; i++) {
        if (exported[i].metric == metric)
            cs_metric_set(&scheduler_metrics[metric], labels_of(&exported[i]), exported[i].n);
    }
    return CS_OK;
}

/* Adds a backlog series for each pool of topics.pools, so that an autoscaler can distinguish an
 * idle pool from a scheduler that it cannot see. */
static void add_idle_pools(const struct sched *s)
{
    for (const char *p = cs_option_text(s->options, "topics.pools"); *p != '\0';) {
        char pool[NAME];
        const size_t n = strcspn(p, ",");
        snprintf(pool, sizeof(pool), "%.*s", (int)n, p);
        find_or_add_series(SCHEDULER_UNBEGUN, pool, "inspections");
        p += n + (p[n] == ',' ? 1 : 0);
    }
}

static enum cs_rc count_queues(struct sched *s, struct cs_err *err)
{
    CS_TRY(count_by(s, SCHEDULER_WAITING, POOL_GAUGE_QUEUED, err));
    if (!s->handlers.deferred.tables.present)
        return CS_OK;
    add_idle_pools(s);
    CS_TRY(count_by(s, SCHEDULER_UNBEGUN, POOL_GAUGE_NOT_STARTED, err));
    return count_by(s, SCHEDULER_MISSING, POOL_GAUGE_DEFERRED, err);
}

static void record_expiry(struct sched *s, struct cs_bytes body)
{
    ProtobufCMessage *m = NULL;
    struct cs_certificate_facts facts;
    if (cs_message_unpack(&cs__config__certificate__descriptor, body, s->arena, &m, NULL) != CS_OK)
        return;
    const Cs__Config__Certificate *c = (const Cs__Config__Certificate *)m;
    if (c->n_chain == 0 ||
        cs_certificate_describe(cs_field_bytes(&c->chain[0]), &facts, NULL) != CS_OK)
        return;
    struct series *w = find_or_add_series(SCHEDULER_CERTIFICATE, c->slug, "");
    if (w == NULL)
        return;
    w->n = w->seen && w->n < facts.not_after_ms / 1000 ? w->n : facts.not_after_ms / 1000;
    w->seen = true;
}

/* Exports each certificate's expiry time. If several share a slug, the earliest time is used. */
static enum cs_rc export_expiries(struct sched *s, struct cs_err *err)
{
    struct cs_column bodies;
    CS_TRY(cs_revision_bodies_of_kind(s->db, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE,
                                      CERTIFICATES, s->arena, &bodies, err));
    for (size_t i = 0; i < n_exported; i++)
        exported[i].seen = false;
    for (size_t i = 0; i < bodies.n; i++)
        record_expiry(s, bodies.of[i]);
    for (size_t i = 0; i < n_exported; i++) {
        if (exported[i].metric == SCHEDULER_CERTIFICATE && exported[i].seen)
            cs_metric_set(&scheduler_metrics[SCHEDULER_CERTIFICATE], labels_of(&exported[i]),
                          exported[i].n);
        else if (exported[i].metric == SCHEDULER_CERTIFICATE)
            cs_metric_drop(&scheduler_metrics[SCHEDULER_CERTIFICATE], labels_of(&exported[i]));
    }
    return CS_OK;
}

static enum cs_rc count_outbox(struct sched *s, struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_db_query(s->db, "SELECT COUNT(*) FROM outbox", NULL, 0, s->arena, &rows, err));
    cs_metric_set(&scheduler_metrics[SCHEDULER_OUTBOX], CS_NO_LABEL, cs_cell_int(&rows, 0, 0));
    return CS_OK;
}

static void drop_all_series(void)
{
    struct cs_metric *m = scheduler_metrics;
    for (int i = CS__EVENTS__STATE__STATE_RECEIVED; i < CS__EVENTS__STATE__STATE_COMPLETED; i++) {
        const struct cs_labels state = CS_LABEL(machine_name((Cs__Events__State)i));
        cs_metric_drop(&m[SCHEDULER_REQUESTS], state);
        cs_metric_drop(&m[SCHEDULER_OLDEST], state);
    }
    for (size_t i = 0; i < n_exported; i++)
        cs_metric_drop(&m[exported[i].metric], labels_of(&exported[i]));
    cs_metric_drop(&m[SCHEDULER_OUTBOX], CS_NO_LABEL);
}

/* The pause grows with the duration of the queries, so they take at most 1% of the thread's time
 * however long the queue is. */
void gauges_update(struct sched *s)
{
    static int64_t next_ms;
    struct cs_err err = {0};
    const int64_t began = cs_monotonic_ms();
    if (began < next_ms)
        return;
    next_ms = began + EVERY_MS;
    if (!s->owned[0].mine) {
        drop_all_series();
        return;
    }
    cs_arena_reset(s->arena);
    enum cs_rc rc = count_states(s, &err);
    if (rc == CS_OK)
        rc = count_queues(s, &err);
    if (rc == CS_OK)
        rc = export_expiries(s, &err);
    if (rc == CS_OK)
        rc = count_outbox(s, &err);
    if (rc != CS_OK)
        cs_log_debug("gauges.later", CS_KERR(&err));
    const int64_t pause = (cs_monotonic_ms() - began) * SHARE;
    next_ms = cs_monotonic_ms() + (pause > EVERY_MS ? pause : EVERY_MS);
}
