/* Handles POST Sessions, the sign-in with e-mail address, password and, if the account has one,
 * a second factor. Also handles POST Sessions/Passkey, the sign-in with a passkey alone.
 * SPDX-License-Identifier: Apache-2.0 */
#include "accounts.h"
#include "activity/record.h"
#include "base/guard.h"
#include "base/log.h"
#include "crypto/hash.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/json_fields.h"
#include "login_throttle.h"
#include "model/factors.h"
#include "passkey_challenge.h"
#include "passkey_publish.h"
#include "passwords.h"
#include "second_factor.h"
#include "sessions.h"
#include "users/me.h"

#include <string.h>

/* One sign-in attempt. */
struct attempt {
    const char *address;
    const char *password;
    const char *code;
    const char *organization_id;
    bool has_passkey; /* the body has a passkey assertion */
    struct account_person person;
    Cs__Accounts__Account *account;
    json_t *places; /* the organizations in which the password matches */
};

static void refuse(struct call *c, const struct attempt *t, const char *code, const char *detail)
{
    login_throttle_count_failure(c, t->address);
    if (t->password == NULL) /* the user handle of a passkey is unverified input */
        activity_record_failed_sign_in(c, t->person.user == NULL ? NULL : t->person.user_id, NULL,
                                       NULL, CS_FACTOR_PASSKEY);
    else
        activity_record_failed_sign_in(c, t->person.user_id, t->address, t->organization_id,
                                       t->account == NULL ? "password" : "second-factor");
    cs_log_info("signin.refused", CS_KS("code", code),
                CS_KS("user", t->person.user == NULL ? "" : t->person.user->slug));
    http_reply_header(c->http, "WWW-Authenticate", "Bearer");
    answer_problem(c, 401, code, NULL, "%s", detail);
}

/* An address may have accounts in several organizations, and the password selects among them. An
 * unknown address also costs one hash, so that timing does not reveal it. */
static enum cs_rc find_person(struct call *c, struct attempt *t, struct cs_err *err)
{
    struct account_person people[ACCOUNTS_MAX];
    size_t n = 0;
    bool right = false;
    CS_TRY(account_find_by_email(c, t->address, t->organization_id, people, &n, err));
    for (size_t i = 0; i < n; i++) {
        Cs__Accounts__Account *m = NULL;
        CS_TRY(account_read(c, people[i].user_id, &m, err));
        CS_TRY(passwords_verify(c, t->password, m->password_hash, &right, err));
        if (!right)
            continue;
        t->person = people[i];
        t->account = m;
        json_array_append_new(t->places, me_organization(c, people[i].user->organization_id));
    }
    return n > 0 ? CS_OK : passwords_verify(c, t->password, NULL, &right, err);
}

/* The password was correct, so this is not a failed attempt. */
static void ask_for_second(struct call *c, const Cs__Accounts__Account *m)
{
    const bool has_app = m->totp_secret.len > 0;
    const char *code = has_app ? "session.code_missing" : "session.passkey_missing";
    const char *detail =
        has_app
            ? "two-factor authentication is required; enter the code from your authenticator app"
            : "two-factor authentication is required; use your passkey in a browser. On the "
              "command line, use an API token or add an authenticator app to your profile";
    json_t *prompt = NULL;
    http_reply_header(c->http, "WWW-Authenticate", "Bearer");
    if (m->n_passkeys > 0 &&
        passkey_challenge_issue(c, PASSKEY_SECOND_FACTOR, m, &prompt, NULL) == CS_OK)
        answer_problem_with(c, 401, code, "passkey", prompt, detail);
    else
        answer_problem(c, 401, code, NULL, "%s", detail);
}

/* Adds the passkey to 'o' if its assertion is valid. Returns false after it answered the call. */
static bool check_passkey(struct call *c, const struct attempt *t, enum passkey_purpose purpose,
                          const struct passkey_response *response, struct session_factors *o)
{
    struct cs_err err = {0};
    err.rc = passkey_challenge_verify(c, purpose, t->account, response, &err);
    if (err.rc == CS_DENIED)
        refuse(c, t, err.code, err.msg);
    else if (err.rc != CS_OK)
        answer_error(c, &err);
    else
        o->with[o->n++] = CS_FACTOR_PASSKEY;
    return err.rc == CS_OK;
}

