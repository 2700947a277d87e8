/* Revisions and their events into the database; see config_writer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config_writer.h"

#include "base/clock.h"
#include "base/failpoint.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "config/revision_order.h"
#include "config_view.h"
#include "crypto/hash.h"
#include "evidence/passkey.h"
#include "storage/revision_writes.h"
#include "store/database_clock.h"
#include "store/registry.h"
#include "store/revisions.h"
#include "users/erasure.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>

enum { ARENA = 64 << 20, PERSON_KEY = 32 };

struct config_writer {
    struct config_writer_options o;
    pthread_mutex_t lock; /* one writer at a time: numbers and records in one order */
    char boot_id[CS_UUID_TEXT];
    uint64_t sequence; /* of cs.config, last committed */
};

struct config_writer *config_writer_new(const struct config_writer_options *o)
{
    struct config_writer *w = cs_calloc(1, sizeof(*w));
    if (w == NULL)
        return NULL;
    w->o = *o;
    pthread_mutex_init(&w->lock, NULL);
    cs_uuid_random(w->boot_id);
    return w;
}

void config_writer_free(struct config_writer *w)
{
    if (w != NULL)
        pthread_mutex_destroy(&w->lock);
    cs_free(w);
}

/* One change, or the registry, on its way. */
struct sealed {
    struct cs_bytes envelope;
    const char *key;
    const char *event_id;
};

/* A daemon that cannot verify passkeys must stop at a policy that requires them. */
static uint32_t reader_version(const ProtobufCMessage *m, struct cs_arena *a)
{
    const Cs__Config__ConfigChanged *change = (const Cs__Config__ConfigChanged *)m;
    ProtobufCMessage *body = NULL;
    if (m->descriptor != &cs__config__config_changed__descriptor ||
        change->kind != CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY ||
        cs_message_unpack(&cs__config__signing_policy__descriptor, cs_field_bytes(&change->body), a,
                          &body, NULL) != CS_OK)
        return 1;
    const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)body;
    return p->min_assurance == CS__TRUST__ASSURANCE__ASSURANCE_PASSKEY ? CS_READER_PASSKEYS : 1;
}

static enum cs_rc seal(struct config_writer *w, ProtobufCMessage *m, Cs__Common__Header *h,
                       const char *key, uint64_t revision, uint64_t sequence, struct cs_arena *a,
                       struct sealed *out, struct cs_err *err)
{
    struct cs_bytes bytes;
    char *event_id = cs_arena_alloc(a, CS_UUID_TEXT);
    if (event_id == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_event_id_derive(key, m->descriptor->name, revision, event_id);
    cs__common__header__init(h);
    h->event_id = event_id;
    h->event_type = cs_field_text(m->descriptor->name);
    h->environment = cs_field_text(cs_reloader_environment(w->o.live));
    h->aggregate_id = cs_field_text(key);
    h->aggregate_sequence = revision;
    h->producer_id = cs_field_text("gateway");
    h->instance_id = cs_field_text(w->o.instance);
    h->boot_id = w->boot_id;
    h->boot_sequence = sequence;
    h->topic = cs_field_text("cs.config");
    h->occurred_at_ms = cs_now_ms();
    h->schema_version = CS_SCHEMA_VERSION;
    h->min_reader_version = reader_version(m, a);
    CS_TRY(cs_message_pack(m, a, &bytes, err));
    const struct cs_payload payload = {.type = m->descriptor->name, .bytes = bytes};
    out->key = key;
    out->event_id = event_id;
    CS_AUTO(cs_signing_key) own = cs_reloader_key(w->o.live);
    return cs_envelope_seal(own, &payload, 1, a, &out->envelope, err);
}

static enum cs_rc enqueue(struct cs_db *db, const struct sealed *s, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT("cs.config"), CS_VT(s->key), CS_VB(s->envelope)};
    return cs_db_exec(db, "INSERT INTO config_outbox(topic, record_key, envelope) VALUES(?,?,?)", v,
                      3, NULL, err);
}

/* What was signed is a change of the very revision that its signers were shown. */
static enum cs_rc in_place(struct cs_db *db, const Cs__Config__ConfigChanged *m,
                           const ProtobufCMessage *body, struct cs_arena *a, struct cs_err *err)
{
    struct cs_revision before;
    if (m->kind != CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY || m->deleted ||
        !CS_GUARD("gateway-policy-succession"))
        return CS_OK;
    const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)body;
    CS_TRY(cs_revision_body(db, m->entity_id, m->revision - 1, a, &before, err));
    if (m->revision > 1 && !before.found) /* a restored database: the scheduler knows */
        return CS_OK;
    if (cs_revision_order_follows(p, before.body))
        return CS_OK;
    return cs_err_code(err, CS_CONFLICT, "policy.misplaced",
                       "revision %llu of signing policy '%.100s' is not based on the current "
                       "revision; prepare the change again and have administrators sign it",
                       (unsigned long long)m->revision, p->slug);
}

