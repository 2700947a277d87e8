/* Creates, mails and verifies password links, and changes passwords; see password_links.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "password_links.h"

#include "activity/record.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "crypto/sealed.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/json_fields.h"
#include "login_throttle.h"
#include "passkey_challenge.h"
#include "passkey_publish.h"
#include "passwords.h"
#include "requests/requests.h"
#include "requests/status.h"
#include "sealing_keys.h"
#include "sessions.h"
#include "storage/instance_queries.h"

#include "proto/commands.pb-c.h"

#include <string.h>

enum { RESET_MS = 60 * 60 * 1000, MOST_KEYS = 8, MAX_LINK = 2048 };

static enum cs_rc create_link(struct call *c, const struct password_link_options *o, bool mailed,
                              const char **out, int64_t *expires_at_ms, struct cs_err *err)
{
    Cs__Accounts__Link m = CS__ACCOUNTS__LINK__INIT;
    Cs__Accounts__Account *account = NULL;
    const char *token = NULL;
    const int64_t time_ms =
        o->invitation ? cs_option_number(c->g->options, "accounts.invitation_time") : RESET_MS;
    CS_TRY(account_read(c, o->user->id, &account, err));
    m.expires_at_s = (cs_now_ms() + time_ms) / 1000;
    if (o->invitation)
        CS_TRY(account_invite(c, account, m.expires_at_s, err));
    m.user_id = o->user->id;
    m.version = account->version;
    m.invitation = o->invitation;
    m.resets_second_factor = o->resets_second_factor;
    m.from_operator = c->http == NULL;
    if (mailed)
        CS_TRY(instance_query_revision(c->db, o->user->id, c->a, &m.mailed_at_revision, err));
    CS_TRY(
        sealing_keys_seal_text(c->g->auth.sealing_keys, SEALED_LINK, &m.base, c->a, &token, err));
    *expires_at_ms = m.expires_at_s * 1000;
    *out = cs_arena_printf(c->a, "%s/account#%s", c->g->public_url, token);
    return *out != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

enum cs_rc password_link_create(struct call *c, const struct password_link_options *o,
                                const char **out, int64_t *expires_at_ms, struct cs_err *err)
{
    return create_link(c, o, false, out, expires_at_ms, err);
}

/* Encrypts one copy of the link for each currently valid notifier key. */
static enum cs_rc seal_link(struct call *c, const char *link, Cs__Commands__AccountLinkIssued *m,
                            struct cs_err *err)
{
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    struct cs_trust_key k;
    m->links = cs_arena_alloc(c->a, MOST_KEYS * sizeof(*m->links));
    for (size_t i = 0; cs_trust_service_key_at(trust, i, &k) && m->n_links < MOST_KEYS; i++) {
        CS_AUTO_BUF sealed = CS_BUF_INIT(MAX_LINK);
        char id[CS_KEY_ID];
        Cs__Commands__SealedLink *one = cs_arena_alloc(c->a, sizeof(*one));
        cs_key_id(k.public_key, id);
        if (k.role != CS_ROLE_NOTIFIER ||
            cs_trust_service_key(trust, id, cs_now_ms(), &k, NULL) != CS_OK)
            continue;
        CS_TRY(cs_seal_for(k.public_key, cs_bytes_str(link), &sealed, err));
        const void *copy = cs_arena_memdup(c->a, sealed.ptr, sealed.len);
        if (m->links == NULL || one == NULL || copy == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        cs__commands__sealed_link__init(one);
        one->key_id = cs_arena_strdup(c->a, id);
        one->sealed = cs_field_data(cs_bytes(copy, sealed.len));
        m->links[m->n_links++] = one;
    }
    return m->n_links > 0
               ? CS_OK
               : cs_err_code(err, CS_RETRY, "account.no_notifier",
                             "cannot send the e-mail because the trust registry lists no notifier");
}

enum cs_rc password_link_send(struct call *c, const struct password_link_options *o,
                              int64_t *expires_at_ms, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__AccountLinkIssued m = CS__COMMANDS__ACCOUNT_LINK_ISSUED__INIT;
    const char *link = NULL;
    CS_TRY(create_link(c, o, true, &link, expires_at_ms, err));
    CS_TRY(seal_link(c, link, &m, err));
    m.header = &h;
    m.organization_id = o->user->organization_id;
    m.user_id = o->user->id;
    m.invitation = o->invitation;
    m.by = c->known ? &c->who.id : NULL;
    m.expires_at_ms = *expires_at_ms;
    call_release_db(c);
    return request_command(c->g, o->user->id, &m.base, err);
}

enum cs_rc password_link_send_registration(struct call *c, const char *link_id, const char *url,
                                           int64_t expires_at_ms, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__AccountLinkIssued m = CS__COMMANDS__ACCOUNT_LINK_ISSUED__INIT;
    CS_TRY(seal_link(c, url, &m, err));
    m.header = &h;
    m.organization_id = cs_field_text(link_id);
    m.user_id = cs_field_text(link_id);
    m.invitation = true;
    m.expires_at_ms = expires_at_ms;
    call_release_db(c);
    return request_command(c->g, link_id, &m.base, err);
}

enum cs_rc password_link_revoke(struct call *c, const char *user_id, struct cs_err *err)
{
    Cs__Accounts__Account *account = NULL;
    CS_TRY(account_read(c, user_id, &account, err));
    return account->invited_until_s == 0 ? CS_OK : account_write(c, account, err);
}

/* --- using a link ----------------------------------------------------------------------------- */

/* Prepares what using the link changes, whichever credential the caller then stores. A reset by an
 * organization's administrator must not pass on the role of instance administrator. */
static void prepare_account(struct password_link *l)
{
    if (l->link->invitation && !l->link->from_operator)
        l->account->instance_administrator_since = 0;
    /* A linked identity or a passkey may belong to an earlier holder of the account. */
    if (l->account->n_identities == 0 && l->account->n_passkeys == 0)
        l->account->address_confirmed_since = l->link->mailed_at_revision;
}

bool password_link_verify(struct call *c, const char *token, struct password_link *out)
{
    struct cs_err err = {0};
    ProtobufCMessage *m = NULL;
    const bool ours = sealing_keys_unseal_text(c->g->auth.sealing_keys, SEALED_LINK, token, c->a,
                                               &m, NULL) == CS_OK;
    out->link = (const Cs__Accounts__Link *)m;
    out->user = ours ? account_user(c, out->link->user_id) : NULL;
    if (out->user != NULL)
        err.rc = account_read(c, out->user->id, &out->account, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return false;
    }
    if (out->user != NULL && out->account->version == out->link->version &&
        (cs_now_ms() < out->link->expires_at_s * 1000 || !CS_GUARD("gateway-link-time"))) {
        prepare_account(out);
        return true;
    }
    answer_problem(c, 403, "account.link", NULL,
                   "this link is invalid, has expired or was already used; request a new one on "
                   "the sign-in page, or ask an administrator for a new invitation");
    return false;
}

static void describe(struct call *c, const struct password_link *l)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(l->user->id)};
    json_t *j = json_pack("{s:b,s:o,s:b}", "invitation", l->link->invitation, "expiresAt",
                          answer_time(l->link->expires_at_s * 1000), "secondFactor",
                          account_has_second_factor(l->account) && !l->link->resets_second_factor);
    answer_set(j, "organizationId", l->user->organization_id);
    if (cs_db_query(c->db, "SELECT name, email FROM users_private WHERE user_id=?", v, 1, c->a,
                    &rows, NULL) == CS_OK &&
        rows.rows == 1) {
        answer_set(j, "name", cs_cell_text(&rows, 0, 0));
        answer_set(j, "address", cs_cell_text(&rows, 0, 1));
    }
    answer_json(c, 200, j);
}

