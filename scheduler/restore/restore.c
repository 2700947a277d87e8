/* SPDX-License-Identifier: Apache-2.0 */
/* Brings a database that is behind Kafka up to date, after a backup was restored or a crash lost
 * the last transactions.
 *
 * cs.events holds the decisions of earlier schedulers in order, and each event names its cause.
 * This file applies each cause again, with the clock set to the original time. That produces the
 * same decisions under the same IDs, and events that Kafka already has are not sent again. An
 * input that no event names as its cause either changed nothing or was never applied. Normal
 * processing handles it afterward. */
#include "restore.h"
#include "base/guard.h"
#include "base/hash_map.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/message.h"
#include "config_lag.h"
#include "handlers/approval.h"
#include "handlers/deferred_jobs.h"
#include "handlers/dispatch.h"
#include "handlers/timers.h"
#include "handlers/transition.h"
#include "published.h"
#include "restore_finish.h"
#include "store/cluster.h"
#include "txn/apply.h"
#include "txn/store.h"

#include "proto/events.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

enum { WAIT_MS = 1000, EMPTY_POLLS = 60, ARENA = 64 << 20 };
enum { SKEW_MS = 60000 };

/* An input record that may be the cause of an event. */
struct input {
    struct cs_map_link link;
    char event_id[CS_UUID_TEXT];
    char job_id[CS_UUID_TEXT]; /* set only in a signer's result */
    size_t topic;
    int64_t offset;
    struct cs_bytes value; /* owned */
};

/* Reads topics from the database's offsets to the end offsets at the start of the restore. */
struct topic_reader {
    const char *topics[SCHED_INPUTS]; /* n of them */
    struct cs_kafka_consumer *consumer;
    const struct cs_bus_consumer *port;
    int64_t next[SCHED_INPUTS];
    int64_t end[SCHED_INPUTS];
    size_t n;
};

struct restore {
    struct sched *s;
    int partition;
    struct topic_reader events;
    struct topic_reader inputs;
    struct cs_arena *scratch; /* reset for each record */
    struct cs_arena *group_arena;
    struct recorded *group; /* the events of the current cause, in order */
    struct recorded **last;
    struct cs_map by_event_id;        /* of struct input */
    int64_t applied_to[SCHED_INPUTS]; /* one past the offset of the newest replayed cause */
    size_t applied;
    bool unmarked; /* an older version did not record the database's offset in cs.events */
    bool restored; /* Kafka has events that the database did not know, or the jobs were lost */
    bool placed;   /* 'restored' is recorded in the database, for a scheduler that takes over */
    struct restore_finish settling;
};

static void input_free(void *entry)
{
    struct input *in = entry;
    union {
        const uint8_t *in;
        uint8_t *out;
    } u = {.in = in->value.ptr};
    cs_free(u.out);
    cs_free(in);
}

static void restore_done(struct restore *r)
{
    cs_map_clear(&r->by_event_id, input_free);
    cs_kafka_consumer_close(r->events.consumer);
    cs_kafka_consumer_close(r->inputs.consumer);
    cs_arena_free(r->scratch);
    cs_arena_free(r->group_arena);
    restore_finish_done(&r->settling);
}

/* Sets *out to the database's next offset for the partition, or to -1 if it has none. */
static enum cs_rc known_offset(struct sched *s, struct cs_arena *a, const char *topic,
                               int partition, int64_t *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(topic), CS_VI(partition)};
    CS_TRY(cs_db_query(s->db,
                       "SELECT next_offset FROM consumed_offsets WHERE topic=? AND partition_no=?",
                       v, 2, a, &rows, err));
    *out = rows.rows == 1 ? cs_cell_int(&rows, 0, 0) : -1;
    return CS_OK;
}

/* Without a recorded offset, reading starts shortly before the newest inbox row. The database
 * has every decision that is older. */
static enum cs_rc find_unmarked(struct restore *r, int64_t *next, struct cs_err *err)
{
    struct cs_rows rows;
    r->unmarked = CS_GUARD("scheduler-restore-unmarked");
    if (!r->unmarked)
        return CS_OK;
    CS_TRY(cs_db_query(r->s->db, "SELECT MAX(at_ms) FROM inbox", NULL, 0, r->scratch, &rows, err));
    const int64_t newest = cs_cell_int(&rows, 0, 0);
    return newest == 0 ? CS_OK
                       : cs_kafka_producer_since(r->s->producer, "cs.events", r->partition,
                                                 newest - SKEW_MS, next, err);
}

