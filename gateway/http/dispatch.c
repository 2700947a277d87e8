/* From a call to its handler: route, token, organisation; small bodies are collected here.
 * SPDX-License-Identifier: Apache-2.0 */
#include "access_log.h"
#include "answer.h"
#include "auth/authenticate.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "github/github.h"
#include "keys/freeze.h"
#include "metrics.h"
#include "rate_limit.h"

#include <string.h>
#include <strings.h>

enum { MAX_JSON = 256 * 1024, MAX_CONFIGURATION = 16 << 20 };

/* What a handler finds when it begins; else the call was answered already. */
enum needs {
    VIEW = 1,      /* the configuration was read */
    TOKEN = 2,     /* c->who: of this organisation */
    JSON = 4,      /* c->json: the body */
    DATABASE = 8,  /* c->db */
    ACCOUNTS = 16, /* people can sign in here */
    SESSION = 32,  /* c->who is signed in: a token is not enough */
    CALLER = VIEW | TOKEN,
    OWN_ACCOUNT = CALLER | ACCOUNTS | SESSION | JSON | DATABASE
};

static const struct handler {
    enum route_id id;
    const char *name; /* in metrics */
    unsigned needs;
    void (*end)(struct call *c);
    void (*begin)(struct call *c); /* before the body; NULL: nothing to do */
} handlers[] = {
    {ROUTE_SUBMIT, "submit", CALLER, submit_end, submit_begin},
    {ROUTE_EXPECT, "submit", CALLER, submit_end, submit_begin},
    {ROUTE_LINKED, "submit", CALLER, submit_end, submit_begin},
    {ROUTE_RESUBMIT, "submit", CALLER, submit_end, submit_begin},
    {ROUTE_UPLOAD, "upload", CALLER, handle_upload, begin_upload},
    {ROUTE_LIST, "list", CALLER, handle_request_list, NULL},
    {ROUTE_SIGN_HASH, "sign_hash", CALLER | JSON, hash_end, NULL},
    {ROUTE_GITHUB_SUBMIT, "github", CALLER, handle_github_submit, NULL},
    {ROUTE_REQUEST, "request", CALLER, status_end, NULL},
    {ROUTE_STATUS, "status", CALLER, status_end, NULL},
    {ROUTE_SIGNED, "signed_artifact", CALLER | DATABASE, artifact_end, NULL},
    {ROUTE_UNSIGNED, "unsigned_artifact", CALLER | DATABASE, artifact_end, NULL},
    {ROUTE_SETTINGS, "build_settings", CALLER | DATABASE, artifact_end, NULL},
    {ROUTE_CONTENTS, "contents", CALLER | DATABASE, handle_contents, NULL},
    {ROUTE_TIMELINE, "timeline", CALLER | DATABASE, handle_timeline, NULL},
    {ROUTE_EVENTS, "events", CALLER, handle_event_stream, NULL},
    {ROUTE_REPEAT, "repeat", CALLER, handle_idempotency_lookup, NULL},
    {ROUTE_RECEIPT, "receipt", CALLER | DATABASE, handle_receipt, NULL},
    {ROUTE_APPROVE, "approve", CALLER | JSON | DATABASE, action_end, NULL},
    {ROUTE_DENY, "deny", CALLER | JSON | DATABASE, action_end, NULL},
    {ROUTE_CANCEL, "cancel", CALLER | JSON | DATABASE, action_end, NULL},
    {ROUTE_RESEND, "resend", CALLER | JSON | DATABASE, action_end, NULL},
    {ROUTE_KEYS_RESUME, "keys_resume", CALLER, handle_pin_resume, NULL},
    {ROUTE_POLICIES, "policies", CALLER, policies_end, NULL},
    {ROUTE_CONFIGURATION, "configuration", CALLER | JSON, configuration_end, NULL},
    {ROUTE_ENTITIES, "entities", CALLER | JSON, handle_entities, NULL},
    {ROUTE_ENTITY, "entities", CALLER | JSON, handle_entities, NULL},
    {ROUTE_KEYS, "keys", CALLER | JSON | DATABASE, handle_keygen, NULL},
    {ROUTE_DELIVERIES, "deliveries", CALLER | JSON | DATABASE, handle_webhook_deliveries, NULL},
    {ROUTE_TRIAL, "trial", CALLER | JSON | DATABASE, handle_policy_dry_run, NULL},
    {ROUTE_SAMPLE, "trial", CALLER, handle_artifact_dry_run, begin_artifact_dry_run},
    {ROUTE_DRAFTS, "drafts", CALLER | JSON | DATABASE, handle_drafts, NULL},
    {ROUTE_ACTIVITY, "activity", CALLER | DATABASE, handle_activity, NULL},
    {ROUTE_CHANGES, "activity", CALLER | DATABASE, handle_activity, NULL},
    {ROUTE_PROJECTS, "projects", CALLER, handle_projects, NULL},
    {ROUTE_SIGNING_POLICIES, "signing_policies", CALLER | DATABASE, handle_signing_policies, NULL},
    {ROUTE_USERS, "users", CALLER | JSON, handle_users, NULL},
    {ROUTE_INVITE, "invite", CALLER | JSON, handle_users, NULL},
    {ROUTE_TOKENS, "tokens", CALLER | JSON, handle_tokens, NULL},
    {ROUTE_TOKEN_RENEW, "tokens", CALLER | JSON, handle_tokens, NULL},
    {ROUTE_FREEZES, "freezes", CALLER | JSON, handle_freezes, NULL},
    {ROUTE_THAW, "thaw", CALLER | JSON, handle_thaw, NULL},
    {ROUTE_DECIDE, "decide", VIEW | JSON | DATABASE, decide_end, NULL},
    {ROUTE_PREVIEW, "preview", VIEW | JSON | DATABASE, preview_end, NULL},
    {ROUTE_SIGN_IN, "sign_in", VIEW | ACCOUNTS | JSON | DATABASE, handle_signin, NULL},
    {ROUTE_SESSIONS, "sessions", CALLER | ACCOUNTS, handle_sessions, NULL},
    {ROUTE_ME, "me", CALLER | DATABASE, handle_me, NULL},
    {ROUTE_RENAME, "settings", OWN_ACCOUNT, handle_rename, NULL},
    {ROUTE_MY_SETTINGS, "settings", OWN_ACCOUNT, handle_settings, NULL},
    {ROUTE_PASSWORD, "password", OWN_ACCOUNT, handle_password_change, NULL},
    {ROUTE_SECOND_FACTOR, "second_factor", OWN_ACCOUNT, handle_second_factor, NULL},
    {ROUTE_SECOND_FACTOR_REMOVE, "second_factor", OWN_ACCOUNT, handle_second_factor, NULL},
    {ROUTE_ACCOUNT_LINK, "account_link", VIEW | ACCOUNTS | JSON | DATABASE, handle_password_link,
     NULL},
    {ROUTE_ACCOUNT_RESET, "account_reset", VIEW | ACCOUNTS | JSON | DATABASE, handle_password_reset,
     NULL},
    {ROUTE_PROVIDERS, "providers", 0, handle_oidc_providers, NULL},
    {ROUTE_PROVIDER_BEGIN, "provider", VIEW | ACCOUNTS | JSON, handle_oidc_start, NULL},
    {ROUTE_PROVIDER_END, "provider", VIEW | ACCOUNTS, handle_oidc_callback, NULL},
    {ROUTE_HANDOVER, "handover", VIEW | ACCOUNTS | JSON | DATABASE, handle_session_redeem, NULL},
    {ROUTE_OPENAPI, "openapi", 0, openapi_end, NULL},
    {ROUTE_FILE, "file", 0, file_end, NULL}};

