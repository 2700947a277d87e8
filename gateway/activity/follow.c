/* Reads cs.events from the stored offsets; see follow.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "follow.h"

#include "base/log.h"
#include "base/periodic.h"
#include "codec/envelope.h"
#include "connections/connections.h"
#include "requests/requests.h"
#include "rows.h"

#include "proto/events.pb-c.h"

#include <string.h>

enum {
    ARENA = 8 << 20,
    EVERY_MS = 60000,
    RETRY_MS = 10000,
    MAX_PARTITIONS = 64,
    RECORDS_PER_RUN = 200000 /* per partition; the offsets are stored after each run */
};

struct follower {
    struct gateway *g;
    struct cs_opener *opener;
    struct cs_arena *a; /* reset for each record */
    struct cs_db *db;   /* borrowed only while a statement runs */
    struct cs_kafka_stretch ranges[MAX_PARTITIONS];
    size_t n;
    bool behind; /* the ranges stop before the end of the topic */
};

static bool is_cancellation(const Cs__Events__RequestStateChanged *m)
{
    return m != NULL && m->state == CS__EVENTS__STATE__STATE_CANCELED;
}

static bool is_always_copied(const char *type)
{
    return strcmp(type, "cs.events.DecisionRecorded") == 0 ||
           strcmp(type, "cs.events.AccountLinkToMail") == 0;
}

void activity_follow_notify(struct gateway *g, const struct cs_event *e)
{
    const bool canceled =
        e->message->descriptor == &cs__events__request_state_changed__descriptor &&
        is_cancellation((const Cs__Events__RequestStateChanged *)e->message);
    if (canceled || is_always_copied(e->type->name))
        cs_periodic_wake(g->activity.follow_thread);
}

static void set_action(struct activity_row *row, enum cs_action action)
{
    row->action = cs_action_info(action)->name;
    row->type = cs_action_info(action)->type;
}

static void set_actor(struct activity_row *row, const Cs__Common__Principal *actor)
{
    if (actor == NULL)
        return;
    row->actor_id = actor->user_id;
    row->credential = actor->session_id[0] != '\0' ? "session" : actor->token_id;
}

/* Returns CS_RETRY while a restored database still lacks a request that the scheduler will bring
 * back. */
static enum cs_rc set_request(struct follower *f, const char *request_id, struct activity_row *row,
                              const Cs__Store__RequestRecord **out, struct cs_err *err)
{
    struct found_request found;
    struct commands_end end;
    bool applied = false;
    row->subject_id = request_id;
    const enum cs_rc rc = request_read(f->db, request_id, row->organization_id, f->a, &found, err);
    if (rc == CS_OK) {
        row->policy_id = found.r->policy_id;
        row->certificate_id = found.r->certificate_id;
        *out = found.r;
    }
    if (rc != CS_NOT_FOUND)
        return rc;
    CS_TRY(commands_end(f->g, request_id, &end, err));
    CS_TRY(commands_applied(f->db, f->a, &end, &applied, err));
    return applied ? CS_NOT_FOUND
                   : cs_err_set(err, CS_RETRY, "request %s is not restored yet", request_id);
}

static enum cs_rc describe_decision(struct follower *f, const Cs__Events__DecisionRecorded *m,
                                    struct activity_row *row, struct cs_err *err)
{
    const Cs__Store__RequestRecord *r = NULL;
    const bool denied = m->decision == CS__COMMANDS__DECISION__DECISION_DENY;
    set_action(row, !m->accepted ? CS_ACTION_DECISION_REJECTED
                    : denied     ? CS_ACTION_DENIED
                                 : CS_ACTION_APPROVED);
    row->organization_id = m->organization_id;
    row->actor_id = m->approver_id;
    row->detail = m->refusal_code;
    return set_request(f, m->request_id, row, &r, err);
}

static enum cs_rc describe_cancellation(struct follower *f,
                                        const Cs__Events__RequestStateChanged *m,
                                        struct activity_row *row, struct cs_err *err)
{
    const Cs__Store__RequestRecord *r = NULL;
    set_action(row, CS_ACTION_CANCELED);
    row->organization_id = m->organization_id;
    CS_TRY(set_request(f, m->request_id, row, &r, err));
    set_actor(row, r == NULL ? NULL : r->by);
    return CS_OK;
}

static enum cs_rc describe_link(struct follower *f, const Cs__Events__AccountLinkToMail *m,
                                struct activity_row *row, struct cs_err *err)
{
    ProtobufCMessage *p = NULL;
    CS_TRY(cs_envelope_stored(cs_field_bytes(&m->link_envelope),
                              &cs__commands__account_link_issued__descriptor, f->a, &p, err));
    const Cs__Commands__AccountLinkIssued *link = (const Cs__Commands__AccountLinkIssued *)p;
    set_action(row,
               link->invitation ? CS_ACTION_INVITATION_SENT : CS_ACTION_PASSWORD_RESET_REQUESTED);
    set_actor(row, link->by);
    row->organization_id = m->organization_id;
    row->subject_id = m->user_id;
    return CS_OK;
}