static bool is_at_end(const struct topic_reader *in)
{
    bool all = true;
    for (size_t i = 0; i < in->n; i++)
        all = all && in->next[i] >= in->end[i];
    return all;
}

static enum cs_rc begin_reading(struct restore *r, struct topic_reader *in,
                                const char *const *topics, size_t n, struct cs_err *err)
{
    struct cs_bus_position p[SCHED_INPUTS];
    in->n = n;
    for (size_t i = 0; i < n; i++) {
        int64_t low = 0;
        in->topics[i] = topics[i];
        CS_TRY(known_offset(r->s, r->scratch, topics[i], r->partition, &in->next[i], err));
        if (in == &r->events && in->next[i] < 0)
            CS_TRY(find_unmarked(r, &in->next[i], err));
        CS_TRY(
            r->s->in->watermarks(r->s->in->self, topics[i], r->partition, &low, &in->end[i], err));
        if (in->next[i] < low)
            in->next[i] = low;
        p[i] = (struct cs_bus_position){.topic = topics[i],
                                        .partition = r->partition,
                                        .start = CS_BUS_OFFSET,
                                        .offset = in->next[i]};
    }
    if (is_at_end(in))
        return CS_OK; /* an unneeded consumer would slow down every start */
    /* Every error is retried, because the TLS certificates may be in the middle of a
     * replacement. */
    if (cs_kafka_consumer_assign(&r->s->kafka, p, n, &in->consumer, err) != CS_OK) {
        err->rc = CS_RETRY;
        return CS_RETRY;
    }
    in->port = cs_kafka_consumer_port(in->consumer);
    return CS_OK;
}

typedef enum cs_rc record_handler(struct restore *r, size_t topic, const struct cs_record *record,
                                  struct cs_err *err);

/* Polls until records arrive, and passes each new one to 'handle'. */
static enum cs_rc read_some(struct restore *r, struct topic_reader *in, record_handler *handle,
                            struct cs_err *err)
{
    struct cs_record records[64] = {0};
    size_t n = 0;
    for (unsigned i = 0; n == 0; i++) {
        if (i == EMPTY_POLLS || atomic_load(&r->s->stop))
            return cs_err_set(err, CS_RETRY, "could not read cs.events to its end");
        CS_TRY(in->port->poll(in->port->self, records, 64, WAIT_MS, &n, err));
    }
    for (size_t k = 0; k < n; k++) {
        size_t t = 0;
        while (t < in->n && strcmp(in->topics[t], records[k].topic) != 0)
            t++;
        if (t == in->n || records[k].offset < in->next[t])
            continue;
        if (records[k].offset < in->end[t])
            CS_TRY(handle(r, t, &records[k], err));
        in->next[t] = records[k].offset + 1;
    }
    return CS_OK;
}

/* Returns false for types that never cause an event about a request, so they need not be kept.
 * Key generation has no events on cs.events; normal processing applies its records again. */
static bool may_cause(const char *type)
{
    return strcmp(type, "cs.results.SigningStarted") != 0 &&
           strcmp(type, "cs.results.SignatureMade") != 0 &&
           strncmp(type, "cs.results.Key", 14) != 0 &&
           strcmp(type, "cs.commands.KeyRequested") != 0 &&
           strcmp(type, "cs.commands.ActivityRecorded") != 0 &&
           (strncmp(type, "cs.notices.", 11) != 0 ||
            strcmp(type, "cs.notices.InvitationCreated") == 0);
}

/* Returns the ID of the job that a record on cs.results answers, or "". */
static const char *answered_job(const struct cs_event *e)
{
    const char *type = e->type->name;
    if (strcmp(type, "cs.results.InspectionCompleted") == 0)
        return ((const Cs__Results__InspectionCompleted *)e->message)->job_id;
    if (strcmp(type, "cs.results.InspectionFailed") == 0)
        return ((const Cs__Results__InspectionFailed *)e->message)->job_id;
    if (strcmp(type, "cs.results.SigningCompleted") == 0)
        return ((const Cs__Results__SigningCompleted *)e->message)->job_id;
    if (strcmp(type, "cs.results.SigningFailed") == 0)
        return ((const Cs__Results__SigningFailed *)e->message)->job_id;
    if (strcmp(type, "cs.results.JobDeferred") == 0)
        return ((const Cs__Results__JobDeferred *)e->message)->job_id;
    return "";
}