static const struct handler *handler_of(enum route_id id)
{
    for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++) {
        if (handlers[i].id == id)
            return &handlers[i];
    }
    return NULL;
}

static bool within_limit(struct call *c)
{
    int64_t wait_s = 0;
    char seconds[24];
    if (rate_limit_allow(c->g->limiter, c->who.key, &wait_s) || !CS_GUARD("gateway-limit"))
        return true;
    cs_metric_add(&gateway_metrics[GATEWAY_LIMITED], CS_NO_LABEL, 1);
    cs_ignore(cs_strf(seconds, sizeof(seconds), NULL, "%lld", (long long)wait_s), "it fits");
    http_reply_header(c->http, "Retry-After", seconds);
    answer_problem(c, 429, "token.too_many_calls", NULL,
                   "this token made more calls than one token may in a minute "
                   "(limits.requests_per_minute); wait, or poll less often with waitSeconds");
    return false;
}

/* What a token cannot do, and what this installation does not offer. */
static bool may_have_account(struct call *c, const struct handler *h)
{
    if ((h->needs & ACCOUNTS) != 0 && c->g->vault == NULL) {
        answer_problem(
            c, 403, "session.off", NULL,
            "nobody signs in here: this installation has no accounts.key. API tokens work");
        return false;
    }
    if ((h->needs & SESSION) != 0 && c->who.session == NULL) {
        answer_problem(c, 403, "session.needed", NULL,
                       "an API token cannot do this: sign in (countersign login)");
        return false;
    }
    return true;
}

