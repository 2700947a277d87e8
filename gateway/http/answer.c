/* Replies; see answer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "answer.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/log.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/json_members.h"
#include "core/disposition.h"
#include "core/github_fixes.h"
#include "core/log_redact.h"
#include "core/web_routes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_DETAIL = 1024 };

void answer_json(struct call *c, unsigned status, json_t *document)
{
    char *text = document == NULL ? NULL : json_dumps(document, JSON_COMPACT);
    json_decref(document);
    if (text == NULL) {
        http_reply(c->http, 500, "text/plain", cs_bytes_str("out of memory\n"));
        return;
    }
    http_reply_header(c->http, "Cache-Control", "no-store");
    http_reply(c->http, status, "application/json", cs_bytes_str(text));
    free(text);
}

static const char *title_of(unsigned status)
{
    static const struct {
        unsigned status;
        const char *title;
    } rows[] = {{400, "Bad Request"},
                {401, "Unauthorized"},
                {403, "Forbidden"},
                {404, "Not Found"},
                {405, "Method Not Allowed"},
                {409, "Conflict"},
                {410, "Gone"},
                {413, "Content Too Large"},
                {416, "Range Not Satisfiable"},
                {422, "Unprocessable Content"},
                {429, "Too Many Requests"},
                {503, "Service Unavailable"}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (rows[i].status == status)
            return rows[i].title;
    }
    return "Internal Server Error";
}

void answer_page_headers(struct call *c, const char *cache_control)
{
    http_reply_header(c->http, "Content-Security-Policy",
                      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' "
                      "data:; connect-src 'self'; base-uri 'none'; form-action 'none'; "
                      "frame-ancestors 'none'");
    http_reply_header(c->http, "Referrer-Policy", "no-referrer");
    http_reply_header(c->http, "X-Content-Type-Options", "nosniff");
    http_reply_header(c->http, "Cross-Origin-Opener-Policy", "same-origin");
    http_reply_header(c->http, "Cache-Control", cache_control);
}

/* False: it is no browser, or there is no room for a page. */
static bool send_page(struct call *c, unsigned status, const struct web_routes_error *p)
{
    CS_AUTO_BUF page = CS_BUF_INIT(16 * MAX_DETAIL);
    if (!web_routes_is_browser(http_header(c->http, "Accept")) ||
        web_routes_error_page(p, &page, NULL) != CS_OK)
        return false;
    answer_page_headers(c, "no-store");
    http_reply(c->http, status, "text/html; charset=utf-8", cs_buf_view(&page));
    return true;
}

static void send_problem(struct call *c, unsigned status, const char *code, const char *field,
                         json_t *document, const char *detail)
{
    char trace[CS_UUID_TEXT];
    char path[CALLER_PATH];
    const char *accept = http_header(c->http, "Accept");
    const bool problem = accept != NULL && strstr(accept, "application/problem+json") != NULL;
    cs_uuid_random(trace);
    json_object_set_new(document, "type", json_string("about:blank"));
    json_object_set_new(document, "title", json_string(title_of(status)));
    json_object_set_new(document, "status", json_integer(status));
    json_object_set_new(document, "detail", json_string(detail));
    json_object_set_new(document, "error", json_string(detail));
    json_object_set_new(document, "message", json_string(detail));
    json_object_set_new(document, "traceId", json_string(trace));
    if (code != NULL && code[0] != '\0')
        json_object_set_new(document, "code", json_string(code));
    if (field != NULL)
        json_object_set_new(document, "errors", json_pack("{s:[s]}", field, detail));
    if (c->route.id == ROUTE_GITHUB_SUBMIT && status < 500)
        json_object_set_new(
            document, "validationResult",
            json_pack("{s:[{s:s,s:s}]}", "errors", "error", detail, "howToFix", github_fix(code)));
    log_redact_path(http_path(c->http),
                    c->route.id != ROUTE_FILE && c->route.id != ROUTE_NONE && !c->route.bad_id,
                    path);
    cs_log_info("http.problem", CS_KS("trace", trace), CS_KI("status", status),
                CS_KS("method", http_method(c->http)), CS_KS("path", path),
                CS_KS("detail", detail));
    const struct web_routes_error page = {
        .title = title_of(status), .detail = detail, .code = code, .trace = trace};
    char *text = json_dumps(document, JSON_COMPACT);
    json_decref(document);
    if (send_page(c, status, &page)) {
        free(text);
        return;
    }
    http_reply_header(c->http, "Cache-Control", "no-store");
    http_reply(c->http, status, problem ? "application/problem+json" : "application/json",
               cs_bytes_str(text == NULL ? "{}" : text));
    free(text);
}

