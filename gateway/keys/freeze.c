/* Handles freezing and unfreezing. A freeze is in force before its call is answered; see
 * DESIGN.md, "Freezes".
 * SPDX-License-Identifier: Apache-2.0 */
#include "freeze.h"

#include "admin/admin_signatures.h"
#include "admin/config_writer.h"
#include "admin/relay.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "core/authorize.h"
#include "crypto/hash.h"
#include "evidence/evidence.h"
#include "evidence/freeze.h"
#include "freeze_target.h"
#include "handlers.h"
#include "http/access_log.h"
#include "http/answer.h"
#include "model/ids.h"
#include "protection.h"
#include "storage/revision_queries.h"

#include <string.h>
#include <time.h>

/* A lease is valid for two seconds, and keyd's clock may lag the scheduler's by half a second.
 * After LAPSE_MS, every lease issued before Kafka acknowledged the freeze has expired. */
enum {
    LAPSE_MS = 2500,
    SENT_MS = 10000,
    VIEW_MS = 2000,
    MAX_REASON = 200,
    MAX_BODY = 4096,
    MAX_KEYS = 4096
};

/* --- what a thaw needs ------------------------------------------------------------------------ */

/* The scheduler enforces the same rule. Checking it here gives the user an immediate error. */
static unsigned signatures_needed(struct call *c, const Cs__Config__Freeze *f)
{
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    return view_thaw_signatures(c->g->view, trust, f);
}

/* --- writing ---------------------------------------------------------------------------------- */

/* 'by_key' comes from freeze_certificates_by_key, so that a long list reads the certificates once.
 */
static json_t *describe(struct call *c, const struct view_entity *e, const json_t *by_key)
{
    const Cs__Config__Freeze *f = (const Cs__Config__Freeze *)e->message;
    CS_AUTO_STR body = cs_base64_encode(e->body.ptr, e->body.len);
    const bool is_key = strcmp(f->kind, "key") == 0;
    json_t *slugs = is_key ? json_object_get(by_key, f->target) : NULL;
    const char *name =
        is_key ? json_string_value(json_array_get(slugs, 0)) : freeze_target_name(c, f);
    return json_pack("{s:s,s:s,s:s,s:s,s:o,s:s,s:s,s:b,s:I,s:i,s:s}", "id", f->id, "kind", f->kind,
                     "target", f->target, "name", name == NULL ? f->target : name, "certificates",
                     slugs == NULL ? json_array() : json_incref(slugs), "by", f->by, "reason",
                     f->reason, "frozen", !f->thawed, "revision",
                     (json_int_t)view_known(c->g->view, f->id), "signaturesToThaw",
                     (int)signatures_needed(c, f), "body", body == NULL ? "" : body);
}

static enum cs_rc write_revision(struct call *c, Cs__Config__ConfigChanged *m, struct cs_err *err)
{
    struct cs_db *db = NULL;
    char client[CALLER_ADDRESS];
    Cs__Config__ConfigChanged *list_freezes[] = {m};
    const struct config_write write = {.changes = list_freezes, .n = 1, .client = client};
    access_client(c, client);
    CS_TRY(dbpool_take(c->g->db, &db, err));
    const enum cs_rc rc = config_writer_apply(c->g->admin.writer, db, &write, err);
    dbpool_give(c->g->db, db);
    CS_TRY(rc);
    /* The database row alone stops nothing, so wait for Kafka. */
    return relay_flush(c->g->admin.relay, SENT_MS)
               ? CS_OK
               : cs_err_set(err, CS_RETRY, "Kafka has not acknowledged the change yet");
}

static void wait_for_older_leases(void)
{
    struct timespec t = {.tv_sec = LAPSE_MS / 1000, .tv_nsec = (LAPSE_MS % 1000) * 1000000L};
    while (nanosleep(&t, &t) != 0)
        ;
}

static void apply_and_answer(struct call *c, const Cs__Config__Freeze *f,
                             Cs__Config__ConfigChanged *m)
{
    struct cs_err err = {0};
    struct view_entity now;
    m->kind = CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE;
    m->entity_id = f->id;
    m->organization_id = c->route.organization;
    m->revision = f->revision;
    m->changed_by = &c->who.id;
    err.rc = write_revision(c, m, &err);
    if (err.rc == CS_RETRY) {
        answer_later(
            c, f->thawed
                   ? "Kafka has not acknowledged the thaw yet; send it again"
                   : "Kafka has not acknowledged the freeze yet; send it again until it succeeds");
        return;
    }
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    /* A freeze has an effect only once it is on cs.config, whatever the database holds. */
    if (!view_wait(c->g->view, f->id, f->revision, VIEW_MS) && CS_GUARD("gateway-freeze-seen")) {
        answer_later(
            c, f->thawed
                   ? "the thaw was written but has not appeared on cs.config yet; send it again"
                   : "the freeze is not in effect yet: it was written but has not appeared on "
                     "cs.config; send it again until it succeeds");
        return;
    }
    if (!f->thawed && CS_GUARD("gateway-freeze-lapse"))
        wait_for_older_leases();
    json_t *by_key = freeze_certificates_by_key(c);
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE, f->id, true, c->a, &now,
                 &err) == CS_OK)
        answer_json(c, 200, describe(c, &now, by_key));
    else
        answer_later(c, "the change is in effect, but this gateway has not loaded it yet");
    json_decref(by_key);
}

