/* The scheduler's SQL: everything of one batch in one transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#include "store.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "evidence/evidence.h"
#include "quarantine_entry.h"
#include "restore/published.h"
#include "store/revisions.h"

#include <string.h>

enum { MAX_QUARANTINED = 40 * 1024 };

/* A zombie that was declared dead while it stalled finds another epoch and changes nothing. */
enum cs_rc store_check_owner(struct batch *b, int partition, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(partition)};
    const struct owned *o = &b->s->owned[partition];
    CS_TRY(cs_db_query(b->s->db,
                       "SELECT epoch FROM partition_owners WHERE partition_no=? LOCK IN SHARE MODE",
                       v, 1, b->a, &rows, err));
    if (CS_GUARD("scheduler-epoch") &&
        (rows.rows != 1 || (uint64_t)cs_cell_int(&rows, 0, 0) != o->epoch))
        return cs_err_code(err, CS_FATAL, "scheduler.epoch",
                           "another scheduler now owns partition %d", partition);
    return CS_OK;
}

enum cs_rc store_seen(struct batch *b, const char *event_id, int partition, bool *again,
                      struct cs_err *err)
{
    /* Kept from now on: what is applied again may have happened long ago. */
    const struct cs_value v[] = {CS_VT(event_id), CS_VI(partition),
                                 CS_VI(b->restoring ? cs_now_ms() : b->now_ms)};
    uint64_t affected = 0;
    CS_TRY(cs_db_exec(b->s->db,
                      "INSERT IGNORE INTO inbox(event_id, partition_no, at_ms) VALUES(?,?,?)", v, 3,
                      &affected, err));
    *again = CS_GUARD("scheduler-inbox") && affected == 0;
    return CS_OK;
}

enum cs_rc store_seen_all(struct batch *b, const struct store_event *events, size_t n, bool *again,
                          struct cs_err *err)
{
    struct cs_value *v = cs_arena_alloc(b->a, (n + 1) * 3 * sizeof(*v));
    const struct cs_table rows = {v, n, 3};
    uint64_t affected = 0;
    if (v == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n; i++) {
        v[3 * i] = CS_VT(events[i].id);
        v[3 * i + 1] = CS_VI(events[i].partition);
        v[3 * i + 2] = CS_VI(b->now_ms);
    }
    CS_TRY(cs_db_exec_rows(b->s->db,
                           "INSERT IGNORE INTO inbox(event_id, partition_no, at_ms) VALUES(?,?,?)",
                           &rows, &affected, err));
    *again = CS_GUARD("scheduler-inbox") && affected < n;
    return CS_OK;
}

/* It never goes back: timers wait until everything before them is applied, and whoever was stopped
 * between reading where to begin and claiming the partition applies again what is applied. */
enum cs_rc store_offset(struct batch *b, const char *topic, int partition, int64_t next,
                        struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(topic), CS_VI(partition), CS_VI(next)};
    return cs_db_exec(b->s->db,
                      "INSERT INTO consumed_offsets(topic, partition_no, next_offset) "
                      "VALUES(?,?,?) ON DUPLICATE KEY UPDATE "
                      "next_offset=GREATEST(next_offset, VALUES(next_offset))",
                      v, 3, NULL, err);
}