/* Sets the password and revokes all sessions, because an attacker may hold one. */
static enum cs_rc set_password(struct call *c, struct password_link *l, const char *password,
                               struct cs_err *err)
{
    Cs__Accounts__Account *m = l->account;
    const Cs__Accounts__Account before = *m;
    CS_TRY(passwords_hash(c, password, &m->password_hash, err));
    m->password_at_ms = cs_now_ms();
    m->password_by_mail = !l->link->invitation;
    if (l->link->resets_second_factor)
        account_clear_second_factors(m);
    CS_TRY(account_write(c, m, err));
    activity_record(c, CS_ACTION_PASSWORD_SET, m->user_id,
                    l->link->invitation ? "invitation" : "reset-link");
    if (l->link->resets_second_factor)
        activity_record_factor_reset(c, &before);
    return session_close_all(c, m->user_id, NULL, err);
}

/* Handles {"token"} by describing the link's user. With "password", it also sets their password. */
void handle_password_link(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    struct password_link l = {0};
    const char *token = json_fields_text(&f, "token", MAX_LINK, true);
    const char *password = json_fields_text(&f, "password", 4096, false);
    if (password != NULL && cs_password_validate(password, &err) != CS_OK)
        json_fields_error(&f, "password", "%s", err.msg);
    if (!json_fields_finish(&f) || !password_link_verify(c, token, &l))
        return;
    if (password == NULL) {
        describe(c, &l);
        return;
    }
    err.rc = set_password(c, &l, password, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    cs_log_info("account.password", CS_KS("user", l.user->slug),
                CS_KS("by", l.link->invitation ? "invitation" : "mail"));
    describe(c, &l);
    passkey_publish(c, l.account);
}

/* --- forgotten passwords ------------------------------------------------------------------------
 */

/* The response does not reveal whether the address has an account. */
void handle_password_reset(struct call *c)
{
    struct json_fields f = {.c = c};
    struct account_person people[ACCOUNTS_MAX];
    size_t n = 0;
    const char *address = json_fields_text(&f, "address", 254, true);
    if (!json_fields_finish(&f) || !login_throttle_allow(c, address))
        return;
    login_throttle_count_failure(c, address); /* counted to limit the number of mails */
    struct cs_err err = {0};
    err.rc = account_find_by_email(c, address, NULL, people, &n, &err);
    for (size_t i = 0; i < n && err.rc == CS_OK; i++) {
        const struct password_link_options o = {.user = people[i].user};
        Cs__Accounts__Account *m = NULL;
        int64_t until = 0;
        err.rc = call_take_db(c, &err);
        if (err.rc == CS_OK)
            err.rc = account_read(c, people[i].user_id, &m, &err);
        if (err.rc == CS_OK && m->password_hash[0] != '\0')
            err.rc = password_link_send(c, &o, &until, &err);
    }
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else
        answer_json(c, 202, json_object());
}

/* --- changing a password ---------------------------------------------------------------------- */

/* Verifies the current password, or the body's passkey if 'password' is NULL. An account without a
 * password gets its first one only by invitation. Returns false after it answered the call. */
static bool confirm_identity(struct call *c, const Cs__Accounts__Account *m, const char *password)
{
    struct cs_err err = {0};
    bool right = false;
    if (password == NULL && m->password_hash[0] != '\0')
        return passkey_challenge_confirm(c, m);
    if (password != NULL)
        err.rc = passwords_verify(c, password, m->password_hash, &right, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
    } else if (!right) {
        login_throttle_count_failure(c, c->who.user->id);
        answer_problem(c, 400, "account.password", "password", "the password is incorrect");
    }
    return err.rc == CS_OK && right;
}

/* Handles PUT Me/Password {"password", "newPassword"}, and revokes the user's other sessions. */
void handle_password_change(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    Cs__Accounts__Account *m = NULL;
    const bool by_passkey = json_fields_object(&f, "passkey") != NULL;
    const char *old = json_fields_text(&f, "password", 4096, !by_passkey);
    const char *new = json_fields_text(&f, "newPassword", 4096, true);
    if (new != NULL && cs_password_validate(new, &err) != CS_OK)
        json_fields_error(&f, "newPassword", "%s", err.msg);
    if (!json_fields_finish(&f) || !login_throttle_allow(c, c->who.user->id))
        return;
    err.rc = account_read(c, c->who.user->id, &m, &err);
    if (err.rc == CS_OK && !confirm_identity(c, m, old))
        return;
    if (err.rc == CS_OK)
        err.rc = passwords_hash(c, new, &m->password_hash, &err);
    if (err.rc == CS_OK) {
        m->password_at_ms = cs_now_ms();
        err.rc = account_write(c, m, &err);
    }
    if (err.rc == CS_OK)
        activity_record(c, CS_ACTION_PASSWORD_CHANGED, c->who.user->id, NULL);
    if (err.rc == CS_OK)
        err.rc = session_close_all(c, c->who.user->id, c->who.session->session_id, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else
        answer_json(c, 200, json_object());
}
