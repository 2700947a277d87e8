/* Replays the revisions of freezes; see freeze_state.h. Database rows are not trusted: they only
 * locate the signed envelopes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "freeze_state.h"

#include "base/guard.h"
#include "base/hex.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "evidence/freeze.h"
#include "evidence/thaw_scope.h"
#include "model/ids.h"
#include "storage/revision_rows.h"

#include "proto/commands.pb-c.h"

#include <string.h>

enum { PAGE_ARENA = 32 << 20 };

struct revision {
    const Cs__Config__ConfigChanged *m;
    ProtobufCMessage *body;
};

static enum cs_rc open_revision(struct reader *r, struct cs_bytes envelope,
                                const ProtobufCMessageDescriptor *d, struct cs_arena *a,
                                struct revision *out, struct cs_err *err)
{
    struct cs_event e;
    *out = (struct revision){.m = NULL};
    CS_TRY(cs_open(r->opener, envelope, NULL, -1, a, &e, err));
    if (strcmp(e.type->name, "cs.config.ConfigChanged") != 0)
        return cs_err_code(err, CS_DENIED, "envelope.other_type", "unexpected event type %s",
                           e.type->name);
    out->m = (const Cs__Config__ConfigChanged *)e.message;
    return cs_message_unpack(d, cs_field_bytes(&out->m->body), a, &out->body, err);
}

/* --- Signatures needed for a thaw ------------------------------------------------------------ */

/* State for collecting the keys that signing policies have used. There can be many policy
 * revisions, so they are read in pages. */
struct policy_scan {
    struct reader *r;
    const struct cs_trust *trust;
    const Cs__Config__Freeze *f;
    struct cs_arena *a;
    struct cs_thaw_scope *reach;
    struct policy_cursor cursor;
};

/* Adds one policy revision. A revision that fails verification has no effect and is skipped. */
static enum cs_rc add_policy(struct policy_scan *w, struct cs_bytes envelope, struct cs_err *err)
{
    struct revision v;
    struct cs_err why = {0};
    const enum cs_rc rc =
        open_revision(w->r, envelope, &cs__config__signing_policy__descriptor, w->a, &v, &why);
    if (rc == CS_NOMEM)
        return cs_err_set(err, CS_NOMEM, "%s", why.msg);
    return rc != CS_OK ? CS_OK
                       : cs_thaw_scope_add(&w->reach, w->trust, v.m,
                                           (const Cs__Config__SigningPolicy *)v.body, err);
}

static enum cs_rc scan_page(struct policy_scan *w, struct cs_err *err)
{
    struct revision_rows page;
    cs_arena_reset(w->a);
    CS_TRY(revisions_policy_page(w->r->db, &w->cursor, w->a, &page, err));
    for (size_t i = 0; i < page.n; i++)
        CS_TRY(add_policy(w, page.at[i].envelope, err));
    return CS_OK;
}

/* Stops at the first protected key, because further revisions cannot change the result. A frozen
 * key can count as protected until a revision names its pool. */
static enum cs_rc scan_policies(struct policy_scan *w, struct cs_err *err)
{
    while (!w->cursor.finished && (!cs_thaw_scope_covers(w->reach, w->f) ||
                                   cs_freeze_signatures(w->trust, w->reach, w->f) == 0))
        CS_TRY(scan_page(w, err));
    return CS_OK;
}

/* Collects the policy history that matters for this freeze. None is needed for the freeze of an
 * API token. The caller frees *out. */
static enum cs_rc read_thaw_scope(struct reader *r, const struct cs_trust *trust,
                                  const Cs__Config__Freeze *f, struct cs_thaw_scope **out,
                                  struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(PAGE_ARENA);
    struct policy_scan w = {
        .r = r,
        .trust = trust,
        .f = f,
        .a = a,
        .cursor = {.organization_id = f->organization_id,
                   .policy_id = strcmp(f->kind, "policy") == 0 ? f->target : NULL}};
    *out = NULL;
    if (strcmp(f->kind, "token") == 0)
        return CS_OK;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = scan_policies(&w, err);
    if (rc == CS_OK)
        *out = w.reach;
    else
        cs_thaw_scope_free(w.reach);
    return rc;
}

bool freeze_is_key(const ProtobufCBinaryData *spki_sha256, const char *target)
{
    char hex[2 * CS_SHA256_SIZE + 1];
    if (spki_sha256->len != CS_SHA256_SIZE)
        return false;
    cs_hex_encode(spki_sha256->data, CS_SHA256_SIZE, hex);
    return strcmp(hex, target) == 0;
}

enum cs_rc freeze_signatures(struct reader *r, const Cs__Config__Freeze *f, unsigned *out,
                             struct cs_err *err)
{
    struct cs_thaw_scope *reach = NULL;
    CS_AUTO(cs_trust) trust = cs_reloader_trust(r->n->live);
    CS_TRY(read_thaw_scope(r, trust, f, &reach, err));
    *out = cs_freeze_signatures(trust, reach, f);
    cs_thaw_scope_free(reach);
    return CS_OK;
}

/* --- Validation of revisions ----------------------------------------------------------------- */

/* Looks up a thaw in the cache of valid thaws. Without the cache, every mail about something
 * that a thaw covers would reread all policies. A new registry generation clears the cache. */