/* Verifies the second factor, if any. Returns false after it answered the call. */
static bool check_second(struct call *c, struct attempt *t, struct session_factors *o)
{
    struct cs_err err = {0};
    const char *factor = NULL;
    struct passkey_response response;
    if (!account_has_second_factor(t->account))
        return true;
    if (t->has_passkey)
        return passkey_json_read(c, &response) &&
               check_passkey(c, t, PASSKEY_SECOND_FACTOR, &response, o);
    if (t->code == NULL || t->account->totp_secret.len == 0) {
        ask_for_second(c, t->account);
        return false;
    }
    const size_t recovery = t->account->n_recovery_sha256;
    err.rc = second_factor_verify(c, t->account, t->code, &factor, &err);
    if (err.rc == CS_OK && t->account->n_recovery_sha256 != recovery)
        err.rc = account_write(c, t->account, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else if (factor == NULL)
        refuse(c, t, "session.code_wrong",
               "the code is incorrect or has expired; wait for the next code, and check that your "
               "device's clock is correct");
    else
        o->with[o->n++] = factor;
    return factor != NULL && err.rc == CS_OK;
}

static void open_session(struct call *c, const struct attempt *t, const struct session_factors *o)
{
    struct cs_err err = {0};
    const Cs__Accounts__Session *s = NULL;
    err.rc = session_open(c, o, &s, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    me_set_principal(c, t->person.user, s);
    activity_record_sign_in(c, s);
    cs_log_info("signin.opened", CS_KS("user", t->person.user->slug),
                CS_KS("session", s->session_id), CS_KS("with", o->with[o->n - 1]));
    json_t *me = me_document(c, t->account);
    passkey_publish(c, t->account);
    answer_json(c, 200, me);
}

static void sign_in_with_password(struct call *c, struct attempt *t)
{
    struct session_factors o = {.user_id = t->person.user_id, .with = {CS_FACTOR_PASSWORD}, .n = 1};
    if (check_second(c, t, &o))
        open_session(c, t, &o);
}

void handle_signin(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    struct attempt t = {.address = json_fields_text(&f, "address", 254, true),
                        .password = json_fields_text(&f, "password", 4096, true),
                        .code = json_fields_text(&f, "code", 64, false),
                        .has_passkey = json_fields_object(&f, "passkey") != NULL,
                        .organization_id = json_fields_id(&f, "organizationId", false)};
    if (!json_fields_finish(&f) || !login_throttle_allow(c, t.address))
        return;
    t.places = json_array();
    err.rc = find_person(c, &t, &err);
    const size_t found = json_array_size(t.places);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else if (found == 0)
        refuse(c, &t, "session.refused", "incorrect e-mail or password");
    else if (found > 1)
        answer_problem_with(c, 409, "session.which_organization", "organizations",
                            json_incref(t.places),
                            "this e-mail and password match accounts in several organizations; "
                            "choose one (organizationId)");
    else
        sign_in_with_password(c, &t);
    json_decref(t.places);
}

/* The user handle is the user's id. An unknown or disabled user gets the same response as an
 * unknown passkey. */
void handle_passkey_signin(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    struct passkey_response response;
    char user_id[CS_UUID_TEXT] = "";
    Cs__Accounts__Account none = CS__ACCOUNTS__ACCOUNT__INIT;
    struct attempt t = {.account = &none};
    struct session_factors o = {.user_id = user_id};
    json_fields_object(&f, "passkey");
    if (!json_fields_finish(&f) || !passkey_json_read(c, &response))
        return;
    if (response.user_handle.len == CS_UUID_TEXT - 1)
        memcpy(user_id, response.user_handle.ptr, response.user_handle.len);
    /* Failures count per credential. User ids are public, and must not let others lock a user
     * out. */
    char credential[2 * CS_SHA256_SIZE + 1];
    cs_sha256_hex(response.credential_id.ptr, response.credential_id.len, credential);
    t.address = credential;
    if (!login_throttle_allow(c, t.address))
        return;
    t.person = (struct account_person){
        .user_id = user_id, .user = cs_uuid_valid(user_id) ? account_user(c, user_id) : NULL};
    if (t.person.user != NULL)
        err.rc = account_read(c, user_id, &t.account, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else if (check_passkey(c, &t, PASSKEY_SIGN_IN, &response, &o) && t.person.user != NULL)
        open_session(c, &t, &o);
}
