/* Sends one timestamp request over HTTP; see internal.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "adapter/curl/tls.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/str.h"

#include <curl/curl.h>
#include <string.h>

enum { HOPS = 3, URL_ROOM = 1024, CONNECTION_S = 600 };

struct exchange {
    const struct cs_tsa *t;
    CURL *curl;
    struct cs_buf *answer;
    char status_line[160];
    char detail[CURL_ERROR_SIZE];
    char url[URL_ROOM];
};

static size_t receive(char *p, size_t size, size_t n, void *ctx)
{
    struct exchange *x = ctx;
    return cs_buf_add(x->answer, p, size * n, NULL) == CS_OK ? size * n : 0;
}

static size_t header(char *p, size_t size, size_t n, void *ctx)
{
    struct exchange *x = ctx;
    if (size * n > 5 && memcmp(p, "HTTP/", 5) == 0) {
        const size_t kept = cs_utf8_fit(p, size * n, sizeof(x->status_line) - 1);
        memcpy(x->status_line, p, kept);
        x->status_line[kept] = '\0';
    }
    return size * n;
}

static void prepare(struct exchange *x, struct cs_bytes request, struct curl_slist *headers)
{
    CURL *c = x->curl;
    curl_easy_setopt(c, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(c, CURLOPT_ERRORBUFFER, x->detail);
    cs_curl_tls(c, &x->t->tls.tls, CS_GUARD("tsa-verify"));
    /* Certificate files may be replaced. */
    curl_easy_setopt(c, CURLOPT_MAXLIFETIME_CONN, (long)CONNECTION_S);
    curl_easy_setopt(c, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(c, CURLOPT_POSTFIELDS, request.ptr);
    curl_easy_setopt(c, CURLOPT_POSTFIELDSIZE, (long)request.len);
    curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, receive);
    curl_easy_setopt(c, CURLOPT_WRITEDATA, x);
    curl_easy_setopt(c, CURLOPT_HEADERFUNCTION, header);
    curl_easy_setopt(c, CURLOPT_HEADERDATA, x);
}

static enum cs_rc transfer(struct exchange *x, int64_t until_ms, struct cs_err *err)
{
    const int64_t left_ms = until_ms - cs_monotonic_ms();
    x->answer->len = 0;
    x->status_line[0] = '\0';
    curl_easy_setopt(x->curl, CURLOPT_URL, x->url);
    curl_easy_setopt(x->curl, CURLOPT_TIMEOUT_MS, left_ms > 0 ? (long)left_ms : 1L);
    const CURLcode rc = curl_easy_perform(x->curl);
    if (cs_curl_refused(rc, x->detail, x->url, CS_RETRY, err))
        return CS_RETRY;
    if (rc != CURLE_OK)
        return cs_err_code(err, CS_RETRY, "tsa.unreachable", "%s%s", curl_easy_strerror(rc),
                           cs_curl_cut(rc, &x->t->tls.tls));
    return CS_OK;
}

/* --- redirects -------------------------------------------------------------------------------- */

static bool same_part(CURLU *a, CURLU *b, CURLUPart part, unsigned flags)
{
    char *x = NULL;
    char *y = NULL;
    const bool same = curl_url_get(a, part, &x, flags) == CURLUE_OK &&
                      curl_url_get(b, part, &y, flags) == CURLUE_OK && cs_str_eq_nocase(x, y);
    curl_free(x);
    curl_free(y);
    return same;
}

/* Returns true if the URL names no port, which means 80 for http and 443 for https. */
static bool has_default_port(CURLU *u)
{
    char *port = NULL;
    const bool usual =
        curl_url_get(u, CURLUPART_PORT, &port, CURLU_NO_DEFAULT_PORT) == CURLUE_NO_PORT;
    curl_free(port);
    return usual;
}

/* Allows only a redirect to another path of the same server, or an upgrade to https. The request
 * then still goes to the TSA that the operator configured. */
