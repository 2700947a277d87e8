/* Checks and applies configuration changes; see change_apply.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "change_apply.h"

#include "auth/revocations.h"
#include "base/clock.h"
#include "base/guard.h"
#include "change_permissions.h"
#include "codec/message.h"
#include "core/authorize.h"
#include "draft_store.h"
#include "evidence/evidence.h"
#include "http/access_log.h"
#include "http/answer.h"
#include "keys/key_ownership.h"
#include "keys/protection.h"
#include "relay.h"
#include "users/distinct_people.h"
#include "users/renames.h"
#include "webhook_urls.h"

#include <string.h>

/* How long a call waits for Kafka (plus EACH_MS per change), and for this gateway's view to
 * catch up. */
enum { SENT_MS = 5000, EACH_MS = 20, VIEW_MS = 10000 };

/* --- permission ---------------------------------------------------------------------------------
 */

static ProtobufCMessage *body_of(struct call *c, const Cs__Config__ConfigChanged *m)
{
    ProtobufCMessage *body = NULL;
    return cs_message_unpack(view_descriptor(m->kind), cs_field_bytes(&m->body), c->a, &body,
                             NULL) == CS_OK
               ? body
               : NULL;
}

/* Drops unchanged users. 'config apply' sends every user in the file, and only real changes
 * should need permission. */
static enum cs_rc keep_new_people(struct call *c, struct changes *ch, struct cs_err *err)
{
    size_t kept = 0;
    for (size_t i = 0; i < ch->n_people; i++) {
        const struct config_person *p = &ch->people[i];
        struct cs_rows rows;
        const struct cs_value v[] = {CS_VT(p->user_id), CS_VT(p->name), CS_VT(p->email)};
        CS_TRY(
            cs_db_query(c->db,
                        "SELECT 1 FROM users_private WHERE user_id=? AND BINARY name=? AND BINARY "
                        "email=?",
                        v, 3, c->a, &rows, err));
        if (rows.rows == 0)
            ch->people[kept++] = *p;
    }
    ch->n_people = kept;
    return CS_OK;
}

static const char *refuse_new_person(struct call *c, const char *user_id)
{
    struct view_entity e;
    const struct subject nothing = {0};
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, user_id, true, c->a, &e, NULL) ==
        CS_OK)
        return change_permissions_check_user(c, (const Cs__Config__User *)e.message);
    return authorize(c->who.user, ACTION_CHANGE_PEOPLE, &nothing)
               ? NULL
               : "changing users requires the User administrator role";
}

/* If the caller may not make all changes, answers 403 with the forbidden ones and returns false. */
static bool permitted(struct call *c, const struct changes *ch)
{
    json_t *errors = json_object();
    for (size_t i = 0; i < ch->n; i++) {
        const ProtobufCMessage *body = body_of(c, ch->list[i]);
        struct view_entity e = {.kind = ch->list[i]->kind, .message = body};
        const char *why = body == NULL ? "the entity cannot be parsed"
                                       : change_permissions_check(c, ch->list[i], body);
        if (why != NULL)
            json_object_set_new(errors, body == NULL ? "?" : view_slug(&e), json_pack("[s]", why));
    }
    for (size_t i = 0; i < ch->n_people; i++) {
        const char *why = refuse_new_person(c, ch->people[i].user_id);
        if (why != NULL)
            json_object_set_new(errors, "people", json_pack("[s]", why));
    }
    const struct subject nothing = {0};
    if (ch->n_webhooks > 0 && !authorize(c->who.user, ACTION_CHANGE_ORGANIZATION, &nothing))
        json_object_set_new(
            errors, "webhooks",
            json_pack("[s]", "changing webhooks requires the Global administrator role"));
    if (json_object_size(errors) == 0 || !CS_GUARD("gateway-permits")) {
        json_decref(errors);
        return true;
    }
    answer_problem_with(
        c, 403, "not_allowed", "errors", errors,
        "nothing was changed: you do not have permission for some of the changes (see 'errors')");
    return false;
}

/* --- signatures ---------------------------------------------------------------------------------
 */

static const Cs__Config__SigningPolicy *policy_of(struct call *c,
                                                  const Cs__Config__ConfigChanged *m)
{
    return m->kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY && !m->deleted
               ? (const Cs__Config__SigningPolicy *)body_of(c, m)
               : NULL;
}

unsigned changes_missing_signatures(struct call *c, const struct changes *ch)
{
    unsigned most = 0;
    cs_reloader_poll_now(c->g->live);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    for (size_t i = 0; i < ch->n; i++) {
        const Cs__Config__SigningPolicy *p = policy_of(c, ch->list[i]);
        const unsigned missing =
            p == NULL ? 0 : cs_evidence_missing(trust, ch->list[i], p, cs_now_ms());
        most = missing > most ? missing : most;
    }
    return most;
}

bool changes_expired(struct call *c, const struct changes *ch)
{
    for (size_t i = 0; i < ch->n; i++) {
        const Cs__Config__SigningPolicy *p = policy_of(c, ch->list[i]);
        if (p != NULL && cs_evidence_late(ch->list[i], p, cs_now_ms()))
            return true;
    }
    return false;
}

