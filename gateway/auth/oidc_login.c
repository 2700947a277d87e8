/* Implements sign-in with an OpenID Connect provider: the redirect to the provider, its
 * callback, and the return to the web page or CLI that started it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "accounts.h"
#include "activity/record.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/cookies.h"
#include "http/json_fields.h"
#include "login_throttle.h"
#include "model/factors.h"
#include "oidc_providers.h"
#include "passkey_publish.h"
#include "password_links.h"
#include "port/cache.h"
#include "sealing_keys.h"
#include "sessions.h"
#include "users/me.h"

#include <string.h>

#define COOKIE "countersign-journey"
enum {
    LOGIN_TIMEOUT_S = 15 * 60,
    HANDOVER_S = 60,
    SECRET = 32,
    MAX_RETURN_URL = 600,
    MOST_LINK = 2048
};

void handle_oidc_providers(struct call *c)
{
    json_t *list = json_array();
    const struct oidc_provider *p = NULL;
    for (size_t i = 0; c->g->auth.sealing_keys != NULL &&
                       (p = oidc_providers_at(c->g->auth.oidc_providers, i)) != NULL;
         i++)
        json_array_append_new(list, json_pack("{s:s,s:s}", "provider", p->slug, "name", p->name));
    answer_json(c, 200, json_pack("{s:o}", "providers", list));
}

static const struct oidc_provider *provider_of(struct call *c)
{
    const struct oidc_provider *p = oidc_providers_find(c->g->auth.oidc_providers, c->route.pool);
    if (p == NULL)
        answer_problem(c, 403, "provider.none", NULL, "unknown identity provider");
    return p;
}

static const char *redirect_uri(struct call *c, const struct oidc_provider *p)
{
    const char *uri =
        cs_arena_printf(c->a, "%s/Api/v1/Providers/%s/Callback", c->g->public_url, p->slug);
    return uri == NULL ? "" : uri;
}

/* Returns an arena copy for a protobuf field. It yields "" rather than NULL. */
static char *copy_text(struct call *c, const char *text)
{
    static char none[] = "";
    char *copy = text == NULL ? NULL : cs_arena_strdup(c->a, text);
    return copy == NULL ? none : copy;
}

static char *random_text(struct call *c)
{
    uint8_t bytes[SECRET];
    cs_random(bytes, sizeof(bytes));
    CS_AUTO_STR text = cs_base64url_encode(bytes, sizeof(bytes));
    return copy_text(c, text);
}

/* --- redirect to the provider ----------------------------------------------------------------- */

/* Accepts only a path on this site or, for the CLI, a loopback URL (RFC 8252). */
static bool is_return_url(const char *then, bool command_line)
{
    static const char local[] = "http://127.0.0.1:";
    for (const char *p = then; *p != '\0'; p++) {
        if (*p <= ' ' || *p > '~' || *p == '\\')
            return false;
    }
    if (!command_line)
        return then[0] == '/' && then[1] != '/';
    const char *port = then + sizeof(local) - 1;
    const size_t digits = cs_str_starts(then, local) ? strspn(port, "0123456789") : 0;
    return digits > 0 && digits <= 5 && strcmp(port + digits, "/") == 0;
}

