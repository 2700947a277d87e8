/* Derives the principal from a call's headers; see authenticate.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "authenticate.h"

#include "accounts.h"
#include "base/clock.h"
#include "base/guard.h"
#include "ci_identity.h"
#include "config/api_token.h"
#include "crypto/hash.h"
#include "http/access_log.h"
#include "http/answer.h"
#include "sessions.h"
#include "token_usage.h"
#include "two_factor_rule.h"

#include <string.h>
#include <strings.h>

enum { MAX_TOKEN_TEXT = 512 };

/* Hashes the first token of "token" or "token:tbs-token". Tokens are looked up only by hash. */
static bool token_hash(const char *token, uint8_t out[CS_SHA256_SIZE])
{
    const size_t n = strcspn(token, ": \t");
    if (n == 0 || n > MAX_TOKEN_TEXT)
        return false;
    cs_sha256(token, n, out);
    return true;
}

/* 'sha256' is the hash of the presented secret, which may be the one from before a rotation. */
static bool is_token_valid(const Cs__Config__Token *t, struct cs_bytes sha256, int64_t now_ms)
{
    const bool former = !cs_bytes_eq(cs_field_bytes(&t->sha256), sha256);
    return !CS_GUARD("gateway-token-revoked") ||
           (!t->revoked && (t->expires_at_ms == 0 || now_ms < t->expires_at_ms) &&
            (!former || now_ms < t->former_until_ms));
}

static bool is_network_allowed(const struct call *c, const Cs__Config__Token *t)
{
    char client[CALLER_ADDRESS];
    access_client(c, client);
    return caller_in_networks(t->networks, t->n_networks, client) ||
           !CS_GUARD("gateway-token-network");
}

static bool covers(const Cs__Config__Token *t, const char *policy_id)
{
    size_t i = 0;
    if (t == NULL || t->n_policy_ids == 0 || !CS_GUARD("gateway-token-policies"))
        return true;
    while (i < t->n_policy_ids && strcmp(t->policy_ids[i], policy_id) != 0)
        i++;
    return i < t->n_policy_ids;
}

bool authenticate_covers_policy(const struct call *c, const char *policy_id)
{
    return covers(c->who.token, policy_id);
}

static void set_user(struct call *c, const Cs__Config__User *u)
{
    c->who.user = u;
    cs__common__principal__init(&c->who.id);
    c->who.id.user_id = u->id;
    c->who.id.is_ci = u->is_ci;
    c->who.id.responsible_user_id = u->responsible_user_id;
    c->known = true;
}

/* A token that is restricted to signing policies has its user's rights there, but no
 * administrative roles. */
static const Cs__Config__User *without_roles(struct call *c, const Cs__Config__User *u)
{
    Cs__Config__User *narrow = cs_arena_memdup(c->a, u, sizeof(*u));
    if (narrow != NULL)
        narrow->n_roles = 0;
    return narrow;
}

/* Finds a currently valid API token and its user. */
static bool find_token(struct call *c, const char *text, const Cs__Config__Token **found,
                       const Cs__Config__User **whose)
{
    uint8_t sha256[CS_SHA256_SIZE];
    struct view_entity token;
    struct view_entity user;
    struct view *v = c->g->view;
    if (!token_hash(text, sha256) ||
        view_token(v, cs_bytes(sha256, sizeof(sha256)), c->a, &token, NULL) != CS_OK)
        return false;
    const Cs__Config__Token *t = (const Cs__Config__Token *)token.message;
    if (!is_token_valid(t, cs_bytes(sha256, sizeof(sha256)), cs_now_ms()) ||
        !is_network_allowed(c, t) ||
        view_get(v, CS__CONFIG__ENTITY_KIND__ENTITY_USER, t->user_id, false, c->a, &user, NULL) !=
            CS_OK)
        return false;
    const Cs__Config__User *u = (const Cs__Config__User *)user.message;
    if (u->disabled || (CS_GUARD("gateway-revoked-early") && (token.ends || user.ends)))
        return false;
    /* An administrator of one organization must not be able to create tokens for another's
     * users. */
    if (CS_GUARD("gateway-token-organization") &&
        strcmp(token.organization, user.organization) != 0)
        return false;
    *found = t;
    *whose = u;
    return true;
}

static bool by_token(struct call *c, const char *text)
{
    const Cs__Config__Token *t = NULL;
    const Cs__Config__User *u = NULL;
    if (!find_token(c, text, &t, &u))
        return false;
    const Cs__Config__User *as = t->n_policy_ids > 0 ? without_roles(c, u) : u;
    if (as == NULL)
        return false;
    set_user(c, as);
    c->who.token = t;
    c->who.key = t->id;
    c->who.id.token_id = t->id;
    token_usage_record(c->g->auth.token_usage, t->id);
    return true;
}

bool authenticate_second_token(struct call *c, const char *policy_id, struct second_token *out)
{
    const Cs__Config__Token *t = NULL;
    const Cs__Config__User *u = NULL;
    const char *colon =
        strchr(c->who.token == NULL ? "" : http_header(c->http, "Authorization"), ':');
    if (colon == NULL || colon[1] == '\0')
        return false;
    *out = (struct second_token){.token_id = ""};
    if (find_token(c, colon + 1, &t, &u) && covers(t, policy_id)) {
        *out = (struct second_token){.user = u, .token_id = t->id};
        token_usage_record(c->g->auth.token_usage, t->id);
    }
    return true;
}