/* Not worth a change of the record: most are COMPLETED a moment later. */
enum cs_rc store_keys_used(struct batch *b, struct cs_err *err)
{
    enum { COLUMNS = 3 };
    size_t n = 0;
    size_t i = 0;
    for (const struct used *u = b->used; u != NULL; u = u->next)
        n++;
    struct cs_value *v = cs_arena_alloc(b->a, (n * COLUMNS + 1) * sizeof(*v));
    if (v == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (const struct used *u = b->used; u != NULL; u = u->next) {
        v[i++] = CS_VI(b->now_ms);
        v[i++] = CS_VT(u->request_id);
        v[i++] = CS_VI(CS__EVENTS__STATE__STATE_SIGNING);
    }
    b->used = NULL;
    const struct cs_table rows = {v, n, COLUMNS};
    return cs_db_exec_rows(b->s->db,
                           "UPDATE requests SET key_used_at_ms=? WHERE request_id=? AND state=? "
                           "AND key_used_at_ms IS NULL",
                           &rows, NULL, err);
}

/* Values of rows that are written together. */
struct values {
    struct cs_value *v;
    struct cs_table t; /* as far as they are filled */
};

static enum cs_rc values_for(struct batch *b, size_t rows, size_t columns, struct values *out,
                             struct cs_err *err)
{
    out->v = cs_arena_alloc(b->a, (rows * columns + 1) * sizeof(*out->v));
    out->t = (struct cs_table){.values = out->v, .columns = columns};
    return out->v != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static void add_row(struct values *to, const struct cs_value *row)
{
    memcpy(to->v + to->t.columns * to->t.rows++, row, to->t.columns * sizeof(*row));
}

static struct cs_value text_or_null(bool present, int64_t v)
{
    return present ? CS_VI(v) : CS_VNULL;
}

/* Its place in the queue; who waits for something else than a signer has none (deferred_jobs.c). */
static struct cs_value queued_at(const Cs__Store__RequestRecord *r)
{
    const bool aside = r->state == CS__EVENTS__STATE__STATE_QUEUED && r->waits_for[0] != '\0';
    return text_or_null(r->queued_at_ms != 0 && !aside, r->queued_at_ms);
}

/* The next time something happens by itself: the reminder at half time, then the deadline. */
static int64_t timer_of(const Cs__Store__RequestRecord *r)
{
    if (r->state != CS__EVENTS__STATE__STATE_AWAITING_APPROVAL || r->reminded ||
        r->deadline_ms < r->reminder_at_ms)
        return r->deadline_ms;
    return r->reminder_at_ms;
}

enum { INSERTED = 17, UPDATED = 11, ENDED = 4 };

static void insert_request(struct values *to, const struct request *q, struct cs_bytes record)
{
    const Cs__Store__RequestRecord *r = q->r;
    const Cs__Common__Artifact *artifact = q->submitted->artifact;
    const bool final = machine_final(r->state);
    const struct cs_value v[INSERTED] = {
        CS_VT(r->request_id),
        CS_VI(q->partition),
        CS_VT(r->organization_id),
        CS_VT(r->project_id),
        CS_VT(r->policy_id),
        CS_VT(q->submitted->submitter == NULL ? "" : q->submitted->submitter->user_id),
        artifact == NULL ? CS_VNULL : CS_VB(cs_field_bytes(&artifact->sha256)),
        CS_VI(r->state),
        CS_VI(r->version),
        CS_VT(r->lane),
        CS_VT(r->pool),
        CS_VI(r->submitted_at_ms),
        queued_at(r),
        CS_VI(r->policy_revision),
        text_or_null(!final, timer_of(r)),
        text_or_null(final, r->finished_at_ms),
        CS_VB(record)};
    add_row(to, v);
}

static void update_request(struct values *to, const struct request *q, struct cs_bytes record)
{
    const Cs__Store__RequestRecord *r = q->r;
    const bool final = machine_final(r->state);
    const struct cs_value v[UPDATED] = {CS_VI(r->state),
                                        CS_VI(r->version),
                                        CS_VT(r->lane),
                                        CS_VT(r->pool),
                                        queued_at(r),
                                        CS_VI(r->policy_revision),
                                        text_or_null(!final, timer_of(r)),
                                        text_or_null(final, r->finished_at_ms),
                                        CS_VB(record),
                                        CS_VT(r->request_id),
                                        CS_VI(q->loaded_version)};
    add_row(to, v);
}

static void insert_final(struct batch *b, struct values *to, const struct request *q)
{
    const struct cs_value v[ENDED] = {CS_VT(q->r->request_id), CS_VI(q->r->state),
                                      CS_VT(q->final_event_id), CS_VI(b->now_ms)};
    add_row(to, v);
}

/* What changed, by what becomes of it. */
struct changes {
    struct values inserts;
    struct values updates;
    struct values ends;
};

#define INSERT_REQUEST(columns, values)                                                            \
    "INSERT INTO requests(request_id, partition_no, organization_id, project_id, policy_id, "      \
    "submitter_id, artifact_sha256, state, version, lane, pool, submitted_at_ms, queued_at_ms, "   \
    "policy_revision, timer_at_ms, finished_at_ms, record" columns ") "                            \
    "VALUES(?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?" values ")"

/* A hash has no name whose words a gateway would have to come back for. */
static enum cs_rc write_new(struct sched *s, const struct cs_table *rows, struct cs_err *err)
{
    const bool known_missing = cs_schema_known_missing(&s->txn.search_flag);
    if (!known_missing) {
        const enum cs_rc rc = cs_db_exec_rows(
            s->db, INSERT_REQUEST(", worded", ",artifact_sha256 IS NULL"), rows, NULL, err);
        if (rc != CS_INVALID)
            return rc;
    }
    CS_TRY(cs_db_exec_rows(s->db, INSERT_REQUEST("", ""), rows, NULL, err));
    if (!known_missing)
        cs_schema_set_missing(&s->txn.search_flag);
    return CS_OK;
}

void store_check_migration(struct batch *b)
{
    if (cs_schema_known_missing(&b->s->txn.search_flag))
        cs_schema_refresh(&b->s->txn.search_flag, b->s->db, CS_FEATURE_SEARCH_FLAG, b->a);
}

static enum cs_rc write_changes(struct batch *b, const struct changes *c, struct cs_err *err)
{
    struct cs_db *db = b->s->db;
    uint64_t affected = 0;
    const char *sql =
        CS_GUARD("scheduler-version-cas")
            ? "UPDATE requests SET state=?, version=?, lane=?, pool=?, queued_at_ms=?, "
              "policy_revision=?, timer_at_ms=?, finished_at_ms=?, record=? "
              "WHERE request_id=? AND version=?"
            : "UPDATE requests SET state=?, version=?, lane=?, pool=?, queued_at_ms=?, "
              "policy_revision=?, timer_at_ms=?, finished_at_ms=?, record=? "
              "WHERE request_id=? AND ? IS NOT NULL";
    CS_TRY(write_new(b->s, &c->inserts.t, err));
    CS_TRY(cs_db_exec_rows(db, sql, &c->updates.t, &affected, err));
    if (affected != c->updates.t.rows)
        return cs_err_set(err, CS_CONFLICT,
                          "%zu of %zu requests were changed concurrently by another process",
                          c->updates.t.rows - (size_t)affected, c->updates.t.rows);
    const enum cs_rc rc = cs_db_exec_rows(
        db, "INSERT INTO final_states(request_id, state, event_id, at_ms) VALUES(?,?,?,?)",
        &c->ends.t, NULL, err);
    if (rc != CS_EXISTS)
        return rc;
    return cs_err_code(err, CS_FATAL, "scheduler.two_final_states",
                       "a request already has a final state");
}

/* What only a job needs: it is in the evidence bundle, and in the log. A third of the record of a
 * file that somebody approved, which then fits into half a page of the table. */
static void drop_evidence(Cs__Store__RequestRecord *r)
{
    if (r->is_hash) /* its bundle is no blob, and it has little else */
        return;
    if (r->evidence_sha256.len > 0) /* without a bundle, the timeline needs the inspection */
        r->inspection_envelope = (ProtobufCBinaryData){0};
    r->authorization_envelope = (ProtobufCBinaryData){0};
    for (size_t i = 0; i < r->n_votes; i++)
        r->votes[i]->envelope = (ProtobufCBinaryData){0};
}

static enum cs_rc note_change(struct batch *b, struct changes *c, struct request *q,
                              struct cs_err *err)
{
    struct cs_bytes record;
    if (machine_final(q->r->state))
        drop_evidence(q->r);
    Cs__Store__RequestRecord stored = *q->r;
    if (stored.certificate_revision != 0)
        stored.certificate_envelope = (ProtobufCBinaryData){0};
    CS_TRY(cs_message_pack(&stored.base, b->a, &record, err));
    if (q->loaded_version == 0)
        insert_request(&c->inserts, q, record);
    else
        update_request(&c->updates, q, record);
    if (q->finished)
        insert_final(b, &c->ends, q);
    return CS_OK;
}

enum cs_rc store_save_requests(struct batch *b, struct cs_err *err)
{
    struct changes c;
    size_t n = 0;
    for (const struct request *q = b->requests; q != NULL; q = q->next)
        n += q->dirty;
    if (n == 0)
        return CS_OK;
    CS_TRY(store_seal(b, err));
    CS_TRY(values_for(b, n, INSERTED, &c.inserts, err));
    CS_TRY(values_for(b, n, UPDATED, &c.updates, err));
    CS_TRY(values_for(b, n, ENDED, &c.ends, err));
    for (struct request *q = b->requests; q != NULL; q = q->next) {
        if (q->dirty)
            CS_TRY(note_change(b, &c, q, err));
    }
    CS_TRY(write_changes(b, &c, err));
    for (struct request *q = b->requests; q != NULL; q = q->next) {
        if (!q->dirty)
            continue;
        q->ended = q->ended || q->finished;
        q->finished = false;
        q->dirty = false;
        q->loaded_version = q->r->version;
    }
    return CS_OK;
}

/* Everything that is not sealed yet is sealed together: one signature for the batch. */
static enum cs_rc seal_all(struct batch *b, struct cs_err *err)
{
    struct cs_payload *p = cs_arena_alloc(b->a, (b->n_emissions + 1) * sizeof(*p));
    struct cs_bytes *sealed = cs_arena_alloc(b->a, (b->n_emissions + 1) * sizeof(*sealed));
    size_t n = 0;
    size_t i = 0;
    if (p == NULL || sealed == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (const struct emission *e = b->emissions; e != NULL; e = e->next) {
        if (e->envelope.ptr == NULL)
            p[n++] = (struct cs_payload){.type = e->type, .bytes = e->payload};
    }
    for (size_t at = 0; at < n; at += CS_MERKLE_MAX_LEAVES) {
        const size_t some = n - at < CS_MERKLE_MAX_LEAVES ? n - at : CS_MERKLE_MAX_LEAVES;
        CS_TRY(cs_envelope_seal(b->s->txn.key, p + at, some, b->a, sealed + at, err));
    }
    for (struct emission *e = b->emissions; e != NULL; e = e->next) {
        if (e->envelope.ptr == NULL)
            e->envelope = sealed[i++];
    }
    return CS_OK;
}

enum cs_rc store_seal(struct batch *b, struct cs_err *err)
{
    if (!b->unsealed)
        return CS_OK;
    b->unsealed = false;
    CS_TRY(seal_all(b, err));
    for (const struct emission *e = b->emissions; e != NULL; e = e->next) {
        if (e->kept != NULL)
            *e->kept = cs_field_data(e->envelope);
    }
    return CS_OK;
}

enum cs_rc store_save_outbox(struct batch *b, struct cs_err *err)
{
    enum { COLUMNS = 5 };
    struct values rows;
    CS_TRY(seal_all(b, err));
    CS_TRY(values_for(b, b->n_emissions, COLUMNS, &rows, err));
    for (const struct emission *e = b->emissions; e != NULL; e = e->next) {
        const struct cs_value v[COLUMNS] = {CS_VI(e->owner), CS_VT(e->topic), CS_VI(e->partition),
                                            CS_VT(e->key), CS_VB(e->envelope)};
        if (!e->recorded)
            add_row(&rows, v);
    }
    b->s->txn.relay_due = b->s->txn.relay_due || b->n_emissions > 0;
    return cs_db_exec_rows(b->s->db,
                           "INSERT INTO outbox(partition_no, topic, topic_partition, record_key, "
                           "envelope) VALUES(?,?,?,?,?)",
                           &rows.t, NULL, err);
}

static const ProtobufCMessageDescriptor *descriptor_of(Cs__Config__EntityKind kind)
{
    if (kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY)
        return &cs__config__signing_policy__descriptor;
    if (kind == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE)
        return &cs__config__certificate__descriptor;
    if (kind == CS__CONFIG__ENTITY_KIND__ENTITY_USER)
        return &cs__config__user__descriptor;
    return &cs__config__artifact_configuration__descriptor;
}

enum cs_rc store_config_open(struct batch *b, struct cs_bytes envelope, struct config_at *out,
                             struct cs_err *err)
{
    struct cs_event e;
    ProtobufCMessage *m = NULL;
    CS_TRY(cs_open(b->s->opener, envelope, NULL, -1, b->a, &e, err));
    if (strcmp(e.type->name, "cs.config.ConfigChanged") != 0)
        return cs_err_code(err, CS_DENIED, "config.type",
                           "expected a ConfigChanged event, but found %s", e.type->name);
    const Cs__Config__ConfigChanged *cc = (const Cs__Config__ConfigChanged *)e.message;
    CS_TRY(cs_message_unpack(descriptor_of(cc->kind), cs_field_bytes(&cc->body), b->a, &m, err));
    *out = (struct config_at){.envelope = envelope,
                              .body = cs_field_bytes(&cc->body),
                              .revision = cc->revision,
                              .entity = m,
                              .change = cc};
    return CS_OK;
}

static bool refused(enum cs_rc rc)
{
    return rc == CS_DENIED || rc == CS_INVALID;
}

/* The policy may need an administrator whom only a registry in transit lists. */
static enum cs_rc check_signatures(const struct batch *b, const Cs__Config__ConfigChanged *change,
                                   const Cs__Config__SigningPolicy *p, struct cs_err *err)
{
    const enum cs_rc rc = cs_evidence_binds(b->s->txn.trust, change, p, b->now_ms, err);
    if (rc != CS_OK && b->s->live != NULL)
        CS_TRY(cs_reloader_retry_if_newer(b->s->live, b->s->txn.trust, err));
    return rc;
}

/* A row is worth what the envelope in it is worth: CS_DENIED or CS_INVALID when it does not open,
 * is of something else, or is a policy without its administrators. */
static enum cs_rc usable(struct batch *b, struct cs_bytes envelope, const char *entity_id,
                         Cs__Config__EntityKind kind, struct config_at *out, struct cs_err *err)
{
    CS_TRY(store_config_open(b, envelope, out, err));
    if (out->change->kind != kind || strcmp(out->change->entity_id, entity_id) != 0)
        return cs_err_code(err, CS_DENIED, "config.row",
                           "the database row of %s contains entity %.40s", entity_id,
                           out->change->entity_id);
    if (kind != CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY ||
        !CS_GUARD("scheduler-policy-binding"))
        return CS_OK;
    const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)out->entity;
    CS_TRY(check_signatures(b, out->change, p, err));
    return revision_order_check(b, p, err);
}

/* Said once. */
static void tell_unbinding(struct batch *b, const char *entity_id, uint64_t revision,
                           const struct cs_err *why)
{
    struct sched *s = b->s;
    if (s->txn.not_binding_revision != revision ||
        strcmp(s->txn.not_binding_policy, entity_id) != 0)
        cs_log_error("policy.not_binding", CS_KS("policy", entity_id), CS_KI("revision", revision),
                     CS_KS("code", why->code), CS_KERR(why));
    s->txn.not_binding_revision = revision;
    cs_ignore(cs_strf(s->txn.not_binding_policy, sizeof(s->txn.not_binding_policy), NULL, "%s",
                      entity_id),
              "only for the log");
}

/* Whoever writes to the database, or holds a gateway's key, writes what he likes; a revision that
 * nobody may believe, or without its administrators, changes nothing: the last one that counts
 * stays in force. */
static enum cs_rc former_revision(struct batch *b, const char *entity_id,
                                  Cs__Config__EntityKind kind, uint64_t below,
                                  struct config_at *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(entity_id), CS_VI(kind), CS_VI(below)};
    CS_TRY(cs_db_query(b->s->db,
                       "SELECT envelope FROM config_revisions WHERE entity_id=? AND kind=? AND "
                       "revision<? AND NOT deleted ORDER BY revision DESC LIMIT 100",
                       v, 3, b->a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++) {
        struct cs_err why = {0};
        const enum cs_rc rc = usable(b, cs_cell(&rows, i, 0), entity_id, kind, out, &why);
        if (rc == CS_OK || !refused(rc)) {
            *err = why;
            return rc;
        }
    }
    return CS_NOT_FOUND;
}

/* The revision in force when what is applied again was applied first: the one that its events name,
 * else the newest of that time. */
static enum cs_rc former_config(struct batch *b, const char *entity_id, Cs__Config__EntityKind kind,
                                struct config_at *out, struct cs_err *err)
{
    struct cs_rows rows;
    const uint64_t named = kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY
                               ? restore_policy_revision(b, entity_id)
                               : 0;
    const struct cs_value v[] = {CS_VT(entity_id), CS_VI(kind),
                                 CS_VI(named == 0 ? INT64_MAX : (int64_t)named),
                                 CS_VI(named == 0 ? b->now_ms : INT64_MAX)};
    struct cs_err why = {0};
    CS_TRY(cs_db_query(b->s->db,
                       "SELECT envelope, revision, deleted FROM config_revisions WHERE entity_id=? "
                       "AND kind=? AND revision<=? AND created_at_ms<=? ORDER BY revision DESC "
                       "LIMIT 1",
                       v, 4, b->a, &rows, err));
    if (rows.rows != 1 || cs_cell_int(&rows, 0, 2) != 0)
        return cs_err_set(err, CS_NOT_FOUND, "entity %s had no configuration at that point",
                          entity_id);
    enum cs_rc rc = usable(b, cs_cell(&rows, 0, 0), entity_id, kind, out, &why);
    if (refused(rc))
        rc = former_revision(b, entity_id, kind, (uint64_t)cs_cell_int(&rows, 0, 1), out, &why);
    *err = why;
    return rc;
}

/* The newest that counts. */
static enum cs_rc config_now(struct batch *b, const char *entity_id, Cs__Config__EntityKind kind,
                             struct config_at *out, struct cs_err *err)
{
    struct cs_revision newest;
    struct cs_err why = {0};
    CS_TRY(cs_revision_newest_envelope(b->s->db, entity_id, b->a, &newest, err));
    if (!cs_revision_defines(&newest, kind))
        return cs_err_set(err, CS_NOT_FOUND, "no configuration found for entity %s", entity_id);
    enum cs_rc rc = usable(b, newest.envelope, entity_id, kind, out, &why);
    if (!refused(rc)) {
        *err = why;
        return rc;
    }
    tell_unbinding(b, entity_id, newest.number, &why);
    rc = former_revision(b, entity_id, kind, newest.number, out, err);
    return rc != CS_NOT_FOUND ? rc
                              : cs_err_code(err, CS_NOT_FOUND, "policy.not_binding", "%s", why.msg);
}

/* One batch goes by one revision of each entity. */
enum cs_rc store_config(struct batch *b, const char *entity_id, Cs__Config__EntityKind kind,
                        struct config_at *out, struct cs_err *err)
{
    if (b->restoring && CS_GUARD("scheduler-restore-then"))
        return former_config(b, entity_id, kind, out, err);
    for (const struct configured *c = b->configured; c != NULL; c = c->next) {
        if (c->kind == kind && strcmp(c->entity_id, entity_id) == 0) {
            *out = c->at;
            return CS_OK;
        }
    }
    CS_TRY(config_now(b, entity_id, kind, out, err));
    struct configured *c = cs_arena_alloc(b->a, sizeof(*c));
    const char *id = cs_arena_strdup(b->a, entity_id);
    if (c == NULL || id == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *c = (struct configured){.next = b->configured, .entity_id = id, .kind = kind, .at = *out};
    b->configured = c;
    return CS_OK;
}

enum cs_rc store_quarantine(struct batch *b, const struct cs_record *r, const struct cs_err *why,
                            struct cs_err *err)
{
    const struct quarantine_entry e = {
        .record = r, .why = why, .at_ms = b->now_ms, .with_value = r->value.len <= MAX_QUARANTINED};
    struct cs_bytes bytes;
    const struct cs_value v[] = {CS_VT(r->topic),    CS_VI(r->partition), CS_VI(r->offset),
                                 CS_VT("scheduler"), CS_VT(why->code),    CS_VT(why->msg),
                                 CS_VI(b->now_ms),   CS_VB(r->key),       CS_VB(r->value)};
    CS_TRY(quarantine_entry_report(&e, b->a, &bytes, err));
    CS_TRY(cs_db_exec(b->s->db,
                      "INSERT IGNORE INTO quarantine(topic, partition_no, record_offset, reader, "
                      "code, reason, at_ms, record_key, value) VALUES(?,?,?,?,?,?,?,?,?)",
                      v, 9, NULL, err));
    return batch_emit_raw(b, r->partition, "cs.quarantine", "scheduler", bytes, err);
}

enum cs_rc store_caught_up(struct batch *b, int partition, bool *out, struct cs_err *err)
{
    const struct cs_bus_consumer *c = b->s->in;
    *out = false;
    for (size_t i = 0; i < SCHED_INPUTS; i++) {
        struct cs_rows rows;
        int64_t low = 0;
        int64_t high = 0;
        const struct cs_value v[] = {CS_VT(sched_inputs[i]), CS_VI(partition)};
        CS_TRY(c->watermarks(c->self, sched_inputs[i], partition, &low, &high, err));
        CS_TRY(cs_db_query(
            b->s->db, "SELECT next_offset FROM consumed_offsets WHERE topic=? AND partition_no=?",
            v, 2, b->a, &rows, err));
        const int64_t next = rows.rows == 1 ? cs_cell_int(&rows, 0, 0) : 0;
        if (CS_GUARD("scheduler-timer-order") && next < high && low < high)
            return CS_OK;
    }
    *out = true;
    return CS_OK;
}