/* Handles POST Providers/{name}/SignIn, which returns the provider's URL for the browser. */
void handle_oidc_start(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    Cs__Accounts__State s = CS__ACCOUNTS__STATE__INIT;
    const char *sealed = NULL;
    const char *address = NULL;
    const char *then = json_fields_text(&f, "then", MAX_RETURN_URL, false);
    const char *link = json_fields_text(&f, "link", MOST_LINK, false);
    const char *challenge = json_fields_text(&f, "challenge", 64, false);
    const struct oidc_provider *p = NULL;
    if (then != NULL && !is_return_url(then, challenge != NULL))
        json_fields_error(&f, "then",
                          "must be a path on this site or, with 'challenge', a URL such as "
                          "http://127.0.0.1:PORT/");
    if (!json_fields_finish(&f) || (p = provider_of(c)) == NULL)
        return;
    s.provider = copy_text(c, p->slug);
    s.state = random_text(c);
    s.nonce = random_text(c);
    s.verifier = random_text(c);
    s.expires_at_s = cs_now_ms() / 1000 + LOGIN_TIMEOUT_S;
    s.then = copy_text(c, then == NULL ? "/" : then);
    s.link = copy_text(c, link);
    s.challenge = copy_text(c, challenge);
    const struct cs_openid_login j = {.redirect_uri = redirect_uri(c, p),
                                      .state = s.state,
                                      .nonce = s.nonce,
                                      .verifier = s.verifier};
    err.rc = cs_openid_authorization_url(p->openid, &j, c->a, &address, &err);
    if (err.rc == CS_OK)
        err.rc = sealing_keys_seal_text(c->g->auth.sealing_keys, SEALED_STATE, &s.base, c->a,
                                        &sealed, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    cookie_set(c, COOKIE, sealed, LOGIN_TIMEOUT_S);
    answer_json(c, 200, json_pack("{s:s}", "location", address));
}

/* --- the callback ----------------------------------------------------------------------------- */

/* Returns the state of the sign-in that this browser started with this provider. If there is
 * none, answers 403 and returns NULL. */
static const Cs__Accounts__State *read_login_state(struct call *c, const struct oidc_provider *p)
{
    ProtobufCMessage *m = NULL;
    const char *sealed = cookie_get(c, COOKIE);
    const char *state = http_query(c->http, "state");
    if (sealed != NULL && sealing_keys_unseal_text(c->g->auth.sealing_keys, SEALED_STATE, sealed,
                                                   c->a, &m, NULL) != CS_OK)
        m = NULL;
    const Cs__Accounts__State *s = (const Cs__Accounts__State *)m;
    if (s != NULL && strcmp(s->provider, p->slug) == 0 && cs_now_ms() / 1000 < s->expires_at_s &&
        ((state != NULL && strcmp(state, s->state) == 0) || !CS_GUARD("gateway-journey-state")))
        return s;
    answer_problem(c, 403, "provider.journey", NULL,
                   "this sign-in has expired or was started in another browser; sign in again");
    return NULL;
}

/* Links the identity to the account and stores the account. */
static enum cs_rc link_identity(struct call *c, const struct oidc_provider *p,
                                const struct cs_openid_person *who, Cs__Accounts__Account *m,
                                struct cs_err *err)
{
    Cs__Accounts__Identity *one = cs_arena_alloc(c->a, sizeof(*one));
    Cs__Accounts__Identity **all =
        cs_arena_alloc(c->a, (m->n_identities + 1) * sizeof(*m->identities));
    if (one == NULL || all == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs__accounts__identity__init(one);
    one->issuer = copy_text(c, who->issuer);
    one->subject = copy_text(c, who->subject);
    one->provider = copy_text(c, p->slug);
    one->bound_at_ms = cs_now_ms();
    for (size_t i = 0; i < m->n_identities; i++)
        all[i] = m->identities[i];
    all[m->n_identities++] = one;
    m->identities = all;
    CS_TRY(account_write(c, m, err));
    activity_record(c, CS_ACTION_IDENTITY_LINKED, m->user_id, p->slug);
    cs_log_info("account.identity", CS_KS("user", m->user_id), CS_KS("provider", p->slug));
    return CS_OK;
}

static enum cs_rc unknown_user_error(struct cs_err *err, const struct oidc_provider *p)
{
    return cs_err_code(err, CS_INVALID, "provider.unknown",
                       "you signed in to %s, but no Countersign account is linked to that "
                       "identity; open the link in your invitation and choose %s there",
                       p->name, p->name);
}

static enum cs_rc refuse_unverified(struct cs_err *err, const struct oidc_provider *p)
{
    cs_log_warn("signin.email_unverified", CS_KS("provider", p->slug));
    return cs_err_code(err, CS_INVALID, "provider.unknown",
                       "%.60s did not confirm that your e-mail address is verified, so it cannot "
                       "identify your account. Ask an administrator for an invitation, open its "
                       "link, and choose %.60s there",
                       p->name, p->name);
}

static enum cs_rc refuse_existing_account(struct cs_err *err, const struct oidc_provider *p)
{
    return cs_err_code(err, CS_INVALID, "provider.unknown",
                       "your account already has a password or another linked identity. Sign in "
                       "with that. To add %.60s, ask an administrator for a new invitation, open "
                       "its link, and choose %.60s there",
                       p->name, p->name);
}

/* Without an invitation, a verified address in one of the provider's domains identifies a user.
 * This works only for a user's first sign-in: later it would bypass their password and second
 * factor. */
static enum cs_rc find_by_address(struct call *c, const struct oidc_provider *p,
                                  const struct cs_openid_person *who, const char **user_id,
                                  struct cs_err *err)
{
    struct account_person people[ACCOUNTS_MAX];
    Cs__Accounts__Account *m = NULL;
    size_t n = 0;
    if (who->email_unavailable)
        return cs_err_code(err, CS_RETRY, "provider.away",
                           "%.60s did not return your e-mail address because its userinfo endpoint "
                           "is unavailable; try again later",
                           p->name);
    if (!oidc_provider_has_domain(p, who->email) && CS_GUARD("gateway-provider-domain"))
        return unknown_user_error(err, p);
    if (!oidc_provider_verified_email(p, who))
        return refuse_unverified(err, p);
    CS_TRY(account_find_by_email(c, who->email, NULL, people, &n, err));
    if (n != 1)
        return unknown_user_error(err, p);
    CS_TRY(account_read(c, people[0].user_id, &m, err));
    if ((m->password_hash[0] != '\0' || m->n_identities > 0) && CS_GUARD("provider-first-sign-in"))
        return refuse_existing_account(err, p);
    *user_id = people[0].user_id;
    return link_identity(c, p, who, m, err);
}

/* Links the identity to the invited user's account. Returns false after it answered the call. */
static bool accept_invitation(struct call *c, const struct oidc_provider *p,
                              const struct cs_openid_person *who, const char *link,
                              const char **user_id)
{
    struct cs_err err = {0};
    struct password_link l = {0};
    if (!password_link_verify(c, link, &l))
        return false;
    const Cs__Accounts__Account before = *l.account;
    if (before.password_hash[0] != '\0') /* it stays valid, and may be an earlier holder's */
        l.account->address_confirmed_since = 0;
    if (!l.link->invitation) /* mailbox access alone is enough to get a reset link */
        err.rc = unknown_user_error(&err, p);
    if (err.rc == CS_OK && l.link->resets_second_factor)
        account_clear_second_factors(l.account);
    if (err.rc == CS_OK)
        err.rc = link_identity(c, p, who, l.account, &err);
    if (err.rc == CS_OK && l.link->resets_second_factor)
        activity_record_factor_reset(c, &before);
    if (err.rc == CS_OK)
        err.rc = session_close_all(c, l.user->id, NULL, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else
        passkey_publish(c, l.account);
    *user_id = l.user->id;
    return err.rc == CS_OK;
}

/* Returns the user for this identity. If none may sign in, answers the call and returns NULL. */
static const struct Cs__Config__User *find_user(struct call *c, const struct oidc_provider *p,
                                                const struct cs_openid_person *who,
                                                const char *link)
{
    struct cs_err err = {0};
    Cs__Accounts__Account *m = NULL;
    const char *user_id = NULL;
    err.rc = account_of_identity(c, who->issuer, who->subject, &m, &err);
    if (err.rc == CS_OK)
        user_id = m->user_id;
    else if (err.rc == CS_NOT_FOUND && link[0] != '\0') {
        if (!accept_invitation(c, p, who, link, &user_id))
            return NULL;
        err.rc = CS_OK;
    } else if (err.rc == CS_NOT_FOUND)
        err.rc = find_by_address(c, p, who, &user_id, &err);
    const struct Cs__Config__User *u = err.rc == CS_OK ? account_user(c, user_id) : NULL;
    if (u == NULL && err.rc == CS_OK)
        err.rc = unknown_user_error(&err, p);
    if (err.rc == CS_INVALID || err.rc == CS_DENIED)
        activity_record_failed_sign_in(c, user_id, NULL, NULL, CS_FACTOR_IDENTITY);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return u;
}

static void redirect(struct call *c, const char *to)
{
    http_reply_header(c->http, "Location", to);
    http_reply_header(c->http, "Cache-Control", "no-store");
    http_reply(c->http, 302, "text/plain", cs_bytes_str(""));
}

/* A web page gets the session. The CLI gets a code that it redeems for one. */
static enum cs_rc finish(struct call *c, const Cs__Accounts__State *s,
                         const struct Cs__Config__User *u, struct cs_err *err)
{
    const struct session_factors o = {.user_id = u->id, .with = {CS_FACTOR_IDENTITY}, .n = 1};
    const Cs__Accounts__Session *session = NULL;
    Cs__Accounts__Handover h = CS__ACCOUNTS__HANDOVER__INIT;
    const char *code = NULL;
    if (s->challenge[0] == '\0') {
        CS_TRY(session_open(c, &o, &session, err));
        activity_record_sign_in(c, session);
        cs_log_info("signin.opened", CS_KS("user", u->slug), CS_KS("session", session->session_id),
                    CS_KS("with", s->provider));
        redirect(c, s->then);
        return CS_OK;
    }
    h.user_id = u->id;
    h.challenge = s->challenge;
    h.expires_at_s = cs_now_ms() / 1000 + HANDOVER_S;
    CS_TRY(sealing_keys_seal_text(c->g->auth.sealing_keys, SEALED_HANDOVER, &h.base, c->a, &code,
                                  err));
    const char *to = cs_arena_printf(c->a, "%s?code=%s", s->then, code);
    if (to == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    redirect(c, to);
    return CS_OK;
}

/* Handles GET Providers/{name}/Callback, to which the provider redirects the browser. */
void handle_oidc_callback(struct call *c)
{
    struct cs_err err = {0};
    struct cs_openid_person who = {0};
    const struct oidc_provider *p = provider_of(c);
    const Cs__Accounts__State *s = p == NULL ? NULL : read_login_state(c, p);
    const char *code = http_query(c->http, "code");
    const char *refusal = http_query(c->http, "error");
    if (s == NULL)
        return;
    cookie_set(c, COOKIE, "", COOKIE_DELETE);
    if (code == NULL || refusal != NULL) {
        answer_problem(c, 403, "provider.refused", NULL, "sign-in with %s failed: %.200s", p->name,
                       refusal == NULL ? "the provider returned no authorization code" : refusal);
        return;
    }
    const struct cs_openid_login j = {
        .redirect_uri = redirect_uri(c, p), .nonce = s->nonce, .verifier = s->verifier};
    if (!login_throttle_allow(c, s->nonce)) /* in effect per address; each try calls the provider */
        return;
    err.rc = cs_openid_redeem(p->openid, &j, code, c->a, &who, &err);
    if (err.rc == CS_DENIED) { /* the message is safe to pass on */
        login_throttle_count_failure(c, s->nonce);
        activity_record_failed_sign_in(c, NULL, NULL, NULL, CS_FACTOR_IDENTITY);
        answer_problem(c, 403, err.code, NULL, "%s", err.msg);
        return;
    }
    if (err.rc == CS_OK)
        err.rc = call_take_db(c, &err);
    const struct Cs__Config__User *u = err.rc == CS_OK ? find_user(c, p, &who, s->link) : NULL;
    if (err.rc == CS_OK && u == NULL)
        return;
    if (err.rc == CS_OK)
        err.rc = finish(c, s, u, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
}

/* --- the command line ---------------------------------------------------------------------------
 */

static bool verifier_matches(const char *verifier, const char *challenge)
{
    uint8_t sha256[CS_SHA256_SIZE];
    cs_sha256(verifier, strlen(verifier), sha256);
    CS_AUTO_STR text = cs_base64url_encode(sha256, sizeof(sha256));
    return text != NULL && strcmp(text, challenge) == 0;
}

/* Marks the code as used in Redis, so that it works only once across all gateways. */
static enum cs_rc claim(struct call *c, const char *code, struct cs_err *err)
{
    CS_AUTO_BUF taken = CS_BUF_INIT(16);
    char key[CS_CACHE_KEY];
    char hex[2 * CS_SHA256_SIZE + 1];
    const struct cs_cache *cache = c->g->cache;
    cs_sha256_hex(code, strlen(code), hex);
    CS_TRY(cs_strf(key, sizeof(key), err, "handover:%s", hex));
    return cache == NULL ? cs_err_code(err, CS_RETRY, "session.store", "Redis is not configured")
                         : cache->claim(cache->self, key, cs_bytes_str("1"), 2000LL * HANDOVER_S,
                                        &taken, err);
}

/* Handles POST Sessions/Redeem {"code", "verifier"}, which gives the CLI a session after a
 * sign-in in the browser. */
void handle_session_redeem(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    ProtobufCMessage *m = NULL;
    Cs__Accounts__Account *account = NULL;
    const Cs__Accounts__Session *session = NULL;
    const char *code = json_fields_text(&f, "code", MOST_LINK, true);
    const char *verifier = json_fields_text(&f, "verifier", 128, true);
    if (!json_fields_finish(&f))
        return;
    err.rc =
        sealing_keys_unseal_text(c->g->auth.sealing_keys, SEALED_HANDOVER, code, c->a, &m, &err);
    const Cs__Accounts__Handover *h = (const Cs__Accounts__Handover *)m;
    const struct Cs__Config__User *u =
        err.rc == CS_OK && cs_now_ms() / 1000 < h->expires_at_s &&
                (verifier_matches(verifier, h->challenge) || !CS_GUARD("gateway-handover"))
            ? account_user(c, h->user_id)
            : NULL;
    err.rc = u == NULL ? CS_EXISTS : claim(c, code, &err);
    if (err.rc == CS_EXISTS) {
        answer_problem(c, 403, "session.refused", NULL,
                       "this sign-in code is invalid or has expired; sign in again");
        return;
    }
    const struct session_factors o = {
        .user_id = u == NULL ? "" : u->id, .with = {CS_FACTOR_IDENTITY}, .n = 1};
    if (err.rc == CS_OK)
        err.rc = session_open(c, &o, &session, &err);
    if (err.rc == CS_OK)
        err.rc = account_read(c, o.user_id, &account, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    me_set_principal(c, u, session);
    activity_record_sign_in(c, session);
    cs_log_info("signin.opened", CS_KS("user", u->slug), CS_KS("session", session->session_id),
                CS_KS("with", "handover"));
    answer_json(c, 200, me_document(c, account));
}