static enum cs_rc insert_revision(struct cs_db *db, const Cs__Config__ConfigChanged *m,
                                  const struct sealed *s, struct cs_arena *a, struct cs_err *err)
{
    struct view_entity e = {.kind = m->kind};
    ProtobufCMessage *body = NULL;
    const struct cs_bytes bytes = cs_bytes(m->body.data, m->body.len);
    CS_TRY(cs_message_unpack(view_descriptor(m->kind), bytes, a, &body, err));
    e.message = body;
    memcpy(e.organization, m->organization_id, CS_UUID_TEXT);
    CS_TRY(in_place(db, m, body, a, err));
    CS_TRY(personal_data_erase(db, body, err));
    const struct revision_row row = {.entity_id = m->entity_id,
                                     .number = m->revision,
                                     .organization_id = m->organization_id,
                                     .kind = (int)m->kind,
                                     .slug = view_slug(&e),
                                     .parent_id = view_parent(&e),
                                     .body = bytes,
                                     .envelope = s->envelope,
                                     .event_id = s->event_id,
                                     .deleted = m->deleted,
                                     .is_head = true,
                                     .created_at_ms = cs_now_ms()};
    /* The next one after what cs.config told: the rows may lack some (a restored database). That it
     * is beyond the newest row, and that nobody else wrote it, say the table's unique keys. */
    CS_TRY(revision_write_clear_older_head(db, &row, err));
    const enum cs_rc rc = revision_write_insert(db, &row, err);
    if (rc == CS_EXISTS)
        return cs_err_code(err, CS_CONFLICT, "config.revision",
                           "revision %llu of %s already exists because another user changed it; "
                           "reload it and try again",
                           (unsigned long long)m->revision, view_slug(&e));
    return rc;
}

static enum cs_rc upsert_person(struct cs_db *db, const struct config_person *p, struct cs_err *err)
{
    uint8_t key[PERSON_KEY];
    cs_random(key, sizeof(key));
    const struct cs_value v[] = {CS_VT(p->user_id), CS_VT(p->name), CS_VT(p->email),
                                 CS_VB(cs_bytes(key, sizeof(key)))};
    return cs_db_exec(db,
                      "INSERT INTO users_private(user_id, name, email, person_key) VALUES(?,?,?,?) "
                      "ON DUPLICATE KEY UPDATE name=VALUES(name), email=VALUES(email)",
                      v, 4, NULL, err);
}

/* Written blindly: no gateway can read them back. */
static enum cs_rc write_secret(struct cs_db *db, const char *sql, const char *value, const char *id,
                               struct cs_err *err)
{
    if (value == NULL)
        return CS_OK;
    const struct cs_value v[] = {CS_VT(value), CS_VT(id)};
    return cs_db_exec(db, sql, v, 2, NULL, err);
}

static enum cs_rc write_webhook(struct cs_db *db, const struct config_webhook *h,
                                struct cs_err *err)
{
    const struct cs_value id[] = {CS_VT(h->webhook_id)};
    CS_TRY(cs_db_exec(db,
                      "INSERT IGNORE INTO webhook_secrets(webhook_id, authorization, secret) "
                      "VALUES(?,'','')",
                      id, 1, NULL, err));
    CS_TRY(write_secret(db, "UPDATE webhook_secrets SET authorization=? WHERE webhook_id=?",
                        h->authorization, h->webhook_id, err));
    return write_secret(db, "UPDATE webhook_secrets SET secret=? WHERE webhook_id=?", h->secret,
                        h->webhook_id, err);
}

/* For people who ask later; the log has no addresses. */
static enum cs_rc note_origin(struct cs_db *db, const Cs__Config__ConfigChanged *m,
                              const char *event_id, const char *client, struct cs_err *err)
{
    if (client == NULL || m->changed_by == NULL)
        return CS_OK;
    const struct cs_value v[] = {CS_VT(event_id), CS_VT(m->changed_by->user_id), CS_VT(client)};
    const enum cs_rc rc = cs_db_exec(
        db, "INSERT INTO change_origins(event_id, user_id, client) VALUES(?,?,?)", v, 3, NULL, err);
    return rc == CS_INVALID ? CS_OK : rc; /* a database without 009_administration.sql */
}

