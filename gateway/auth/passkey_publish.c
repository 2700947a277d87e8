/* Writes the revisions that carry a user's passkeys; see passkey_publish.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "passkey_publish.h"

#include "admin/change_apply.h"
#include "admin/draft_store.h"
#include "admin/relay.h"
#include "base/log.h"
#include "codec/message.h"
#include "config/revision_order.h"

#include <string.h>

enum { WAIT_MS = 5000 };

/* The revisions that take effect now, and those that need administrators' signatures. */
struct revisions {
    struct changes ready;
    struct changes draft;
};

static bool is_current(const Cs__Config__User *user, const Cs__Accounts__Account *account)
{
    bool same = user->n_passkeys == account->n_passkeys;
    for (size_t i = 0; same && i < user->n_passkeys; i++) {
        const Cs__Config__Passkey *a = user->passkeys[i];
        const Cs__Accounts__Passkey *b = account->passkeys[i];
        same = cs_bytes_eq(cs_field_bytes(&a->credential_id), cs_field_bytes(&b->credential_id)) &&
               cs_bytes_eq(cs_field_bytes(&a->public_key), cs_field_bytes(&b->public_key)) &&
               strcmp(a->relying_party, b->relying_party) == 0 && strcmp(a->origin, b->origin) == 0;
    }
    return same;
}

static enum cs_rc copy_passkeys(struct cs_arena *a, const Cs__Accounts__Account *account,
                                Cs__Config__User *user, struct cs_err *err)
{
    Cs__Config__Passkey *all = cs_arena_alloc(a, (account->n_passkeys + 1) * sizeof(*all));
    user->passkeys = cs_arena_alloc(a, (account->n_passkeys + 1) * sizeof(*user->passkeys));
    if (all == NULL || user->passkeys == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    user->n_passkeys = account->n_passkeys;
    for (size_t i = 0; i < account->n_passkeys; i++) {
        cs__config__passkey__init(&all[i]);
        all[i].credential_id = account->passkeys[i]->credential_id;
        all[i].public_key = account->passkeys[i]->public_key;
        all[i].relying_party = account->passkeys[i]->relying_party;
        all[i].origin = account->passkeys[i]->origin;
        user->passkeys[i] = &all[i];
    }
    return CS_OK;
}

/* The new revision directly follows 'e', so it cannot overwrite a change that is still pending. */
static enum cs_rc add_revision(struct call *c, const struct view_entity *e,
                               const ProtobufCMessage *body, struct changes *to, struct cs_err *err)
{
    struct cs_bytes bytes;
    Cs__Config__ConfigChanged *m = cs_arena_alloc(c->a, sizeof(*m));
    char *id = cs_arena_strdup(c->a, e->id);
    if (m == NULL || id == NULL || to->n == CHANGES_MAX)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_message_pack(body, c->a, &bytes, err));
    cs__config__config_changed__init(m);
    m->organization_id = c->route.organization;
    m->kind = e->kind;
    m->entity_id = id;
    m->revision = e->revision + 1;
    m->body = cs_field_data(bytes);
    m->changed_by = &c->who.id;
    to->list[to->n++] = m;
    return CS_OK;
}

static bool needs_passkeys_of(const struct view_entity *e, const char *user_id)
{
    const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)e->message;
    if (e->deleted || p->min_assurance != CS__TRUST__ASSURANCE__ASSURANCE_PASSKEY)
        return false;
    for (size_t i = 0; i < p->n_approvers; i++) {
        if (strcmp(p->approvers[i]->user_id, user_id) == 0)
            return true;
    }
    return false;
}

/* All approvers are updated, so that the newest draft includes what earlier drafts would add. */
static enum cs_rc add_policy(struct call *c, const struct view_entity *e, struct changes *to,
                             struct cs_err *err)
{
    ProtobufCMessage *body = NULL;
    CS_TRY(cs_message_unpack(&cs__config__signing_policy__descriptor, e->body, c->a, &body, err));
    Cs__Config__SigningPolicy *p = (Cs__Config__SigningPolicy *)body;
    for (size_t i = 0; i < p->n_approvers; i++) {
        const Cs__Config__User *user = c->who.user;
        struct view_entity other;
        if (strcmp(p->approvers[i]->user_id, user->id) != 0) {
            CS_TRY(view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER,
                            p->approvers[i]->user_id, true, c->a, &other, err));
            user = (const Cs__Config__User *)other.message;
        }
        p->approvers[i]->passkeys = user->passkeys;
        p->approvers[i]->n_passkeys = user->n_passkeys;
    }
    p->revision = e->revision + 1;
    CS_TRY(cs_revision_order_set(p, e->body, c->a, err));
    return add_revision(c, e, body, to, err);
}

static enum cs_rc add_policies(struct call *c, struct revisions *r, struct cs_err *err)
{
    struct view_entity *all = NULL;
    size_t n = 0;
    CS_TRY(view_list(c->g->view, c->route.organization,
                     CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, c->a, &all, &n, err));
    for (size_t i = 0; i < n; i++) {
        if (!needs_passkeys_of(&all[i], c->who.user->id))
            continue;
        CS_TRY(add_policy(c, &all[i], &r->ready, err));
        if (changes_missing_signatures(c, &r->ready) > 0 && r->draft.n < CHANGES_MAX)
            r->draft.list[r->draft.n++] = r->ready.list[--r->ready.n];
    }
    return CS_OK;
}

/* c->who is the user whose passkeys changed. */
static enum cs_rc write_revisions(struct call *c, const struct view_entity *user,
                                  struct revisions *r, struct cs_err *err)
{
    char draft_id[CS_UUID_TEXT];
    CS_TRY(add_revision(c, user, &c->who.user->base, &r->ready, err));
    CS_TRY(add_policies(c, r, err));
    const struct config_write write = {.changes = r->ready.list, .n = r->ready.n};
    CS_TRY(config_writer_apply(c->g->admin.writer, c->db, &write, err));
    cs_uuid_random(draft_id);
    return r->draft.n == 0 ? CS_OK : drafts_put(c, &r->draft, draft_id, err);
}

static enum cs_rc publish(struct call *c, const Cs__Accounts__Account *account, struct cs_err *err)
{
    struct view_entity e;
    CS_TRY(view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, account->user_id, false, c->a,
                    &e, err));
    Cs__Config__User user = *(const Cs__Config__User *)e.message;
    if (is_current(&user, account))
        return CS_OK;
    struct revisions *r = cs_arena_alloc(c->a, sizeof(*r));
    if (r == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(copy_passkeys(c->a, account, &user, err));
    /* The original call may have no principal, and its route names no organization. */
    struct call as_user = {.g = c->g, .a = c->a, .db = c->db, .who = {.user = &user}};
    cs__common__principal__init(&as_user.who.id);
    as_user.who.id.user_id = user.id;
    memcpy(as_user.route.organization, e.organization, CS_UUID_TEXT);
    CS_TRY(write_revisions(&as_user, &e, r, err));
    call_release_db(c);
    const Cs__Config__ConfigChanged *last = r->ready.list[r->ready.n - 1];
    if (relay_flush(c->g->admin.relay, WAIT_MS))
        view_wait(c->g->view, last->entity_id, last->revision, WAIT_MS);
    return CS_OK;
}

void passkey_publish(struct call *c, const Cs__Accounts__Account *account)
{
    struct cs_err err = {0};
    if (publish(c, account, &err) != CS_OK)
        cs_log_warn("passkey.unpublished", CS_KS("user", account->user_id), CS_KERR(&err));
    call_release_db(c);
}
