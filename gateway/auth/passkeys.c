/* Handles the routes under Me/Passkeys, which list, register and delete the caller's passkeys.
 * SPDX-License-Identifier: Apache-2.0 */
#include "activity/record.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/json_fields.h"
#include "model/factors.h"
#include "passkey_challenge.h"
#include "passkey_publish.h"
#include "second_factor.h"
#include "users/me.h"
#include "webauthn/relying_party.h"

#include <string.h>

/* Signing policy revisions include all passkeys of their approvers, and must fit into one event. */
enum { MAX_PASSKEYS = 8, MAX_NAME = 100 };

static json_t *describe(const Cs__Accounts__Passkey *p)
{
    char fingerprint[CS_WEBAUTHN_FINGERPRINT];
    cs_webauthn_fingerprint(cs_field_bytes(&p->public_key), fingerprint);
    return json_pack("{s:s,s:s,s:o,s:s,s:s}", "passkeyId", p->passkey_id, "name", p->name,
                     "createdAt", answer_time(p->created_at_ms), "origin", p->origin, "fingerprint",
                     fingerprint);
}

void handle_passkey_list(struct call *c)
{
    struct cs_err err = {0};
    struct cs_relying_party party;
    Cs__Accounts__Account *m = NULL;
    if (!second_factor_read_account(c, &m))
        return;
    json_t *list = json_array();
    for (size_t i = 0; i < m->n_passkeys; i++)
        json_array_append_new(list, describe(m->passkeys[i]));
    json_t *document = json_pack("{s:o}", "passkeys", list);
    if (cs_relying_party_of(c->g->public_url, &party, &err) == CS_OK)
        answer_set(document, "origin", party.origin);
    else
        answer_set(document, "unavailable", err.msg);
    answer_json(c, 200, document);
}

/* A passkey signs in without a password, so a stolen or unattended session must not be enough to
 * add one. Returns false after it answered the call. */
static bool is_recent_sign_in(struct call *c)
{
    const int64_t age_ms = cs_now_ms() - c->who.session->opened_at_ms;
    if (age_ms < cs_option_number(c->g->options, "sessions.confirm_time") ||
        !CS_GUARD("gateway-passkey-recent"))
        return true;
    answer_problem(c, 403, "session.confirm", NULL,
                   "sign in again to confirm your identity before you add or delete a passkey");
    return false;
}

/* Returns false after it answered the call. */
static bool may_register(struct call *c, const Cs__Accounts__Account *m)
{
    if (m->n_passkeys < MAX_PASSKEYS)
        return second_factor_may_add(c, m) && is_recent_sign_in(c);
    answer_problem(c, 409, "passkey.too_many", NULL,
                   "you already have %d passkeys, which is the limit; delete one first",
                   MAX_PASSKEYS);
    return false;
}

static void answer_prompt(struct call *c, enum passkey_purpose purpose,
                          const Cs__Accounts__Account *m)
{
    struct cs_err err = {0};
    json_t *prompt = NULL;
    err.rc = passkey_challenge_issue(c, purpose, m, &prompt, &err);
    if (err.rc == CS_OK)
        answer_json(c, 200, prompt);
    else
        answer_error(c, &err);
}

void handle_passkey_register_challenge(struct call *c)
{
    struct json_fields f = {.c = c};
    Cs__Accounts__Account *m = NULL;
    if (json_fields_finish(&f) && second_factor_read_account(c, &m) && may_register(c, m))
        answer_prompt(c, PASSKEY_REGISTER, m);
}

void handle_passkey_confirm_challenge(struct call *c)
{
    struct json_fields f = {.c = c};
    Cs__Accounts__Account *m = NULL;
    if (json_fields_finish(&f) && second_factor_read_account(c, &m))
        answer_prompt(c, PASSKEY_CONFIRM, m);
}

void handle_passkey_signin_challenge(struct call *c)
{
    struct json_fields f = {.c = c};
    if (json_fields_finish(&f))
        answer_prompt(c, PASSKEY_SIGN_IN, NULL);
}