/* --- GET and POST Freezes --------------------------------------------------------------------- */

/* Computes the signatures that lifting a freeze of the query's "kind" and "target" would need.
 * Returns false after it answered the call. */
static bool preview_thaw(struct call *c, unsigned *signatures)
{
    struct freeze_target t;
    Cs__Config__Freeze f = CS__CONFIG__FREEZE__INIT;
    json_t *query = json_pack("{s:s*,s:s*}", "kind", http_query(c->http, "kind"), "target",
                              http_query(c->http, "target"));
    const bool found = freeze_target_read(c, query, &t);
    json_decref(query);
    if (!found)
        return false;
    f.organization_id = c->route.organization;
    f.kind = cs_field_text(t.kind);
    f.target = t.target;
    *signatures = signatures_needed(c, &f);
    return true;
}

static void list_freezes(struct call *c)
{
    struct view_entity *all = NULL;
    struct cs_err err = {0};
    size_t n = 0;
    unsigned signatures = 0;
    const bool preview = http_query(c->http, "kind") != NULL;
    if (preview && !preview_thaw(c, &signatures))
        return;
    err.rc = view_list(c->g->view, c->route.organization, CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE,
                       c->a, &all, &n, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    json_t *items = json_array();
    json_t *by_key = freeze_certificates_by_key(c);
    for (size_t i = 0; i < n; i++)
        json_array_append_new(items, describe(c, &all[i], by_key));
    json_decref(by_key);
    json_t *answer =
        json_pack("{s:o,s:s,s:s,s:i}", "freezes", items, "you", c->who.user->slug, "environment",
                  cs_reloader_environment(c->g->live), "enrolledAdministrators",
                  (int)protection_enrolled_administrators(c));
    if (preview)
        json_object_set_new(answer, "signaturesToThaw", json_integer(signatures));
    answer_json(c, 200, answer);
}

/* Exceeds both the view's and the database's latest revision, so that a stale one cannot block a
 * freeze. */
static enum cs_rc next_revision(struct call *c, const char *id, uint64_t *out, struct cs_err *err)
{
    struct view_entity head = {.revision = 0};
    uint64_t stored = 0;
    struct cs_db *db = NULL;
    cs_ignore(
        view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE, id, true, c->a, &head, NULL),
        "never frozen before");
    CS_TRY(dbpool_take(c->g->db, &db, err));
    const enum cs_rc rc = revision_query_highest(db, id, c->a, &stored, err);
    dbpool_give(c->g->db, db);
    CS_TRY(rc);
    *out = (stored > head.revision ? stored : head.revision) + 1;
    return CS_OK;
}