static enum cs_rc index_input(struct restore *r, size_t topic, const struct cs_record *record,
                              struct cs_err *err)
{
    struct cs_event e;
    cs_arena_reset(r->scratch);
    if (cs_open(r->s->opener, record->value, sched_inputs[topic], r->partition, r->scratch, &e,
                NULL) != CS_OK ||
        !may_cause(e.type->name) || !cs_uuid_valid(e.header->event_id))
        return CS_OK; /* normal processing reports invalid records */
    struct input *in = cs_calloc(1, sizeof(*in));
    const void *copy = cs_memdup(record->value.ptr, record->value.len);
    if (in == NULL || copy == NULL) {
        cs_free(in);
        return cs_err_set(err, CS_NOMEM, "out of memory while reading events from Kafka");
    }
    memcpy(in->event_id, e.header->event_id, sizeof(in->event_id));
    if (cs_uuid_valid(answered_job(&e)))
        memcpy(in->job_id, answered_job(&e), sizeof(in->job_id));
    in->topic = topic;
    in->offset = record->offset;
    in->value = cs_bytes(copy, record->value.len);
    cs_map_add(&r->by_event_id, &in->link, cs_map_hash_text(in->event_id));
    return CS_OK;
}

/* Finds an input among the records after the database's offsets, or sets *out to NULL. The input
 * is removed from the table, so each cause is applied once. The caller frees it. */
static enum cs_rc find_input(struct restore *r, const char *event_id, struct input **out,
                             struct cs_err *err)
{
    *out = NULL;
    for (;;) {
        for (struct input *in = cs_map_find(&r->by_event_id, cs_map_hash_text(event_id));
             in != NULL; in = cs_map_find_next(&in->link)) {
            if (strcmp(in->event_id, event_id) == 0) {
                cs_map_remove(&r->by_event_id, &in->link);
                *out = in;
                return CS_OK;
            }
        }
        if (is_at_end(&r->inputs))
            return CS_OK;
        CS_TRY(read_some(r, &r->inputs, index_input, err));
    }
}

static bool is_derived(const char *cause, const char *request_id, const char *what, uint64_t n)
{
    char id[CS_UUID_TEXT];
    cs_event_id_derive(request_id, what, n, id);
    return strcmp(id, cause) == 0;
}

/* Replays a step that could not be completed: the request fails with the published reason. */
static enum cs_rc apply_fault(struct batch *b, struct request *q, const char *cause,
                              struct cs_err *err)
{
    const Cs__Events__RequestStateChanged *m = restore_published(b, q->r->request_id);
    if (m == NULL || m->failure == NULL)
        return CS_OK;
    b->cause = cause;
    return batch_fail(b, q, m->failure, err);
}

/* Replays a cause that has no input record: a timer, a dispatch, a new inspection or a failed
 * step. Sets *done if 'cause' is the ID of the request's next step of one of these kinds. */
static enum cs_rc apply_derived(struct batch *b, const char *cause, const char *request_id,
                                bool *done, struct cs_err *err)
{
    struct request *q = NULL;
    *done = false;
    CS_TRY(batch_request(b, request_id, &q, err));
    if (q == NULL || machine_final(q->r->state))
        return CS_OK;
    if (q->r->state == CS__EVENTS__STATE__STATE_QUEUED &&
        is_derived(cause, request_id, "dispatch", dispatch_number(q->r))) {
        *done = true;
        return dispatch_one(b, q, err);
    }
    if (q->r->state == CS__EVENTS__STATE__STATE_INSPECTING &&
        is_derived(cause, request_id, "again", q->r->version)) {
        *done = true;
        return approval_again(b, q, err);
    }
    if (is_derived(cause, request_id, "fault", q->r->version)) {
        *done = true;
        return apply_fault(b, q, cause, err);
    }
    if (is_derived(cause, request_id, "timer", q->r->version)) {
        *done = true;
        return timers_apply(b, q, err);
    }
    return CS_OK;
}

