/* From a call to its handler: route, token, organisation; small bodies are collected here.
 * SPDX-License-Identifier: Apache-2.0 */
#include "access_log.h"
#include "activity/handlers.h"
#include "admin/handlers.h"
#include "answer.h"
#include "approval/handlers.h"
#include "auth/authenticate.h"
#include "auth/handlers.h"
#include "auth/two_factor_rule.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "github/github.h"
#include "github/handlers.h"
#include "handlers.h"
#include "instance/handlers.h"
#include "keys/freeze.h"
#include "keys/handlers.h"
#include "metrics.h"
#include "rate_limit.h"
#include "requests/handlers.h"
#include "submit/handlers.h"
#include "users/handlers.h"
#include "verify/handlers.h"

#include <string.h>
#include <strings.h>

enum { MAX_JSON = 256 * 1024, MAX_LARGE_BODY = 16 << 20 };

/* What a handler finds when it begins; else the call was answered already. */
enum needs {
    VIEW = 1,        /* the configuration was read */
    TOKEN = 2,       /* c->who: of this organisation */
    JSON = 4,        /* c->json: the body */
    DATABASE = 8,    /* c->db */
    ACCOUNTS = 16,   /* people can sign in here */
    SESSION = 32,    /* c->who is signed in: a token is not enough */
    LARGE_BODY = 64, /* the body may have MAX_LARGE_BODY bytes */
    CALLER = VIEW | TOKEN,
    OWN_ACCOUNT = CALLER | ACCOUNTS | SESSION | JSON | DATABASE
};

struct handler {
    const char *name; /* in metrics and traces */
    unsigned needs;
    void (*begin)(struct call *c); /* before the body; NULL: nothing to do */
    void (*end)(struct call *c);
};

static const struct handler handlers[] = {
#define ROUTE(method, path, id, name, needs, begin, handler) {name, needs, begin, handler},
#include "core/route_table.h"
};

/* Returns NULL for an unknown path and for the health check. */
static const struct handler *handler_of(const struct route *r)
{
    static const struct handler static_file = {.name = "file", .end = handle_static_file};
    if (r->id == ROUTE_FILE)
        return &static_file;
    return r->id == ROUTE_NONE || handlers[r->row].end == NULL ? NULL : &handlers[r->row];
}

static bool within_limit(struct call *c)
{
    int64_t wait_s = 0;
    char seconds[24];
    if (rate_limit_allow(c->g->http.call_limit, c->who.key, &wait_s) || !CS_GUARD("gateway-limit"))
        return true;
    cs_metric_add(&gateway_metrics[GATEWAY_LIMITED], CS_NO_LABEL, 1);
    cs_ignore(cs_strf(seconds, sizeof(seconds), NULL, "%lld", (long long)wait_s), "it fits");
    http_reply_header(c->http, "Retry-After", seconds);
    answer_problem(c, 429, "token.too_many_calls", NULL,
                   "this API token exceeded its rate limit (limits.requests_per_minute); wait a "
                   "minute, or poll less often by using waitSeconds");
    return false;
}

/* What a token cannot do, and what this installation does not offer. */
static bool may_have_account(struct call *c, const struct handler *h)
{
    if ((h->needs & ACCOUNTS) != 0 && c->g->auth.sealing_keys == NULL) {
        answer_problem(
            c, 403, "session.off", NULL,
            "sign-in is disabled because the gateway's accounts.key is not set; use an API token");
        return false;
    }
    if ((h->needs & SESSION) != 0 && c->who.session == NULL) {
        answer_problem(
            c, 403, "session.needed", NULL,
            "this action is not available with an API token; sign in (countersign login)");
        return false;
    }
    return true;
}

/* True when the call may go on. */
static bool admit(struct call *c, const struct handler *h)
{
    if ((h->needs & VIEW) != 0 && !view_complete(c->g->view)) {
        answer_later(c, "the gateway is still loading its configuration");
        return false;
    }
    if ((h->needs & TOKEN) == 0)
        return may_have_account(c, h);
    if (!authenticate(c) || !within_limit(c) || !two_factor_admit(c))
        return false;
    const Cs__Config__Freeze *f = freeze_of(c, "token", c->who.key);
    if (CS_GUARD("gateway-token-frozen") && f != NULL) {
        answer_problem(c, 403, "token.frozen", NULL,
                       "this API token was frozen by %s: %s (use another token, or ask an "
                       "administrator to lift the freeze)",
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
    const struct handler *h = handler_of(&c->route);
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
        answer_problem(
            c, 405, "method", NULL,
            "this route does not support %s; the Allow header lists the supported methods",
            http_method(c->http));
    } else
        answer_problem(c, 404, "route", NULL,
                       "unknown route; GET /Api/openapi.yaml lists all routes");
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
        http_reply(http, 503, "text/plain", cs_bytes_str("out of memory\n"));
        return;
    }
    *c = (struct call){.g = g, .http = http, .a = http_arena(http), .began_us = cs_monotonic_us()};
    cs_metric_add(&gateway_metrics[GATEWAY_IN_FLIGHT], CS_NO_LABEL, 1);
    c->route = find_route(c);
    const struct handler *h = handler_of(&c->route);
    const bool large = h != NULL && (h->needs & LARGE_BODY) != 0;
    c->body = CS_BUF_INIT(large ? MAX_LARGE_BODY : MAX_JSON);
    http_set_state(http, c);
    if (github_reject_wrong_route(c))
        return;
    if (h == NULL || c->route.wrong_method) {
        no_route(c);
        return;
    }
    if (c->route.id != ROUTE_FILE)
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
                       "the request body is larger than this route's limit of %zu bytes",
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
        answer_problem(c, 400, "body.type", NULL,
                       "the request must have Content-Type: application/json");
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
    const struct handler *h = handler_of(&c->route);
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