static void freeze(struct call *c, json_t *body)
{
    struct freeze_target t;
    Cs__Config__Freeze f = CS__CONFIG__FREEZE__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    char id[CS_UUID_TEXT];
    struct cs_bytes bytes;
    struct cs_err err = {0};
    const char *reason = cs_json_string(body, "reason");
    if (!freeze_target_read(c, body, &t))
        return;
    if (reason == NULL || reason[0] == '\0' || strlen(reason) > MAX_REASON) {
        answer_problem(c, 400, "freeze.reason", "reason",
                       "a reason of at most %d characters is required; it is shown on every "
                       "request that the freeze blocks",
                       MAX_REASON);
        return;
    }
    cs_entity_id(cs_reloader_environment(c->g->live), t.kind, c->route.organization, t.target, id);
    err.rc = next_revision(c, id, &f.revision, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    if (f.revision == 0) {
        answer_problem(
            c, 409, "freeze.revision", NULL,
            "cannot freeze: this freeze already has the highest possible revision, which indicates "
            "an unauthorized write; the scheduler accepts no later revision");
        return;
    }
    f.id = id;
    f.organization_id = c->route.organization;
    f.kind = cs_field_text(t.kind);
    f.target = t.target;
    f.by = c->who.user->slug;
    f.reason = cs_field_text(reason);
    if (cs_message_pack(&f.base, c->a, &bytes, &err) != CS_OK) {
        answer_error(c, &err);
        return;
    }
    m.body = cs_field_data(bytes);
    apply_and_answer(c, &f, &m);
}

static void answer_not_allowed(struct call *c)
{
    answer_problem(
        c, 403, "not_allowed", NULL,
        "freezing requires the Global administrator, Certificate administrator or Operator role");
}

void handle_freeze_list(struct call *c)
{
    const struct subject none = {0};
    if (authorize(c->who.user, ACTION_READ_CONFIGURATION, &none) ||
        authorize(c->who.user, ACTION_FREEZE, &none))
        list_freezes(c);
    else
        answer_not_allowed(c);
}

void handle_freeze(struct call *c)
{
    const struct subject none = {0};
    if (authorize(c->who.user, ACTION_FREEZE, &none))
        freeze(c, c->json);
    else
        answer_not_allowed(c);
}

/* --- POST Freezes/{id}/Thaw ------------------------------------------------------------------- */

/* Uses the exact bytes that administrators signed. If the client sent none, builds the body
 * here. */
static bool thaw_body(struct call *c, json_t *body, const struct view_entity *head,
                      Cs__Config__Freeze **out, ProtobufCBinaryData *bytes)
{
    const Cs__Config__Freeze *old = (const Cs__Config__Freeze *)head->message;
    const char *encoded = cs_json_string(body, "body");
    const char *reason = cs_json_string(body, "reason");
    CS_AUTO_BUF raw = CS_BUF_INIT(MAX_BODY);
    ProtobufCMessage *m = NULL;
    struct cs_bytes packed;
    if (encoded != NULL) {
        const void *copy = NULL;
        if (cs_base64_decode(encoded, strlen(encoded), &raw, NULL) != CS_OK ||
            (copy = cs_arena_memdup(c->a, raw.ptr, raw.len)) == NULL ||
            cs_message_unpack(&cs__config__freeze__descriptor, cs_bytes(copy, raw.len), c->a, &m,
                              NULL) != CS_OK)
            return false;
        *bytes = cs_field_data(cs_bytes(copy, raw.len));
        *out = (Cs__Config__Freeze *)m;
        return true;
    }
    Cs__Config__Freeze *f = cs_arena_memdup(c->a, old, sizeof(*old));
    if (f == NULL)
        return false;
    f->thawed = true;
    f->revision = view_known(c->g->view, old->id) + 1;
    f->by = c->who.user->slug;
    f->reason = cs_field_text(reason == NULL ? "" : reason);
    if (strlen(f->reason) > MAX_REASON || cs_message_pack(&f->base, c->a, &packed, NULL) != CS_OK)
        return false;
    *bytes = cs_field_data(packed);
    *out = f;
    return true;
}

static bool thaw_matches(const struct call *c, const Cs__Config__Freeze *f,
                         const struct view_entity *head)
{
    const Cs__Config__Freeze *old = (const Cs__Config__Freeze *)head->message;
    return strcmp(f->id, old->id) == 0 && strcmp(f->organization_id, c->route.organization) == 0 &&
           strcmp(f->kind, old->kind) == 0 && strcmp(f->target, old->target) == 0 && f->thawed &&
           f->revision == view_known(c->g->view, old->id) + 1 &&
           strcmp(f->by, c->who.user->slug) == 0 && strlen(f->reason) <= MAX_REASON;
}

static void thaw(struct call *c, json_t *body)
{
    struct view_entity head;
    Cs__Config__Freeze *f = NULL;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE, c->route.request, false, c->a,
                 &head, NULL) != CS_OK ||
        strcmp(head.organization, c->route.organization) != 0) {
        answer_forbidden(c);
        return;
    }
    if (((const Cs__Config__Freeze *)head.message)->thawed) {
        answer_problem(c, 409, "freeze.thawed", NULL, "this freeze has already been lifted");
        return;
    }
    if (!thaw_body(c, body, &head, &f, &m.body) || !thaw_matches(c, f, &head)) {
        answer_problem(
            c, 400, "freeze.body", "body",
            "the thaw does not match the current freeze (revision %llu); prepare it again",
            (unsigned long long)head.revision);
        return;
    }
    admin_signatures_read(c, body, &m);
    h.occurred_at_ms = cs_now_ms();
    m.header = &h;
    m.organization_id = c->route.organization;
    cs_reloader_poll_now(c->g->live); /* a minimum key policy or administrator may be new */
    const unsigned need = signatures_needed(c, f);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    const unsigned have = cs_evidence_administrators(trust, "Freeze", &m, 0, NULL);
    if (CS_GUARD("gateway-thaw-signatures") && have < need) {
        answer_problem(
            c, 403, "freeze.signatures", "signatures",
            "lifting a freeze on a protected key requires the signatures of %u administrators, and "
            "%u signed; run 'countersign thaw --export FILE', have each administrator run "
            "'countersign thaw sign FILE --key KEY', then run 'countersign thaw submit FILE'",
            need, have);
        return;
    }
    apply_and_answer(c, f, &m);
}

void handle_thaw(struct call *c)
{
    const struct subject none = {0};
    if (!authorize(c->who.user, ACTION_THAW, &none)) {
        answer_problem(
            c, 403, "not_allowed", NULL,
            "lifting a freeze requires the Global administrator or Certificate administrator role");
        return;
    }
    thaw(c, c->json);
}