/* Verifies the registration and appends the passkey to 'm'. */
static enum cs_rc add_passkey(struct call *c, Cs__Accounts__Account *m, const char *name,
                              const struct passkey_response *response, struct cs_err *err)
{
    struct cs_bytes credential_id;
    struct cs_relying_party *party = cs_arena_alloc(c->a, sizeof(*party));
    Cs__Accounts__Passkey *p = cs_arena_alloc(c->a, sizeof(*p));
    Cs__Accounts__Passkey **list = cs_arena_alloc(c->a, (m->n_passkeys + 1) * sizeof(*list));
    char *id = cs_arena_alloc(c->a, CS_UUID_TEXT);
    if (party == NULL || p == NULL || list == NULL || id == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_relying_party_of(c->g->public_url, party, err));
    const struct cs_webauthn_expected expected = {
        .relying_party = party->id, .origin = party->origin, .challenge = response->challenge};
    CS_TRY(cs_webauthn_verify_registration(&expected, &response->data, response->public_key,
                                           &credential_id, err));
    CS_TRY(passkey_challenge_consume(c, PASSKEY_REGISTER, m->user_id, response->challenge, err));
    if (account_passkey(m, credential_id) != NULL)
        return cs_err_code(err, CS_CONFLICT, "passkey.exists",
                           "this passkey is already registered for your account");
    cs_uuid_random(id);
    cs__accounts__passkey__init(p);
    p->passkey_id = id;
    p->name = cs_field_text(name);
    p->created_at_ms = cs_now_ms();
    p->credential_id = cs_field_data(credential_id);
    p->public_key = cs_field_data(response->public_key);
    p->relying_party = party->id;
    p->origin = party->origin;
    for (size_t i = 0; i < m->n_passkeys; i++)
        list[i] = m->passkeys[i];
    list[m->n_passkeys++] = p;
    m->passkeys = list;
    return CS_OK;
}

void handle_passkey_register(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    struct passkey_response response;
    Cs__Accounts__Account *m = NULL;
    const char *name = json_fields_text(&f, "name", MAX_NAME, true);
    json_fields_object(&f, "passkey");
    if (!json_fields_finish(&f) || !passkey_json_read(c, &response) ||
        !second_factor_read_account(c, &m) || !may_register(c, m))
        return;
    err.rc = add_passkey(c, m, name, &response, &err);
    if (err.rc == CS_DENIED) {
        answer_problem(c, 400, err.code, "passkey", "%s", err.msg);
        return;
    }
    if (err.rc == CS_OK)
        err.rc = account_write(c, m, &err);
    if (err.rc == CS_OK)
        err.rc = second_factor_renew_session(c, CS_FACTOR_PASSKEY, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    activity_record(c, CS_ACTION_PASSKEY_ADDED, c->who.user->id, NULL);
    cs_log_info("account.passkey", CS_KS("user", c->who.user->slug), CS_KS("is", "added"));
    json_t *document = json_pack("{s:o,s:o}", "passkey", describe(m->passkeys[m->n_passkeys - 1]),
                                 "me", me_document(c, m));
    passkey_publish(c, m);
    answer_json(c, 201, document);
}

static bool remove_passkey(Cs__Accounts__Account *m, const char *passkey_id)
{
    const size_t before = m->n_passkeys;
    m->n_passkeys = 0;
    for (size_t i = 0; i < before; i++) {
        if (strcmp(m->passkeys[i]->passkey_id, passkey_id) != 0)
            m->passkeys[m->n_passkeys++] = m->passkeys[i];
    }
    return m->n_passkeys < before;
}

void handle_passkey_delete(struct call *c)
{
    struct cs_err err = {0};
    Cs__Accounts__Account *m = NULL;
    if (!second_factor_read_account(c, &m) || !second_factor_session_suffices(c, m) ||
        !is_recent_sign_in(c))
        return;
    if (!remove_passkey(m, c->route.request)) {
        answer_forbidden(c);
        return;
    }
    if (!second_factor_may_remain(c, m))
        return;
    err.rc = account_write(c, m, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    activity_record(c, CS_ACTION_PASSKEY_REMOVED, c->who.user->id, NULL);
    cs_log_info("account.passkey", CS_KS("user", c->who.user->slug), CS_KS("is", "deleted"));
    json_t *me = me_document(c, m);
    passkey_publish(c, m);
    answer_json(c, 200, me);
}
