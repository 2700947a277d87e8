/* Sends waiting requests to the signers, as the meter allows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "dispatch.h"

#include "base/clock.h"
#include "base/failpoint.h"
#include "base/guard.h"
#include "base/uuid.h"
#include "certificate.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "core/meter.h"
#include "core/readiness_cause.h"
#include "deferred_jobs.h"
#include "evidence.h"
#include "evidence/evidence.h"
#include "evidence_writer.h"
#include "hourly_limits.h"
#include "model/file_format.h"
#include "restore/published.h"
#include "storage/queue_queries.h"
#include "transition.h"

#include "proto/jobs.pb-c.h"

#include <string.h>

/* Of one batch; MAX_LOADS has room for those that are out and those that wait. */
enum { MAX_LOADS = 4096, MAX_WAITING = 500 };
/* More files of one project than a signer works on at once; for how long that count holds. */
enum { CROWD = 6, CROWDED_MS = 500 };
enum { SEVERAL_ITEMS = 2 /* the first version whose signers know such artifacts */ };

/* NULL without memory. */
static const char *topic_of(struct batch *b, const Cs__Store__RequestRecord *r)
{
    return cs_arena_printf(b->a, "cs.jobs.%s.%s", r->pool, r->lane);
}

static enum cs_rc send_job(struct batch *b, struct request *q,
                           const struct inline_evidence *evidence, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Jobs__SigningJob m = CS__JOBS__SIGNING_JOB__INIT;
    Cs__Store__RequestRecord *r = q->r;
    char *job_id = cs_arena_alloc(b->a, CS_UUID_TEXT);
    const char *topic = topic_of(b, r);
    if (job_id == NULL || topic == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_evidence_job_id(r->request_id, r->round, job_id);
    r->job_id = job_id;
    r->attempt++;
    m.header = &h;
    m.job_id = job_id;
    m.organization_id = r->organization_id;
    m.request_id = r->request_id;
    m.artifact = q->submitted->artifact;
    m.evidence_sha256 = r->evidence_sha256;
    m.authorization_sha256 = r->authorization_sha256;
    m.pool = r->pool;
    m.lane = r->lane;
    m.signing_time_ms = r->signing_time_ms;
    m.deadline_ms = r->deadline_ms;
    m.attempt = r->attempt;
    m.returnable = deferred_jobs_enabled(b);
    m.evidence = cs_field_data(evidence->own);
    m.shared_evidence_sha256 = cs_field_data(evidence->shared_sha256);
    if (r->manifest_rules > 0) /* an older signer holds it */
        h.min_reader_version = SEVERAL_ITEMS;
    if (evidence->own.len > 0)
        h.min_reader_version = CS_CARRIED_VERSION;
    if (r->manifest_rules >= CS_RULES_SIGNATURE_COUNTS)
        h.min_reader_version = CS_READER_SIGNATURE_COUNTS;
    for (size_t i = 0; i < r->n_votes; i++) {
        if (r->votes[i]->min_reader_version > h.min_reader_version)
            h.min_reader_version = r->votes[i]->min_reader_version;
    }
    const struct about about = {.topic = topic,
                                .id = r->request_id,
                                .version = r->version,
                                .traceparent = q->submitted->header->traceparent,
                                .owner = q->partition,
                                .place = r->returns == 0 ? r->job_place : 0};
    return batch_emit_about(b, &about, &m.base, &h, NULL, err);
}

uint64_t dispatch_number(const Cs__Store__RequestRecord *r)
{
    return r->round + ((uint64_t)r->returns << 32);
}

static bool is_waited_for(const struct request *q)
{
    return q->r->is_hash && q->submitted->fast;
}

/* The request changes its state as if a signer had returned the job at once. Readers of cs.events
 * therefore see the same sequence for the scheduler's limit as for keyd's. */
static enum cs_rc hold_for_limit(struct batch *b, struct request *q, const Cs__Common__Failure *why,
                                 struct cs_err *err)
{
    CS_TRY(deferred_jobs_add(b, q, why, err));
    CS_TRY(batch_transition(b, q, EV_DISPATCH, err));
    return batch_transition(b, q, EV_RETURN, err);
}

enum cs_rc dispatch_one(struct batch *b, struct request *q, struct cs_err *err)
{
    bool stands = false;
    Cs__Common__Failure *over_limit = NULL;
    struct inline_evidence evidence;
    char *cause = cs_arena_alloc(b->a, CS_UUID_TEXT);
    if (cause == NULL || q->r->state != CS__EVENTS__STATE__STATE_QUEUED)
        return cs_err_set(err, CS_CONFLICT, "request %s is not queued", q->r->request_id);
    cs_event_id_derive(q->r->request_id, "dispatch", dispatch_number(q->r), cause);
    b->cause = cause;
    CS_TRY(certificate_check_again(b, q, &stands, err));
    if (!stands)
        return CS_OK;
    CS_FAILPOINT("scheduler.evidence.before_stored");
    CS_TRY(evidence_store(b, q, &evidence, err));
    CS_FAILPOINT("scheduler.evidence.stored");
    /* The charge follows the write, because a batch commits even if the store is unavailable. */
    CS_TRY(hourly_limits_charge(b, q, &over_limit, err));
    if (over_limit != NULL)
        return hold_for_limit(b, q, over_limit, err);
    CS_TRY(batch_transition(b, q, EV_DISPATCH, err));
    q->r->answering = is_waited_for(q) && q->r->returns == 0;
    return send_job(b, q, &evidence, err);
}

enum cs_rc dispatch_repeat(struct batch *b, struct request *q, struct cs_err *err)
{
    struct inline_evidence evidence;
    char *cause = cs_arena_alloc(b->a, CS_UUID_TEXT);
    if (cause == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_event_id_derive(q->r->request_id, "dispatch", dispatch_number(q->r), cause);
    b->cause = cause;
    CS_TRY(evidence_store(b, q, &evidence, err)); /* the store may be a restored one, too */
    return send_job(b, q, &evidence, err);
}

/* For hashes of one project in one pool. */
struct places {
    struct places *next;
    const Cs__Store__RequestRecord *like;
    int64_t free;
    const char *topic;
    int partitions;
};

/* None while others wait for one. */
static enum cs_rc count_places(struct batch *b, struct places *p, struct cs_err *err)
{
    struct queue_usage usage;
    const unsigned all = meter_places(b->s->handlers.dispatch.limit, p->like->lane);
    const struct meter_load queue = {
        .project_id = p->like->project_id, .lane = p->like->lane, .pool = p->like->pool};
    CS_TRY(queue_query_usage(b->s->db, &queue, b->a, &usage, err));
    if (!usage.any_waiting)
        p->free = all - usage.requests;
    return CS_OK;
}

static enum cs_rc take_place(struct batch *b, Cs__Store__RequestRecord *r, struct cs_err *err)
{
    struct places *p = b->places;
    while (p != NULL &&
           (strcmp(p->like->project_id, r->project_id) != 0 || strcmp(p->like->pool, r->pool) != 0))
        p = p->next;
    if (p == NULL) {
        if ((p = cs_arena_alloc(b->a, sizeof(*p))) == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        *p = (struct places){.next = b->places, .like = r, .topic = topic_of(b, r)};
        b->places = p;
        if (p->topic != NULL &&
            b->s->bus->partitions(b->s->bus->self, p->topic, &p->partitions, err) == CS_OK)
            CS_TRY(count_places(b, p, err));
    }
    if (p->free-- > 0)
        r->job_place =
            1 + (unsigned)pick_partition_for_job(&b->s->handlers.dispatch.picker, r->request_id,
                                                 p->topic, p->partitions, b->now_ms);
    return CS_OK;
}

enum cs_rc dispatch_at_once(struct batch *b, struct request *q, struct cs_err *err)
{
    Cs__Store__RequestRecord *r = q->r;
    bool limited = false; /* such a request goes through dispatch_one, which counts it */
    CS_TRY(hourly_limits_apply(b, q, &limited, err));
    if (b->restoring)
        r->job_place = restore_job_partition(b, r->request_id);
    else if (!limited && is_waited_for(q) && evidence_is_ready(b, q))
        CS_TRY(take_place(b, r, err));
    q->begun = r->job_place > 0;
    if (!q->begun)
        return CS_OK;
    r->state = machine_next(machine_next(r->state, EV_AUTHORIZE), EV_DISPATCH);
    r->version++;
    r->answering = true;
    return CS_OK;
}

enum cs_rc dispatch_begun(struct batch *b, struct cs_err *err)
{
    for (const struct emission *e = b->emissions; e != NULL; e = e->next) {
        struct request *q = NULL;
        if (e->kept != NULL) /* an authorization: they stand in the order in which requests came */
            CS_TRY(batch_request(b, e->key, &q, err));
        if (q == NULL || !q->begun)
            continue;
        q->begun = false;
        CS_TRY(batch_step(b, e->key, dispatch_repeat, err));
    }
    return CS_OK;
}

/* What may go, before the meter has chosen. */
struct choice {
    struct meter_load *loads;
    size_t n_loads;
    struct meter_waiting *waiting;
    size_t n;
    bool more; /* others wait, too */
};

static enum cs_rc load_loads(struct batch *b, struct choice *c, struct cs_err *err)
{
    struct queue_list queues;
    CS_TRY(queue_query_signing(b->s->db, b->a, &queues, err));
    for (size_t i = 0; i < queues.n && c->n_loads < MAX_LOADS; i++) {
        c->loads[c->n_loads++] = queues.of[i];
        if (queues.of[i].outstanding >= CROWD && strcmp(queues.of[i].lane, "fast") != 0)
            b->s->handlers.dispatch.busy_until_ms = b->now_ms + CROWDED_MS;
    }
    return CS_OK;
}

/* The oldest of one project in one lane, as many as there are free places. Those without a time
 * wait for something else than a place (deferred_jobs.c). */
static enum cs_rc load_group(struct batch *b, const struct meter_load *group, struct choice *c,
                             struct cs_err *err)
{
    struct cs_column ids;
    unsigned outstanding = 0;
    for (size_t i = 0; i < c->n_loads; i++) {
        const struct meter_load *l = &c->loads[i];
        if (strcmp(l->project_id, group->project_id) == 0 && strcmp(l->lane, group->lane) == 0 &&
            strcmp(l->pool, group->pool) == 0)
            outstanding = l->outstanding;
    }
    const unsigned places = meter_places(b->s->handlers.dispatch.limit, group->lane);
    size_t room = outstanding < places ? places - outstanding : 0;
    if (room > MAX_WAITING - c->n)
        room = MAX_WAITING - c->n;
    if (room == 0) {
        c->more = true;
        return CS_OK;
    }
    const struct queue_filter filter = {
        .queue = group, .partitions = sched_owned(b->s), .limit = room};
    CS_TRY(queue_query_oldest(b->s->db, &filter, b->a, &ids, err));
    for (size_t i = 0; i < ids.n; i++)
        c->waiting[c->n++] = (struct meter_waiting){cs_column_text(&ids, i), group->project_id,
                                                    group->lane, group->pool, false};
    c->more = c->more || ids.n == room;
    return CS_OK;
}

/* Each project and lane for itself: however many wait in one, the others' oldest are looked at. The
 * first one is another one each time, so that no order of ids is a rank. */
static enum cs_rc load_waiting(struct batch *b, struct choice *c, struct cs_err *err)
{
    struct queue_list queues;
    CS_TRY(queue_query_waiting(b->s->db, b->a, &queues, err));
    if (queues.n == 0)
        return CS_OK;
    CS_TRY(load_loads(b, c, err));
    const size_t first = b->s->handlers.dispatch.turn++ % queues.n;
    for (size_t i = 0; i < queues.n; i++)
        CS_TRY(load_group(b, &queues.of[(first + i) % queues.n], c, err));
    return CS_OK;
}

/* A store that takes no evidence holds up who is to be signed, and nobody else: false. */
static bool is_stored(struct batch *b, enum cs_rc rc, const struct cs_err *err)
{
    const char *part =
        rc == CS_RETRY && CS_GUARD("scheduler-store-alone") ? readiness_cause(err) : "";
    if (part == NULL || strcmp(part, "artifacts") != 0)
        return true;
    b->s->handlers.dispatch.error = *err;
    b->s->handlers.dispatch.backlog = true;
    b->about = NULL;
    return false;
}

static enum cs_rc send_chosen(struct batch *b, const struct choice *c, struct cs_err *err)
{
    const int64_t until_ms = cs_monotonic_ms() + EVIDENCE_BATCH_MS;
    for (size_t i = 0; i < c->n; i++) {
        if (!c->waiting[i].chosen)
            continue;
        if (b->s->evidence_writer != NULL && cs_monotonic_ms() > until_ms) {
            b->s->handlers.dispatch.backlog = true; /* each request waits for a remote write */
            return CS_OK;
        }
        const enum cs_rc rc = batch_step(b, c->waiting[i].request_id, dispatch_one, err);
        if (!is_stored(b, rc, err))
            return CS_OK;
        CS_TRY(rc);
    }
    return CS_OK;
}

static enum cs_rc choice_new(struct batch *b, struct choice *c, struct cs_err *err)
{
    b->s->handlers.dispatch.error = (struct cs_err){0};
    *c = (struct choice){.loads = cs_arena_alloc(b->a, MAX_LOADS * sizeof(*c->loads)),
                         .waiting = cs_arena_alloc(b->a, MAX_WAITING * sizeof(*c->waiting))};
    return c->loads != NULL && c->waiting != NULL ? CS_OK
                                                  : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* Those that this batch has put into the queue, the first one first. False: more than there is room
 * for. */
static bool load_new(struct batch *b, struct choice *c)
{
    size_t n = 0;
    for (const struct request *q = b->requests; q != NULL; q = q->next)
        n += q->r->state == CS__EVENTS__STATE__STATE_QUEUED && q->r->waits_for[0] == '\0';
    c->n = n;
    if (n > MAX_WAITING)
        return false;
    for (const struct request *q = b->requests; q != NULL; q = q->next) {
        const Cs__Store__RequestRecord *r = q->r;
        if (r->state == CS__EVENTS__STATE__STATE_QUEUED && r->waits_for[0] == '\0')
            c->waiting[--n] =
                (struct meter_waiting){r->request_id, r->project_id, r->lane, r->pool, false};
    }
    return true;
}

enum cs_rc dispatch_new(struct batch *b, struct cs_err *err)
{
    struct choice c;
    if (b->s->handlers.dispatch.backlog || !b->dispatch_due)
        return CS_OK;
    CS_TRY(choice_new(b, &c, err));
    if (!load_new(b, &c) || (c.n > 0 && b->places != NULL)) /* places that are not written yet */
        return CS_OK;
    b->dispatch_due = false;
    if (c.n == 0)
        return CS_OK;
    CS_TRY(load_loads(b, &c, err));
    const size_t chosen =
        meter_choose(c.loads, &c.n_loads, MAX_LOADS, c.waiting, c.n, b->s->handlers.dispatch.limit);
    CS_TRY(send_chosen(b, &c, err));
    b->dispatch_due = chosen < c.n || b->s->handlers.dispatch.backlog;
    return CS_OK;
}

enum cs_rc dispatch_run(struct batch *b, struct cs_err *err)
{
    struct choice c;
    CS_TRY(choice_new(b, &c, err));
    CS_TRY(load_waiting(b, &c, err));
    const size_t chosen =
        meter_choose(c.loads, &c.n_loads, MAX_LOADS, c.waiting, c.n, b->s->handlers.dispatch.limit);
    b->s->handlers.dispatch.backlog = c.more || chosen < c.n;
    return send_chosen(b, &c, err);
}