static enum cs_rc write_all(struct config_writer *w, struct cs_db *db,
                            const struct config_write *what, struct cs_arena *a, struct cs_err *err)
{
    Cs__Config__ConfigChanged **changes = what->changes;
    for (size_t i = 0; i < what->n_people; i++)
        CS_TRY(upsert_person(db, &what->people[i], err));
    for (size_t i = 0; i < what->n_webhooks; i++)
        CS_TRY(write_webhook(db, &what->webhooks[i], err));
    for (size_t i = 0; i < what->n; i++) {
        struct sealed s;
        Cs__Common__Header h;
        changes[i]->header = &h;
        CS_TRY(seal(w, &changes[i]->base, &h, changes[i]->entity_id, changes[i]->revision,
                    w->sequence + i + 1, a, &s, err));
        changes[i]->header = NULL;
        if (what->dry_run) /* an attacker in the database could publish a signed event */
            s.envelope = cs_bytes_str("");
        CS_TRY(insert_revision(db, changes[i], &s, a, err));
        CS_TRY(enqueue(db, &s, err));
        CS_TRY(note_origin(db, changes[i], s.event_id, what->client, err));
    }
    return CS_OK;
}

/* The time of a policy or a certificate is part of the evidence. Other changes, such as a freeze,
 * must work even if a clock is wrong. */
static bool becomes_evidence(const struct config_write *what)
{
    for (size_t i = 0; i < what->n; i++) {
        if (what->changes[i]->kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY ||
            what->changes[i]->kind == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE)
            return true;
    }
    return false;
}

enum cs_rc config_writer_apply(struct config_writer *w, struct cs_db *db,
                               const struct config_write *what, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (becomes_evidence(what))
        CS_TRY(cs_database_clock_check(db, err));
    pthread_mutex_lock(&w->lock);
    enum cs_rc rc = cs_db_begin(db, err);
    if (rc == CS_OK) {
        rc = write_all(w, db, what, a, err);
        if (rc == CS_OK && !what->dry_run)
            rc = cs_db_commit(db, err);
        if (rc != CS_OK || what->dry_run)
            cs_db_rollback(db);
        else
            w->sequence += what->n;
        CS_FAILPOINT("gateway.change.committed");
    }
    pthread_mutex_unlock(&w->lock);
    return rc;
}

static enum cs_rc write_registry(struct config_writer *w, struct cs_db *db, const char *id,
                                 const struct cs_trust *trust, struct cs_arena *a,
                                 struct cs_err *err)
{
    Cs__Common__Header h;
    Cs__Config__RegistryPublished m = CS__CONFIG__REGISTRY_PUBLISHED__INIT;
    struct sealed s;
    const uint64_t version = cs_trust_version(trust);
    const struct cs_bytes e = cs_trust_registry_envelope(trust);
    m.header = &h;
    m.registry_envelope.data = cs_arena_memdup(a, e.ptr, e.len);
    m.registry_envelope.len = e.len;
    CS_TRY(seal(w, &m.base, &h, id, version, w->sequence + 1, a, &s, err));
    CS_TRY(revision_write_clear_head_locking_all(db, id, err));
    const struct revision_row row = {.entity_id = id,
                                     .number = version,
                                     .organization_id = id,
                                     .slug = "registry",
                                     .parent_id = "",
                                     .body = e,
                                     .envelope = s.envelope,
                                     .event_id = s.event_id,
                                     .is_head = true,
                                     .created_at_ms = cs_now_ms()};
    CS_TRY(revision_write_insert(db, &row, err));
    return enqueue(db, &s, err);
}

static enum cs_rc add_registry(struct config_writer *w, struct cs_db *db, const char *id,
                               const struct cs_trust *trust, struct cs_arena *a, struct cs_err *err)
{
    CS_TRY(cs_db_begin(db, err));
    enum cs_rc rc = write_registry(w, db, id, trust, a, err);
    if (rc == CS_OK)
        rc = cs_db_commit(db, err);
    if (rc == CS_OK) {
        w->sequence++;
        return CS_OK;
    }
    cs_db_rollback(db);
    return rc == CS_EXISTS ? CS_OK : rc; /* another gateway was quicker */
}

enum cs_rc config_writer_registry(struct config_writer *w, struct cs_db *db, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(w->o.live);
    char id[CS_UUID_TEXT];
    uint64_t published = 0;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_registry_id(cs_trust_environment(trust), id);
    pthread_mutex_lock(&w->lock);
    enum cs_rc rc = cs_registry_published(db, cs_trust_environment(trust), &published, err);
    if (CS_GUARD("gateway-registry-no-way-back") && rc == CS_OK)
        rc = cs_registry_not_older(db, trust, err);
    if (rc == CS_OK && published < cs_trust_version(trust))
        rc = add_registry(w, db, id, trust, a, err);
    pthread_mutex_unlock(&w->lock);
    return rc;
}