/* True when the call may go on. */
static bool admit(struct call *c, const struct handler *h)
{
    if ((h->needs & VIEW) != 0 && !view_complete(c->g->view)) {
        answer_later(c, "the configuration is still being read");
        return false;
    }
    if ((h->needs & TOKEN) == 0)
        return may_have_account(c, h);
    if (!authenticate(c) || !within_limit(c))
        return false;
    const Cs__Config__Freeze *f = freeze_of(c, "token", c->who.key);
    if (CS_GUARD("gateway-token-frozen") && f != NULL) {
        answer_problem(
            c, 403, "token.frozen", NULL,
            "this token was frozen by %s: %s (use another one, or have an administrator thaw it)",
            f->by, f->reason);
        return false;
    }
    if (CS_GUARD("gateway-organization") && c->route.organization[0] != '\0' &&
        strcmp(c->who.user->organization_id, c->route.organization) != 0) {
        answer_forbidden(c);
        return false;
    }
    return may_have_account(c, h);
}

/* Once: when the answer is there, not when a slow client has read it. */
static void measure(struct call *c)
{
    static const char *const classes[] = {"gone", "1xx", "2xx", "3xx", "4xx", "5xx"};
    const struct handler *h = handler_of(c->route.id);
    const unsigned status = http_status(c->http) / 100;
    if (c->measured)
        return;
    c->measured = true;
    cs_metric_add(&gateway_metrics[GATEWAY_IN_FLIGHT], CS_NO_LABEL, -1);
    cs_metric_since(&gateway_metrics[GATEWAY_REQUESTS],
                    CS_LABEL2(c->waits    ? "wait"
                              : h == NULL ? "other"
                                          : h->name,
                              classes[status < 6 ? status : 0]),
                    c->began_us);
    cs_span_end(&c->span, status == 5 ? "5xx" : NULL);
    access_log(c);
}

static void no_route(struct call *c)
{
    if (c->route.id == ROUTE_HEALTHZ && !c->route.wrong_method)
        http_reply(c->http, 200, "text/plain", cs_bytes_str("ok\n"));
    else if (c->route.wrong_method) {
        char methods[ROUTE_METHODS];
        route_methods(http_path(c->http), methods);
        http_reply_header(c->http, "Allow", methods);
        answer_problem(c, 405, "method", NULL,
                       "this route does not take %s: the header Allow says what it takes",
                       http_method(c->http));
    } else
        answer_problem(c, 404, "route", NULL,
                       "there is no such route; GET /Api/openapi.yaml has all");
}

/* A request's page is what people get. A program that follows webLink with its API token gets what
 * was behind that link in the first version. */