static bool same_authority(const char *from, const char *to)
{
    CURLU *a = curl_url();
    CURLU *b = curl_url();
    bool same = a != NULL && b != NULL && curl_url_set(a, CURLUPART_URL, from, 0) == CURLUE_OK &&
                curl_url_set(b, CURLUPART_URL, to, 0) == CURLUE_OK &&
                same_part(a, b, CURLUPART_HOST, 0);
    if (same && same_part(a, b, CURLUPART_SCHEME, 0))
        same = same_part(a, b, CURLUPART_PORT, CURLU_DEFAULT_PORT);
    else if (same)
        same = cs_str_starts(to, "https://") && has_default_port(a) && has_default_port(b);
    curl_url_cleanup(a);
    curl_url_cleanup(b);
    return same;
}

/* Returns the redirect target for the same POST, or NULL. A 303 asks for a GET, so it is not
 * followed. */
static const char *redirect_target(const struct exchange *x)
{
    long status = 0;
    const char *url = NULL;
    curl_easy_getinfo(x->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(x->curl, CURLINFO_REDIRECT_URL, &url);
    return status / 100 == 3 && status != 303 ? url : NULL;
}

/* --- the response ----------------------------------------------------------------------------- */

/* Returns the Retry-After time of a 429 or 503 response, and 0 otherwise. */
static int64_t retry_after_ms(const struct exchange *x)
{
    long status = 0;
    curl_off_t seconds = 0;
    curl_easy_getinfo(x->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(x->curl, CURLINFO_RETRY_AFTER, &seconds);
    return status == 429 || status == 503 ? (int64_t)seconds * 1000 : 0;
}

static enum cs_rc check_response(const struct exchange *x, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(TSA_ERROR_TEXT);
    const struct cs_bytes body = cs_buf_view(x->answer);
    const char *type = NULL;
    const char *to = NULL;
    long status = 0;
    curl_easy_getinfo(x->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(x->curl, CURLINFO_CONTENT_TYPE, &type);
    curl_easy_getinfo(x->curl, CURLINFO_REDIRECT_URL, &to);
    const bool good = status / 100 == 2;
    if (good && body.len > 0 && body.ptr[0] == 0x30) /* a DER SEQUENCE, so not a web page */
        return CS_OK;
    tsa_describe_page(x->status_line, type, to == NULL ? body : cs_bytes(NULL, 0), &text);
    if (to != NULL)
        return cs_err_code(err, CS_RETRY, "tsa.unreachable",
                           "%.*s: it sends us to %.200s; if that is its new address, write it into "
                           "tsa.urls",
                           (int)text.len, (const char *)text.ptr, to);
    return cs_err_code(err, CS_RETRY, good ? "tsa.bad_answer" : "tsa.unreachable", "%s%.*s",
                       good ? "no timestamp in its answer: " : "", (int)text.len,
                       (const char *)text.ptr);
}

static enum cs_rc post_with_redirects(struct exchange *x, struct cs_err *err)
{
    const int64_t until_ms = cs_monotonic_ms() + x->t->timeout_ms;
    CS_TRY(transfer(x, until_ms, err));
    for (int hop = 0; hop < HOPS; hop++) {
        const char *to = redirect_target(x);
        if (to == NULL || !same_authority(x->url, to) || !cs_str_cut(x->url, URL_ROOM, to))
            break;
        CS_TRY(transfer(x, until_ms, err));
    }
    return check_response(x, err);
}

enum cs_rc tsa_post(const struct cs_tsa *t, CURL *curl, struct tsa_question *q, struct cs_bytes der,
                    struct cs_buf *answer, struct cs_err *err)
{
    struct exchange x = {.t = t, .answer = answer, .curl = curl};
    struct curl_slist *headers =
        curl_slist_append(NULL, "Content-Type: application/timestamp-query");
    enum cs_rc rc = CS_NOMEM;
    if (headers == NULL) {
        rc = cs_err_set(err, CS_NOMEM, "no memory");
    } else if (!cs_str_cut(x.url, URL_ROOM, q->url)) {
        rc = cs_err_code(err, CS_RETRY, "tsa.unreachable", "its address is too long");
    } else {
        prepare(&x, der, headers);
        rc = post_with_redirects(&x, err);
        q->rest_ms = retry_after_ms(&x);
    }
    curl_easy_reset(curl); /* keeps the connection, but drops the pointers to this call's data */
    curl_slist_free_all(headers);
    return rc;
}