/* Rejects a policy revision that would not be valid, so that its author learns why now rather
 * than when signing fails. The scheduler, the notifier and keyd repeat this check. */
static bool check_signatures(struct call *c, const struct changes *ch)
{
    cs_reloader_poll_now(c->g->live);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    json_t *errors = json_object();
    struct cs_err first = {0};
    for (size_t i = 0; i < ch->n; i++) {
        const Cs__Config__ConfigChanged *m = ch->list[i];
        struct cs_err err = {0};
        const Cs__Config__SigningPolicy *p = policy_of(c, m);
        if (p == NULL || cs_evidence_binds(trust, m, p, cs_now_ms(), &err) == CS_OK)
            continue;
        if (first.rc == CS_OK)
            first = err;
        json_object_set_new(errors, p->slug, json_pack("[s]", err.msg));
    }
    if (!CS_GUARD("gateway-policy-signatures") || first.rc == CS_OK) {
        json_decref(errors);
        return true;
    }
    answer_problem_with(c, 400, first.code, "errors", errors, first.msg);
    return false;
}

/* --- applying --------------------------------------------------------------------------------- */

/* A revision conflict while changes are pending usually means that an earlier change has not
 * reached cs.config yet. That gets its own error. */
static void answer_write_error(struct call *c, struct cs_err *err)
{
    const int64_t waiting = relay_waiting(c->g->admin.relay);
    if (strcmp(err->code, "config.revision") == 0 && waiting > 0)
        cs_err_code(err, CS_CONFLICT, "config.pending",
                    "%lld earlier changes are saved and waiting for Kafka; do not send them again, "
                    "and make further changes after they are applied",
                    (long long)waiting);
    answer_error(c, err);
}

/* Returns whether Kafka acknowledged the changes. It also waits for the view, so that the next
 * read from this gateway sees them unless the gateway lags. */
static bool wait_until_sent(struct call *c, const struct changes *ch)
{
    const int64_t until = cs_monotonic_ms() + VIEW_MS;
    const bool sent = relay_flush(c->g->admin.relay, SENT_MS + (int)ch->n * EACH_MS) ||
                      !CS_GUARD("gateway-applied");
    if (!sent)
        revocations_poll_now(c->g->auth.revocations);
    for (size_t i = 0; sent && i < ch->n; i++) {
        const int64_t left = until - cs_monotonic_ms();
        view_wait(c->g->view, ch->list[i]->entity_id, ch->list[i]->revision,
                  left > 0 ? (int)left : 0);
    }
    return sent;
}

static enum cs_rc write_all(struct call *c, struct changes *ch, struct cs_err *err)
{
    CS_TRY(renames_record(c, ch, err));
    const struct distinct_people_input persons = {
        .changes = ch->list, .n_changes = ch->n, .people = ch->people, .n_people = ch->n_people};
    char client[CALLER_ADDRESS];
    const struct config_write write = {.changes = ch->list,
                                       .n = ch->n,
                                       .people = ch->people,
                                       .n_people = ch->n_people,
                                       .webhooks = ch->webhooks,
                                       .n_webhooks = ch->n_webhooks,
                                       .client = client,
                                       .dry_run = ch->dry_run};
    access_client(c, client);
    CS_TRY(distinct_people_check(c, c->db, &persons, err));
    return config_writer_apply(c->g->admin.writer, c->db, &write, err);
}

/* A token that is restricted to signing policies may not change anything, not even create a
 * token. */
static bool reject_restricted_token(struct call *c)
{
    if (c->who.token == NULL || c->who.token->n_policy_ids == 0 ||
        !CS_GUARD("gateway-token-narrow"))
        return false;
    answer_problem(
        c, 403, "token.narrow", NULL,
        "this API token is restricted to signing policies and cannot change the configuration");
    return true;
}

bool changes_apply(struct call *c, struct changes *ch, bool *sent)
{
    struct cs_err err = {0};
    if (reject_restricted_token(c))
        return false;
    err.rc = call_take_db(c, &err);
    if (err.rc == CS_OK)
        err.rc = keep_new_people(c, ch, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return false;
    }
    webhook_urls_drop_unchanged(c, ch);
    if (!permitted(c, ch) || !key_ownership_check_changes(c, ch) ||
        !protection_check_changes(c, ch))
        return false;
    err.rc = webhook_urls_seal(c, ch, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return false;
    }
    const unsigned missing = ch->may_wait ? changes_missing_signatures(c, ch) : 0;
    if (missing > 0) {
        drafts_create(c, ch, missing);
        return false;
    }
    return check_signatures(c, ch) && changes_commit(c, ch, sent);
}

bool changes_commit(struct call *c, struct changes *ch, bool *sent)
{
    struct cs_err err = {0};
    err.rc = write_all(c, ch, &err);
    call_release_db(c);
    if (err.rc == CS_OK && !ch->dry_run)
        changes_log_notes(c, ch);
    if (err.rc == CS_OK)
        *sent = !ch->dry_run && wait_until_sent(c, ch);
    else
        answer_write_error(c, &err);
    return err.rc == CS_OK;
}