static enum cs_rc was_applied(struct batch *b, const char *event_id, bool *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(event_id)};
    CS_TRY(cs_db_query(b->s->db, "SELECT 1 FROM inbox WHERE event_id=?", v, 1, b->a, &rows, err));
    *out = rows.rows > 0;
    return CS_OK;
}

/* The replay can reach another state than the original run, for example under configuration that
 * the backup lacks. The published state then takes precedence. */
static enum cs_rc adopt_published_state(struct batch *b, const Cs__Events__RequestStateChanged *m,
                                        struct cs_err *err)
{
    struct request *q = NULL;
    CS_TRY(batch_request(b, m->request_id, &q, err));
    if (q == NULL || (q->r->state == m->state && q->r->version == m->version) ||
        (machine_final(q->r->state) && !q->finished)) /* it was already final before this batch */
        return CS_OK;
    cs_log_warn("restore.adopted", CS_KS("request", m->request_id),
                CS_KS("computed", machine_name(q->r->state)),
                CS_KS("published", machine_name(m->state)));
    q->r->state = m->state;
    q->r->version = m->version;
    q->r->failure = m->failure;
    q->r->by = m->by;
    q->r->signed_artifact = m->signed_artifact;
    q->r->signature = m->signature;
    q->r->manifest_sha256 = m->manifest_sha256;
    q->r->deadline_ms = m->deadline_ms;
    q->dirty = true;
    q->finished = machine_final(m->state);
    q->r->finished_at_ms = 0;
    if (q->finished) {
        CS_TRY(deferred_jobs_remove(b, q, err));
        q->r->finished_at_ms = b->now_ms;
        memcpy(q->final_event_id, m->header->event_id, sizeof(q->final_event_id));
    }
    return CS_OK;
}

/* Handles a cause that cannot be found. Usually it precedes the database's offsets and needs no
 * work. It can also be a step that only an earlier restore or another version performs. The
 * published version of the request is then ahead of the database, and *out is set so that the
 * published state is adopted. */
static enum cs_rc check_published_ahead(const struct restore *r, struct batch *b, bool *out,
                                        struct cs_err *err)
{
    for (const struct recorded *e = r->group; e != NULL; e = e->next) {
        struct request *q = NULL;
        const Cs__Common__Header *h = e->event.header;
        if (strcmp(e->event.type->name, "cs.events.RequestStateChanged") != 0)
            continue;
        CS_TRY(batch_request(b, h->aggregate_id, &q, err));
        *out = *out || (q != NULL && h->aggregate_sequence > q->r->version &&
                        CS_GUARD("scheduler-restore-beyond"));
    }
    return CS_OK;
}