static bool is_cached(struct known_thaws *k, unsigned generation, const uint8_t sha256[32])
{
    if (k->generation != generation)
        *k = (struct known_thaws){.generation = generation};
    for (size_t i = 0; i < KNOWN_THAWS; i++) {
        if (memcmp(k->sha256[i], sha256, sizeof(k->sha256[i])) == 0)
            return true;
    }
    return false;
}

static void cache_thaw(struct known_thaws *k, const uint8_t sha256[32])
{
    memcpy(k->sha256[k->next], sha256, sizeof(k->sha256[0]));
    k->next = (k->next + 1) % KNOWN_THAWS;
}

static enum cs_rc validate_thaw(struct reader *r, const struct freeze_revision *v,
                                struct cs_err *err)
{
    uint8_t sha256[CS_SHA256_SIZE];
    struct cs_thaw_scope *reach = NULL;
    const unsigned generation = cs_reloader_generation(r->n->live);
    cs_sha256(v->envelope.ptr, v->envelope.len, sha256);
    if (is_cached(&r->thaws, generation, sha256))
        return CS_OK;
    CS_AUTO(cs_trust) trust = cs_reloader_trust(r->n->live);
    CS_TRY(read_thaw_scope(r, trust, v->f, &reach, err));
    const enum cs_rc rc = cs_freeze_validate(trust, reach, v->m, v->f, true, err);
    cs_thaw_scope_free(reach);
    if (rc == CS_OK)
        cache_thaw(&r->thaws, sha256);
    return rc;
}

/* Validates a revision. CS_DENIED, CS_INVALID and CS_EXISTS mean that the revision has no
 * effect. */
static enum cs_rc validate_revision(struct reader *r, const struct freeze_revision *v, bool frozen,
                                    struct cs_err *err)
{
    if (v->f->thawed && frozen)
        return validate_thaw(r, v, err);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(r->n->live);
    return cs_freeze_validate(trust, NULL, v->m, v->f, frozen, err);
}

static enum cs_rc apply_revision(struct reader *r, const struct freeze_revision *v,
                                 struct freeze_state *s, struct cs_err *err)
{
    struct cs_err why = {0};
    const enum cs_rc rc = validate_revision(r, v, s->frozen, &why);
    if (rc == CS_NOMEM || rc == CS_RETRY)
        return cs_err_set(err, rc, "%s", why.msg);
    if (rc != CS_OK && CS_GUARD("notifier-thaw-judged"))
        return CS_OK;
    /* Freezing something that is already frozen is not a change of state. */
    if (s->frozen == v->f->thawed)
        s->turned = *v;
    s->frozen = !v->f->thawed;
    if (s->frozen)
        s->froze = *v;
    return CS_OK;
}

enum cs_rc freeze_read(struct reader *r, const char *id, int64_t revision, struct freeze_state *out,
                       struct cs_err *err)
{
    struct revision_blobs history;
    *out = (struct freeze_state){.frozen = false};
    CS_TRY(revisions_freeze_history(r->db, id, revision, r->a, &history, err));
    for (size_t i = history.n; i > 0; i--) {
        struct freeze_revision one = {.envelope = history.at[i - 1]};
        struct revision found;
        struct cs_err why = {0};
        const enum cs_rc rc =
            open_revision(r, one.envelope, &cs__config__freeze__descriptor, r->a, &found, &why);
        one.m = found.m;
        one.f = (const Cs__Config__Freeze *)found.body;
        if (rc == CS_NOMEM)
            return cs_err_set(err, CS_NOMEM, "%s", why.msg);
        if (rc == CS_OK && strcmp(one.m->entity_id, id) == 0)
            CS_TRY(apply_revision(r, &one, out, err));
    }
    return CS_OK;
}

/* --- Freezes that affect a request ----------------------------------------------------------- */

static enum cs_rc find_freeze(struct reader *r, const struct story *s, const char *kind,
                              const char *target, struct freeze_revision *out, struct cs_err *err)
{
    char id[CS_UUID_TEXT];
    struct freeze_state state;
    if (target == NULL || target[0] == '\0')
        return CS_OK;
    cs_entity_id(cs_reloader_environment(r->n->live), kind, s->r->organization_id, target, id);
    CS_TRY(freeze_read(r, id, INT64_MAX, &state, err));
    if (state.frozen)
        *out = state.froze;
    return CS_OK;
}

enum cs_rc freeze_of_request(struct reader *r, const struct story *s, struct freeze_revision *out,
                             struct cs_err *err)
{
    char spki[2 * CS_SHA256_SIZE + 1] = "";
    const Cs__Common__Principal *p = s->submitted->submitter;
    if (s->policy != NULL && s->policy->key_spki_sha256.len == CS_SHA256_SIZE)
        cs_hex_encode(s->policy->key_spki_sha256.data, CS_SHA256_SIZE, spki);
    const struct {
        const char *kind;
        const char *target;
    } rows[] = {{"organization", s->r->organization_id},
                {"project", s->r->project_id},
                {"policy", s->r->policy_id},
                {"key", spki},
                {"token", p == NULL ? NULL : p->token_id}};
    *out = (struct freeze_revision){.f = NULL};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]) && out->f == NULL; i++)
        CS_TRY(find_freeze(r, s, rows[i].kind, rows[i].target, out, err));
    return CS_OK;
}
