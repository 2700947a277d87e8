/* Sends the pending rows of the table 'activity' to cs.commands; see publish.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "publish.h"

#include "base/clock.h"
#include "base/log.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "record.h"
#include "requests/requests.h"

#include "proto/activity.pb-c.h"

#include <string.h>

enum {
    ARENA = 8 << 20,
    EVERY_MS = 5000,
    UNMIGRATED_MS = 60000,
    CLAIM_MS = 30000,
    READER_VERSION = 7 /* the first schema that has ActivityRecorded */
};

const char *activity_event_key(enum cs_activity_type type, const char *subject_id,
                               const char *actor_id)
{
    const char *key = type == CS_ACTIVITY_DOWNLOADS ? actor_id : subject_id;
    return key[0] == '\0' ? "activity" : key;
}

/* An older scheduler would stop at the event, and with it all signing. So entries wait in the table
 * until every partition's owner states its schema version, which older schedulers do not. */
static enum cs_rc has_old_scheduler(struct cs_db *db, struct cs_arena *a, bool *out,
                                    struct cs_err *err)
{
    const struct cs_query q = {
        .sql = "SELECT 1 FROM partition_owners WHERE owner NOT LIKE '% schema=%' LIMIT 1"};
    return cs_query_exists(db, q, a, out, err);
}

/* Returns NULL unless a gateway of this installation signed the event for this row. */
static Cs__Commands__ActivityRecorded *
open_pending(struct gateway *g, const struct activity_row *row, struct cs_arena *a)
{
    CS_AUTO(cs_trust) trust = cs_reloader_trust(g->live);
    struct cs_raw_envelope raw;
    struct cs_trust_key key;
    ProtobufCMessage *p = NULL;
    if (cs_envelope_parse(row->pending, 0, a, &raw, NULL) != CS_OK ||
        strcmp(raw.type, ACTIVITY_PENDING_TYPE) != 0 ||
        cs_message_unpack(&cs__commands__activity_recorded__descriptor, raw.payload, a, &p, NULL) !=
            CS_OK)
        return NULL;
    Cs__Commands__ActivityRecorded *m = (Cs__Commands__ActivityRecorded *)p;
    const bool valid =
        m->header != NULL && strcmp(m->header->event_id, row->event_id) == 0 &&
        strcmp(m->header->environment, cs_reloader_environment(g->live)) == 0 &&
        cs_trust_service_key(trust, raw.key_id, m->first_at_ms, &key, NULL) == CS_OK &&
        key.role == CS_ROLE_GATEWAY && cs_envelope_check(&raw, key.public_key);
    return valid ? m : NULL;
}

/* Starts to publish one row. *out stays NULL if there is nothing to wait for. */
static enum cs_rc begin_row(struct gateway *g, struct cs_db *db, const struct activity_row *row,
                            struct cs_arena *a, struct cs_publishing **out, struct cs_err *err)
{
    bool claimed = false;
    CS_TRY(activity_rows_claim(db, row, cs_now_ms() + CLAIM_MS, &claimed, err));
    if (!claimed)
        return CS_OK;
    Cs__Commands__ActivityRecorded *m = open_pending(g, row, a);
    if (m == NULL) {
        cs_log_error("activity.unsigned", CS_KS("entry", row->event_id),
                     CS_KS("msg", "no trusted gateway signed this row, so it is not logged"));
        return activity_rows_published(db, row, err);
    }
    const struct cs_action_info *action = cs_action_find(m->action);
    m->header->min_reader_version = READER_VERSION;
    m->count = (uint64_t)row->occurrences;
    m->last_at_ms = row->last_at_ms;
    const char *key = activity_event_key(action == NULL ? row->type : action->type, m->subject_id,
                                         m->actor == NULL ? "" : m->actor->user_id);
    return request_command_begin(g, key, &m->base, out, err);
}

/* The database connection is released while Kafka acknowledges the events. */
static enum cs_rc publish_rows(struct gateway *g, struct cs_db **db,
                               const struct activity_rows *due, struct cs_arena *a,
                               struct cs_err *err)
{
    struct cs_publishing *sent[ACTIVITY_DUE_ROWS] = {NULL};
    bool acknowledged[ACTIVITY_DUE_ROWS] = {false};
    enum cs_rc rc = CS_OK;
    for (size_t i = 0; i < due->n && rc == CS_OK; i++)
        rc = begin_row(g, *db, &due->of[i], a, &sent[i], err);
    dbpool_release(g->db, db);
    for (size_t i = 0; i < due->n; i++) {
        if (sent[i] == NULL)
            continue;
        const enum cs_rc ended =
            rc == CS_OK ? request_command_end(sent[i], err) : cs_publish_end(sent[i], 0, NULL);
        acknowledged[i] = ended == CS_OK;
        rc = rc == CS_OK ? ended : rc;
    }
    CS_TRY(dbpool_take(g->db, db, err));
    for (size_t i = 0; i < due->n; i++) {
        if (acknowledged[i])
            CS_TRY(activity_rows_published(*db, &due->of[i], err));
    }
    return rc;
}

static enum cs_rc publish_due(struct gateway *g, struct cs_db **db, struct cs_arena *a,
                              int64_t *pause_ms, struct cs_err *err)
{
    struct activity_rows due;
    bool available = false;
    bool must_wait = false;
    CS_TRY(dbpool_take(g->db, db, err));
    CS_TRY(activity_rows_available(g, *db, a, &available, err));
    *pause_ms = available ? EVERY_MS : UNMIGRATED_MS;
    if (!available)
        return CS_OK;
    CS_TRY(activity_rows_due(*db, cs_now_ms(), a, &due, err));
    if (due.n == 0)
        return CS_OK;
    CS_TRY(has_old_scheduler(*db, a, &must_wait, err));
    if (must_wait)
        return CS_OK;
    CS_TRY(wiring_same_kafka(g, *db, err));
    CS_TRY(publish_rows(g, db, &due, a, err));
    *pause_ms = due.n == ACTIVITY_DUE_ROWS ? 0 : EVERY_MS;
    return CS_OK;
}

int64_t activity_publish_tick(void *gateway)
{
    struct gateway *g = gateway;
    struct cs_err err = {0};
    struct cs_db *db = NULL;
    int64_t pause_ms = EVERY_MS;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    if (a == NULL || atomic_load(&g->stop))
        return EVERY_MS;
    const enum cs_rc rc = publish_due(g, &db, a, &pause_ms, &err);
    dbpool_give(g->db, db);
    if (rc == CS_OK)
        return pause_ms;
    atomic_store(&g->activity.migrated, false); /* the database may have been replaced */
    cs_log_debug("activity.later", CS_KERR(&err));
    return EVERY_MS;
}