static enum cs_rc apply_cause(struct restore *r, struct batch *b, bool *done, struct cs_err *err)
{
    const Cs__Common__Header *h = r->group->event.header;
    struct input *in = NULL;
    bool applied = false;
    CS_TRY(store_check_owner(b, r->partition, err));
    CS_TRY(was_applied(b, h->cause_event_id, &applied, err));
    if (applied)
        return CS_OK;
    CS_TRY(apply_derived(b, h->cause_event_id, h->aggregate_id, done, err));
    if (*done)
        return CS_OK;
    CS_TRY(find_input(r, h->cause_event_id, &in, err));
    if (in == NULL)
        return check_published_ahead(r, b, done, err);
    if (in->offset >= r->applied_to[in->topic])
        r->applied_to[in->topic] = in->offset + 1;
    const void *copy = cs_arena_memdup(b->a, in->value.ptr, in->value.len);
    const struct cs_record record = {.topic = sched_inputs[in->topic],
                                     .partition = r->partition,
                                     .offset = in->offset,
                                     .value = cs_bytes(copy, in->value.len)};
    input_free(in);
    if (copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *done = true;
    return apply_event(b, &record, err);
}

static enum cs_rc finish_group(struct restore *r, struct batch *b, bool done, struct cs_err *err)
{
    if (!done)
        return CS_OK;
    CS_TRY(dispatch_begun(b, err));
    for (const struct recorded *e = r->group; e != NULL; e = e->next) {
        const Cs__Events__RequestStateChanged *m =
            (const Cs__Events__RequestStateChanged *)e->event.message;
        if (strcmp(e->event.type->name, "cs.events.RequestStateChanged") == 0 &&
            restore_published(b, m->request_id) == m)
            CS_TRY(adopt_published_state(b, m, err));
    }
    CS_TRY(store_save_requests(b, err));
    CS_TRY(store_keys_used(b, err));
    return store_save_outbox(b, err);
}

/* Records in the database that a restore is in progress. It can take hours, and a scheduler that
 * takes over must run the final steps even if it replays nothing itself. */
static void mark_restored(struct restore *r)
{
    if (r->restored)
        return;
    r->restored = true;
    r->placed = cs_cluster_lose_jobs(r->s->db, r->partition, NULL) == CS_OK;
}

/* Replays the current group's cause in one transaction. 'last' means that no event follows the
 * group, so some of its events may never have been sent. */
static enum cs_rc end_group(struct restore *r, bool last, struct cs_err *err)
{
    struct batch b;
    bool done = false;
    if (r->group == NULL)
        return CS_OK;
    batch_begin(&b, r->s);
    b.now_ms = r->group->event.header->occurred_at_ms;
    b.restoring = true;
    b.recorded = r->group;
    b.all_sent = !last;
    CS_TRY(cs_db_begin(r->s->db, err));
    enum cs_rc rc = apply_cause(r, &b, &done, err);
    if (rc == CS_OK)
        rc = finish_group(r, &b, done, err);
    if (rc == CS_OK && done)
        mark_restored(r);
    if (rc == CS_OK && r->placed && !last)
        rc = store_offset(&b, "cs.events", r->partition, r->events.next[0], err);
    rc = apply_commit(&b, rc, err);
    r->applied += done && rc == CS_OK;
    if (rc == CS_INVALID || rc == CS_DENIED || rc == CS_NOT_FOUND || rc == CS_LIMIT) {
        cs_log_warn("restore.left_out", CS_KS("cause", r->group->event.header->cause_event_id),
                    CS_KERR(err)); /* normal processing will quarantine it */
        rc = CS_OK;
    }
    r->group = NULL;
    r->last = &r->group;
    cs_arena_reset(r->group_arena);
    return rc;
}

static enum cs_rc handle_event(struct restore *r, size_t topic, const struct cs_record *record,
                               struct cs_err *err)
{
    struct cs_event e;
    char event_id[CS_UUID_TEXT]; /* end_group reads other records in the scratch arena */
    (void)topic;
    cs_arena_reset(r->scratch);
    if (cs_open(r->s->opener, record->value, "cs.events", r->partition, r->scratch, &e, NULL) !=
        CS_OK)
        return CS_OK; /* not a valid event of a scheduler */
    cs_str_cut(event_id, sizeof(event_id), e.header->event_id);
    if (r->group != NULL &&
        strcmp(r->group->event.header->cause_event_id, e.header->cause_event_id) != 0)
        CS_TRY(end_group(r, false, err));
    if (restore_finish_mark_sent(&r->settling, event_id))
        return CS_OK; /* it is in the outbox, so the database has applied its cause */
    struct recorded *entry = cs_arena_alloc(r->group_arena, sizeof(*entry));
    const void *copy = cs_arena_memdup(r->group_arena, record->value.ptr, record->value.len);
    if (entry == NULL || copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_open(r->s->opener, cs_bytes(copy, record->value.len), "cs.events", r->partition,
                   r->group_arena, &entry->event, err));
    *r->last = entry;
    r->last = &entry->next;
    return CS_OK;
}

/* Advances applied_to past the causes that an earlier attempt of this restore replayed. */
static enum cs_rc find_applied(struct restore *r, struct batch *b, struct cs_err *err)
{
    for (const struct input *in = cs_map_first(&r->by_event_id); in != NULL;
         in = cs_map_next(&r->by_event_id, &in->link)) {
        bool applied = false;
        if (in->offset < r->applied_to[in->topic])
            continue;
        cs_arena_reset(b->a); /* there may be millions */
        CS_TRY(was_applied(b, in->event_id, &applied, err));
        if (applied)
            r->applied_to[in->topic] = in->offset + 1;
    }
    return CS_OK;
}

/* Adds to the inbox all inputs that precede a replayed cause. The original scheduler had applied
 * them too. Those that no event names changed nothing then, and must change nothing now. They
 * are also no longer treated as pending results of jobs. */
static enum cs_rc mark_inputs_applied(struct restore *r, struct cs_err *err)
{
    struct batch b;
    batch_begin(&b, r->s);
    CS_TRY(find_applied(r, &b, err));
    CS_TRY(cs_db_begin(r->s->db, err));
    enum cs_rc rc = store_check_owner(&b, r->partition, err);
    for (struct input *in = cs_map_first(&r->by_event_id); in != NULL && rc == CS_OK;
         in = cs_map_next(&r->by_event_id, &in->link)) {
        bool again = false;
        if (in->offset >= r->applied_to[in->topic])
            continue;
        in->job_id[0] = '\0';
        rc = store_seen(&b, in->event_id, r->partition, &again, err);
    }
    return apply_commit(&b, rc, err);
}

/* Collects the jobs whose results normal processing has yet to apply. */
static enum cs_rc collect_answers(struct restore *r, struct cs_err *err)
{
    for (const struct input *in = cs_map_first(&r->by_event_id); in != NULL;
         in = cs_map_next(&r->by_event_id, &in->link)) {
        if (in->job_id[0] != '\0')
            CS_TRY(restore_finish_mark_answered(&r->settling, in->job_id, err));
    }
    return CS_OK;
}

static enum cs_rc save_end(struct restore *r, struct cs_err *err)
{
    struct batch b;
    batch_begin(&b, r->s);
    CS_TRY(cs_db_begin(r->s->db, err));
    enum cs_rc rc = store_check_owner(&b, r->partition, err);
    if (rc == CS_OK)
        rc = store_offset(&b, "cs.events", r->partition, r->events.end[0], err);
    if (rc == CS_OK)
        rc = cs_cluster_jobs_repeated(r->s->db, r->partition, err);
    return apply_commit(&b, rc, err);
}

static enum cs_rc catch_up(struct restore *r, struct cs_err *err)
{
    static const char *const events[] = {"cs.events"};
    CS_TRY(begin_reading(r, &r->events, events, 1, err));
    /* countersign-recover restores the decisions, but not the jobs. */
    CS_TRY(cs_cluster_jobs_lost(r->s->db, r->partition, &r->restored, err));
    r->placed = r->restored;
    if (is_at_end(&r->events) && !r->restored)
        return r->unmarked ? save_end(r, err) : CS_OK;
    CS_TRY(config_lag_check(r->s, err));
    CS_TRY(restore_finish_begin(&r->settling, r->s, r->partition, err));
    CS_TRY(begin_reading(r, &r->inputs, sched_inputs, SCHED_INPUTS, err));
    while (!is_at_end(&r->events))
        CS_TRY(read_some(r, &r->events, handle_event, err));
    CS_TRY(end_group(r, true, err));
    if (r->restored) {
        while (!is_at_end(&r->inputs))
            CS_TRY(read_some(r, &r->inputs, index_input, err));
        CS_TRY(mark_inputs_applied(r, err));
        CS_TRY(collect_answers(r, err));
    }
    if (r->applied > 0)
        cs_log_warn(
            "restore.caught_up", CS_KI("partition", r->partition),
            CS_KI("applied", (int64_t)r->applied),
            CS_KS("msg", "the database was behind Kafka, probably after a restore from backup"));
    CS_TRY(restore_finish_run(&r->settling, r->restored, err));
    return save_end(r, err);
}

enum cs_rc restore_run(struct sched *s, int partition, struct cs_err *err)
{
    struct restore *r = NULL;
    if (!CS_GUARD("scheduler-restore") || s->kafka.bootstrap == NULL)
        return CS_OK;
    if (s->live != NULL) /* the previous attempt may have failed with "trust.superseded" */
        sched_renew_trust(s);
    r = cs_calloc(1, sizeof(*r));
    if (r == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    r->s = s;
    r->partition = partition;
    r->last = &r->group;
    r->scratch = cs_arena_new(ARENA);
    r->group_arena = cs_arena_new(ARENA);
    const enum cs_rc rc = r->scratch == NULL || r->group_arena == NULL
                              ? cs_err_set(err, CS_NOMEM, "out of memory")
                              : catch_up(r, err);
    restore_done(r);
    cs_free(r);
    return rc;
}