static enum cs_rc copy_event(struct follower *f, const struct cs_event *e, struct cs_err *err)
{
    const ProtobufCMessage *m = e->message;
    struct activity_row row = {.event_id = e->header->event_id, .at_ms = e->header->occurred_at_ms};
    CS_TRY(dbpool_take(f->g->db, &f->db, err));
    if (m->descriptor == &cs__events__decision_recorded__descriptor)
        CS_TRY(describe_decision(f, (const Cs__Events__DecisionRecorded *)m, &row, err));
    else if (m->descriptor == &cs__events__account_link_to_mail__descriptor)
        CS_TRY(describe_link(f, (const Cs__Events__AccountLinkToMail *)m, &row, err));
    else
        CS_TRY(describe_cancellation(f, (const Cs__Events__RequestStateChanged *)m, &row, err));
    return activity_rows_insert(f->db, &row, err);
}

/* Most records are passed over without verifying their signature. */
static enum cs_rc read_record(void *ctx, const struct cs_record *r, struct cs_err *err)
{
    struct follower *f = ctx;
    struct cs_event e;
    cs_arena_reset(f->a);
    const struct cs_payload raw = cs_envelope_peek(r->value, f->a);
    if (!is_always_copied(raw.type) &&
        !is_cancellation(cs_payload_as(&raw, &cs__events__request_state_changed__descriptor, f->a)))
        return CS_OK;
    if (cs_open(f->opener, r->value, r->topic, r->partition, f->a, &e, NULL) != CS_OK)
        return CS_OK; /* the audit reports records that fail verification */
    const enum cs_rc rc = copy_event(f, &e, err);
    dbpool_release(f->g->db, &f->db);
    return rc == CS_EXISTS || rc == CS_NOT_FOUND || rc == CS_INVALID ? CS_OK : rc;
}

static enum cs_rc plan_range(struct follower *f, int partition, struct cs_err *err)
{
    int64_t first = 0;
    int64_t end = 0;
    int64_t next = 0;
    CS_TRY(cs_kafka_producer_range(f->g->producer, "cs.events", partition, &first, &end, err));
    CS_TRY(dbpool_take(f->g->db, &f->db, err));
    CS_TRY(activity_rows_offset(f->db, partition, f->a, &next, err));
    dbpool_release(f->g->db, &f->db);
    if (next < first || next > end) /* Kafka lost records, so the offset is no longer valid */
        next = first;
    if (end - next > RECORDS_PER_RUN) {
        end = next + RECORDS_PER_RUN;
        f->behind = true;
    }
    if (next < end)
        f->ranges[f->n++] = (struct cs_kafka_stretch){
            .topic = "cs.events", .partition = partition, .next = next, .end = end};
    return CS_OK;
}

static enum cs_rc follow(struct follower *f, struct cs_err *err)
{
    struct gateway *g = f->g;
    const struct cs_kafka_options k = cs_connection_kafka(g->options, "countersign-gateway");
    const struct cs_kafka_taker reader = {.take = read_record, .ctx = f, .stop = &g->stop};
    const int partitions = atomic_load(&g->submit.partitions);
    bool available = false;
    if (partitions == 0)
        return cs_err_set(err, CS_RETRY, "the partitions of cs.events are not known yet");
    CS_TRY(dbpool_take(g->db, &f->db, err));
    CS_TRY(activity_rows_available(g, f->db, f->a, &available, err));
    dbpool_release(g->db, &f->db);
    for (int i = 0; available && i < partitions && i < MAX_PARTITIONS && !atomic_load(&g->stop);
         i++)
        CS_TRY(plan_range(f, i, err));
    if (f->n == 0)
        return CS_OK;
    CS_TRY(cs_kafka_read(&k, f->ranges, f->n, &reader, err));
    CS_TRY(dbpool_take(g->db, &f->db, err));
    for (size_t i = 0; i < f->n; i++)
        CS_TRY(activity_rows_save_offset(f->db, f->ranges[i].partition, f->ranges[i].end, err));
    return CS_OK;
}

int64_t activity_follow_tick(void *gateway)
{
    struct gateway *g = gateway;
    struct cs_err err = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_AUTO(cs_opener) opener = cs_opener_follow(g->live);
    struct follower f = {.g = g, .opener = opener, .a = a};
    if (a == NULL || opener == NULL || atomic_load(&g->stop))
        return RETRY_MS;
    const enum cs_rc rc = follow(&f, &err);
    dbpool_give(g->db, f.db);
    if (rc == CS_OK)
        return f.behind ? 0 : EVERY_MS;
    cs_log_debug("activity.later", CS_KERR(&err));
    return RETRY_MS;
}