void answer_problem(struct call *c, unsigned status, const char *code, const char *field,
                    const char *fmt, ...)
{
    char detail[MAX_DETAIL];
    va_list ap;
    va_start(ap, fmt);
    if (vsnprintf(detail, sizeof(detail), fmt, ap) < 0)
        detail[0] = '\0';
    va_end(ap);
    cs_utf8_mend(detail); /* JSON takes nothing else */
    send_problem(c, status, code, field, json_object(), detail);
}

void answer_problem_with(struct call *c, unsigned status, const char *code, const char *member,
                         json_t *extra, const char *detail)
{
    json_t *document = json_object();
    json_object_set_new(document, member, extra);
    send_problem(c, status, code, NULL, document, detail);
}

static void answer_wait(struct call *c, const char *code, const char *why)
{
    http_reply_header(c->http, "Retry-After", "5");
    answer_problem(c, 503, code, NULL, "temporarily unavailable, try again: %s", why);
}

void answer_later(struct call *c, const char *why)
{
    answer_wait(c, "try_later", why);
}

static void answer_full(struct call *c, const char *why)
{
    http_reply_header(c->http, "Retry-After", "30");
    answer_problem(
        c, 507, CS_DISK_FULL, NULL,
        "nothing was saved because the server is out of storage space; try again later: %s", why);
}

void answer_forbidden(struct call *c)
{
    answer_problem(c, 403, "not_allowed", NULL,
                   "not found, or you do not have permission; check the organization ID, the IDs "
                   "in the URL, and the permissions of your user or API token");
}

void answer_error(struct call *c, const struct cs_err *err)
{
    switch (err->rc) {
    case CS_INVALID:
    case CS_UNSUPPORTED:
        answer_problem(c, 400, err->code, NULL, "%s", err->msg);
        return;
    case CS_DENIED:
    case CS_NOT_FOUND:
        answer_forbidden(c);
        return;
    case CS_CONFLICT:
    case CS_EXISTS:
        answer_problem(c, 409, err->code, NULL, "%s", err->msg);
        return;
    case CS_LIMIT:
        answer_problem(c, 413, err->code, NULL, "%s", err->msg);
        return;
    case CS_RETRY:
    case CS_NOMEM:
        if (strcmp(err->code, CS_DISK_FULL) == 0)
            answer_full(c, err->msg);
        else if (cs_str_starts(err->code, "session.")) /* pages say what goes on without it */
            answer_wait(c, err->code, err->msg);
        else
            answer_later(c, err->msg);
        return;
    case CS_OK:
    case CS_FATAL:
    default:
        answer_problem(c, 500, err->code, NULL, "%s", err->msg);
        return;
    }
}

json_t *answer_time(int64_t ms)
{
    char text[CS_TIME_TEXT];
    cs_time_format(ms, text);
    return json_string(text);
}

void answer_file_name(struct call *c, const char *name)
{
    CS_AUTO_BUF header = CS_BUF_INIT(4096);
    const char *text = NULL;
    if (disposition_attachment(name, &header, NULL) == CS_OK)
        text = cs_arena_strndup(c->a, (const char *)header.ptr, header.len);
    if (text != NULL)
        http_reply_header(c->http, "Content-Disposition", text);
}

json_t *answer_hex(const ProtobufCBinaryData *d)
{
    char hex[2 * 64 + 1];
    if (d->len > 64)
        return json_string("");
    cs_hex_encode(d->data, d->len, hex);
    return json_string(hex);
}

void answer_set(json_t *object, const char *name, const char *text)
{
    cs_json_set_text(object, name, text);
}

json_t *answer_body(struct call *c)
{
    json_error_t e;
    const char *text = cs_buf_cstr(&c->body);
    json_t *j = text == NULL || c->body.len == 0
                    ? json_object()
                    : json_loadb(text, c->body.len, JSON_REJECT_DUPLICATES, &e);
    if (j == NULL || !json_is_object(j)) {
        json_decref(j);
        answer_problem(c, 400, "body.json", NULL, "the body is not a JSON object%s%s",
                       j == NULL ? ": " : "", j == NULL ? e.text : "");
        return NULL;
    }
    return j;
}