void authenticate_for_policy(struct call *c, const char *policy_id)
{
    const struct trusted_build *b = c->who.build;
    for (size_t i = 0; b != NULL && i < b->n; i++) {
        if (strcmp(b->policy_ids[i], policy_id) == 0)
            set_user(c, b->users[i]);
    }
}

/* A build gets the rights of a token that is restricted to its policies. Its calls count toward
 * its CI user's rate limit. */
static void by_identity_token(struct call *c, const char *text)
{
    const struct trusted_build *b = ci_identity_authenticate(c, text);
    if (b == NULL)
        return;
    Cs__Config__Token *t = cs_arena_alloc(c->a, sizeof(*t));
    size_t i = 0;
    while (i < b->n && (b->users[i] = without_roles(c, b->users[i])) != NULL)
        i++;
    if (t == NULL || i < b->n) {
        answer_later(c, "out of memory");
        return;
    }
    c->who.build = b;
    set_user(c, b->users[0]);
    cs__config__token__init(t);
    t->name = cs_field_text(b->build.repository);
    t->policy_ids = b->policy_ids;
    t->n_policy_ids = b->n;
    t->expires_at_ms = b->expires_at_ms;
    c->who.token = t;
    c->who.key = c->who.user->id;
}

static enum cs_rc by_session(struct call *c, struct cs_err *err)
{
    const Cs__Accounts__Session *s = NULL;
    CS_TRY(session_find(c, &s, err));
    const Cs__Config__User *u = account_user(c, s->user_id);
    if (u == NULL)
        return CS_NOT_FOUND;
    set_user(c, u);
    c->who.session = s;
    c->who.key = s->session_id;
    c->who.id.session_id = s->session_id;
    return CS_OK;
}

static bool is_mutating(const struct call *c)
{
    const char *method = http_method(c->http);
    return strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0;
}

/* Detects a "Bearer cst_..." token with missing or altered characters. */
static bool is_mistyped(struct call *c, const char *header)
{
    const char *token = header == NULL ? "" : header + 7 + strspn(header + 7, " ");
    const char *text = cs_arena_strndup(c->a, token, strcspn(token, ": \t"));
    return text != NULL && cs_api_token_is_mistyped(text);
}

/* Every rejected API token gets the same text, so that it is true whatever the cause, and does not
 * reveal whether the token ever existed. 'header' is NULL if the call had no bearer token. */
static void answer_unknown(struct call *c, const char *header, bool had_cookie)
{
    http_reply_header(c->http, "WWW-Authenticate", "Bearer");
    if (is_mistyped(c, header))
        answer_problem(c, 401, "token.mistyped", NULL,
                       "authentication failed: the API token is invalid, expired or revoked");
    else if (header != NULL)
        answer_problem(c, 401, "token.unknown", NULL,
                       "authentication failed: the API token is invalid, expired or revoked");
    else if (had_cookie)
        answer_problem(c, 401, "session.ended", NULL,
                       "you are not signed in, or your session has expired; sign in again");
    else
        answer_problem(
            c, 401, "token.unknown", NULL,
            "authentication is required: send an API token as 'Authorization: Bearer <token>'");
}

bool authenticate(struct call *c)
{
    struct cs_err err = {0};
    const char *header = http_header(c->http, "Authorization");
    if (header != NULL && strncasecmp(header, "Bearer ", 7) == 0) {
        const char *text = header + 7 + strspn(header + 7, " ");
        if (ci_identity_is_token(text))
            by_identity_token(c, text);
        else if (!by_token(c, text))
            answer_unknown(c, header, false);
        return c->known;
    }
    err.rc = by_session(c, &err);
    if (err.rc == CS_RETRY && c->cookie != NULL) {
        answer_error(c, &err);
    } else if (err.rc != CS_OK) {
        answer_unknown(c, NULL, c->cookie != NULL);
    } else if (is_mutating(c) && CS_GUARD("gateway-csrf") && !session_check_csrf(c)) {
        answer_problem(
            c, 403, "session.csrf", NULL,
            "this call requires the X-CSRF-Token header; get its value from GET /Api/v1/Me");
        c->known = false;
    }
    return c->known;
}

static bool build_still_valid(struct call *c)
{
    const struct trusted_build *b = c->who.build;
    for (size_t i = 0; i < b->n; i++) {
        struct view_entity user;
        if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, b->users[i]->id, false, c->a,
                     &user, NULL) != CS_OK ||
            user.ends || ((const Cs__Config__User *)user.message)->disabled)
            return false;
    }
    return b->expires_at_ms == 0 || cs_now_ms() < b->expires_at_ms;
}

bool authenticate_still_valid(const struct call *c, struct cs_arena *scratch)
{
    const Cs__Config__Token *token = NULL;
    const Cs__Config__User *user = NULL;
    struct call again = *c;
    again.a = scratch;
    if (c->who.build != NULL)
        return build_still_valid(&again);
    if (c->who.session != NULL)
        return account_user(&again, c->who.user->id) != NULL && session_is_open(&again) &&
               !two_factor_missing(&again);
    const char *header = http_header(c->http, "Authorization");
    return header != NULL &&
           find_token(&again, header + 7 + strspn(header + 7, " "), &token, &user);
}