static struct route find_route(struct call *c)
{
    static const char web[] = "/web/";
    const char *method = http_method(c->http);
    const char *path = http_path(c->http);
    const char *api = strncasecmp(path, web, sizeof(web) - 1) == 0 &&
                              http_header(c->http, "Authorization") != NULL
                          ? cs_arena_printf(c->a, "/Api/v1/%s", path + sizeof(web) - 1)
                          : NULL;
    return route_find(method, api == NULL ? path : api);
}

void dispatch_begin(void *ctx, struct http_call *http)
{
    struct gateway *g = ctx;
    struct call *c = cs_arena_alloc(http_arena(http), sizeof(*c));
    if (c == NULL) {
        http_reply(http, 503, "text/plain", cs_bytes_str("no memory\n"));
        return;
    }
    *c = (struct call){.g = g, .http = http, .a = http_arena(http), .began_us = cs_monotonic_us()};
    cs_metric_add(&gateway_metrics[GATEWAY_IN_FLIGHT], CS_NO_LABEL, 1);
    c->route = find_route(c);
    c->body = CS_BUF_INIT(c->route.id == ROUTE_CONFIGURATION ? MAX_CONFIGURATION : MAX_JSON);
    http_set_state(http, c);
    if (github_reject_wrong_route(c))
        return;
    const struct handler *h = handler_of(c->route.id);
    if (h == NULL || c->route.wrong_method) {
        no_route(c);
        return;
    }
    if (h->id != ROUTE_FILE)
        c->span = cs_span_begin(CS_SPAN_SERVER, h->name, http_header(http, "traceparent"));
    memcpy(c->span.about, c->route.request, sizeof(c->route.request));
    if (!admit(c, h))
        return;
    if (c->route.bad_id) { /* an id of any other form cannot exist */
        answer_forbidden(c);
        return;
    }
    if (h->begin != NULL)
        h->begin(c);
}

void dispatch_body(void *ctx, struct http_call *http, struct cs_bytes piece)
{
    struct call *c = http_state(http);
    (void)ctx;
    if (c->sink != NULL)
        c->sink->body(c, piece);
    else if (cs_buf_add(&c->body, piece.ptr, piece.len, NULL) != CS_OK)
        answer_problem(c, 413, "body.too_large", NULL,
                       "the body is larger than the %zu bytes that this route takes: send less",
                       c->body.max);
}

enum cs_rc call_take_db(struct call *c, struct cs_err *err)
{
    return c->db != NULL ? CS_OK : dbpool_take(c->g->db, &c->db, err);
}

void call_release_db(struct call *c)
{
    dbpool_release(c->g->db, &c->db);
}

/* False after it answered the call. */
static bool open_needs(struct call *c, const struct handler *h)
{
    struct cs_err err = {0};
    /* No form of another site can send this type: it would sign its visitors in as somebody else.
     */
    const char *type = http_header(c->http, "Content-Type");
    if ((h->needs & (ACCOUNTS | JSON)) == (ACCOUNTS | JSON) &&
        (type == NULL || strncasecmp(type, "application/json", 16) != 0)) {
        answer_problem(c, 400, "body.type", NULL, "send it as Content-Type: application/json");
        return false;
    }
    if ((h->needs & JSON) != 0 && (c->json = answer_body(c)) == NULL)
        return false;
    if ((h->needs & DATABASE) == 0)
        return true;
    err.rc = call_take_db(c, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}

void dispatch_end(void *ctx, struct http_call *http)
{
    struct call *c = http_state(http);
    (void)ctx;
    const struct handler *h = handler_of(c->route.id);
    if (h != NULL && open_needs(c, h)) /* a call without one was answered at its beginning */
        h->end(c);
    call_release_db(c);
    json_decref(c->json);
    c->json = NULL;
    measure(c);
}

void dispatch_gone(void *ctx, struct http_call *http)
{
    struct call *c = http_state(http);
    (void)ctx;
    if (c == NULL)
        return;
    measure(c);
    if (c->sink != NULL)
        c->sink->gone(c);
    cs_buf_done(&c->body);
}
