/* Sends webhooks with libcurl's multi interface; see webhook.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "webhook.h"

#include "adapter/curl/tls.h"
#include "address_filter.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/str.h"

#include <curl/curl.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { MAX_RESPONSE = 65536, CONNECTION_S = 600, HEADER_ROOM = 4096 };

struct cs_webhooks {
    CURLM *multi;
    struct cs_address_filter reach;
    struct cs_tls_copy tls;
    int64_t timeout_ms;
    struct transfer *active[CS_WEBHOOKS];
    atomic_bool woken;
};

struct transfer {
    struct cs_webhooks *w;
    struct transfer **slot; /* its slot in w->active */
    void *ctx;
    CURL *curl;
    struct curl_slist *headers;
    bool plain;
    const char *refused; /* why the filter last refused an address */
    size_t received;     /* bytes of the response body so far */
    char text[CS_WEBHOOK_TEXT];
    size_t n;
    char detail[CURL_ERROR_SIZE];
};

static void transfer_free(struct transfer *f)
{
    if (f == NULL)
        return;
    curl_easy_cleanup(f->curl);
    curl_slist_free_all(f->headers);
    cs_free(f);
}

static void transfer_freep(struct transfer **f)
{
    transfer_free(*f);
    *f = NULL;
}

enum cs_rc cs_webhooks_open(const struct cs_webhooks_options *o, struct cs_webhooks **out,
                            struct cs_err *err)
{
    curl_global_init(CURL_GLOBAL_DEFAULT);
    CS_AUTO(cs_webhooks) w = cs_calloc(1, sizeof(*w));
    if (w == NULL || (w->multi = curl_multi_init()) == NULL)
        return cs_err_set(err, CS_NOMEM, "webhooks");
    w->timeout_ms = o->timeout_ms;
    w->reach.allow_plain = o->allow_plain;
    if (cs_address_filter_parse(o->networks, &w->reach, err) != CS_OK)
        return cs_err_wrap(err, "webhook.networks");
    CS_TRY(cs_tls_check(&o->tls, "webhook.", err));
    CS_TRY(cs_tls_copy(&o->tls, &w->tls, err));
    *out = CS_STEAL(w);
    return CS_OK;
}

/* Returns NULL if all slots are in use. */
static struct transfer **free_slot(struct cs_webhooks *w)
{
    for (size_t i = 0; i < CS_WEBHOOKS; i++) {
        if (w->active[i] == NULL)
            return &w->active[i];
    }
    return NULL;
}

/* Detaches a transfer from the sender. The caller then owns it. */
static struct transfer *detach(struct cs_webhooks *w, struct transfer *f)
{
    curl_multi_remove_handle(w->multi, f->curl);
    *f->slot = NULL;
    return f;
}

void cs_webhooks_close(struct cs_webhooks *w)
{
    if (w == NULL)
        return;
    for (size_t i = 0; i < CS_WEBHOOKS; i++) {
        if (w->active[i] != NULL)
            transfer_free(detach(w, w->active[i]));
    }
    curl_multi_cleanup(w->multi);
    cs_tls_copy_done(&w->tls);
    cs_free(w);
}

void cs_webhooks_freep(struct cs_webhooks **w)
{
    cs_webhooks_close(*w);
    *w = NULL;
}

/* Checks the IP address at the moment of connecting, so that DNS rebinding cannot bypass the
 * filter. */
static curl_socket_t open_socket(void *ctx, curlsocktype purpose, struct curl_sockaddr *a)
{
    struct transfer *f = ctx;
    const char *why = cs_address_filter_refusal(&f->w->reach, &a->addr, f->plain);
    (void)purpose;
    if (why != NULL) {
        f->refused = why;
        return CURL_SOCKET_BAD;
    }
    return socket(a->family, a->socktype | SOCK_CLOEXEC, a->protocol);
}

/* Keeps the start of the body, and aborts the transfer if the body is unreasonably long. */
static size_t receive(char *p, size_t size, size_t n, void *ctx)
{
    struct transfer *f = ctx;
    const size_t room = sizeof(f->text) - f->n;
    const size_t kept = size * n < room ? size * n : room;
    memcpy(f->text + f->n, p, kept);
    f->n += kept;
    f->received += size * n;
    return f->received > MAX_RESPONSE ? 0 : size * n;
}

/* A line break in a value would inject another header. */
static bool is_one_line(const char *value)
{
    for (const char *c = value; *c != '\0'; c++) {
        if ((unsigned char)*c < ' ' || *c == 0x7f)
            return false;
    }
    return true;
}

static enum cs_rc add_header(struct transfer *f, const char *name, const char *value,
                             struct cs_err *err)
{
    char line[HEADER_ROOM];
    if (value[0] == '\0')
        return CS_OK;
    if (CS_GUARD("webhook-header") && !is_one_line(value))
        return cs_err_code(err, CS_INVALID, "webhook.header",
                           "the value of %s has a line end or another control character", name);
    CS_TRY(cs_strf(line, sizeof(line), err, "%s: %s", name, value));
    struct curl_slist *grown = curl_slist_append(f->headers, line);
    if (grown == NULL)
        return cs_err_set(err, CS_NOMEM, "webhook");
    f->headers = grown;
    return CS_OK;
}

static enum cs_rc check_url(struct transfer *f, const char *url, struct cs_err *err)
{
    CURLU *u = curl_url();
    char *scheme = NULL;
    const bool read = u != NULL && curl_url_set(u, CURLUPART_URL, url, 0) == CURLUE_OK &&
                      curl_url_get(u, CURLUPART_SCHEME, &scheme, 0) == CURLUE_OK;
    f->plain = !read || !cs_str_eq_nocase(scheme, "https");
    const bool http = read && cs_str_eq_nocase(scheme, "http");
    curl_free(scheme);
    curl_url_cleanup(u);
    if (!f->plain || (http && f->w->reach.allow_plain))
        return CS_OK;
    return cs_err_code(err, CS_INVALID, "webhook.url", "only https:// is sent to");
}

static void set_options(struct transfer *f, const struct cs_webhook *h)
{
    CURL *c = f->curl;
    curl_easy_setopt(c, CURLOPT_PRIVATE, f);
    curl_easy_setopt(c, CURLOPT_URL, h->url);
    curl_easy_setopt(c, CURLOPT_PROTOCOLS_STR, f->w->reach.allow_plain ? "http,https" : "https");
    curl_easy_setopt(c, CURLOPT_FOLLOWLOCATION, 0L);
    /* Also ignore environment proxies, which would bypass the filter. */
    curl_easy_setopt(c, CURLOPT_PROXY, "");
    curl_easy_setopt(c, CURLOPT_OPENSOCKETFUNCTION, open_socket);
    curl_easy_setopt(c, CURLOPT_OPENSOCKETDATA, f);
    curl_easy_setopt(c, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, (long)f->w->timeout_ms);
    /* Certificate files may be replaced. */
    curl_easy_setopt(c, CURLOPT_MAXLIFETIME_CONN, (long)CONNECTION_S);
    curl_easy_setopt(c, CURLOPT_ERRORBUFFER, f->detail);
    curl_easy_setopt(c, CURLOPT_USERAGENT, "Countersign");
    cs_curl_tls(c, &f->w->tls.tls, CS_GUARD("webhook-verify"));
    curl_easy_setopt(c, CURLOPT_HTTPHEADER, f->headers);
    curl_easy_setopt(c, CURLOPT_POSTFIELDSIZE, (long)h->json.len);
    curl_easy_setopt(c, CURLOPT_COPYPOSTFIELDS, h->json.ptr);
    curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, receive);
    curl_easy_setopt(c, CURLOPT_WRITEDATA, f);
}

enum cs_rc cs_webhooks_begin(struct cs_webhooks *w, const struct cs_webhook *h, void *ctx,
                             struct cs_err *err)
{
    struct transfer **slot = free_slot(w);
    if (slot == NULL)
        return cs_err_set(err, CS_LIMIT, "%d webhooks are on their way", CS_WEBHOOKS);
    CS_CLEANUP(transfer_freep) struct transfer *f = cs_calloc(1, sizeof(*f));
    if (f == NULL || (f->curl = curl_easy_init()) == NULL)
        return cs_err_set(err, CS_NOMEM, "webhook");
    f->w = w;
    f->slot = slot;
    f->ctx = ctx;
    CS_TRY(check_url(f, h->url, err));
    CS_TRY(add_header(f, "Content-Type", "application/json", err));
    CS_TRY(add_header(f, "Authorization", h->authorization, err));
    CS_TRY(add_header(f, "Countersign-Delivery", h->delivery_id, err));
    CS_TRY(add_header(f, "Countersign-Signature", h->signature, err));
    set_options(f, h);
    if (curl_multi_add_handle(w->multi, f->curl) != CURLM_OK)
        return cs_err_set(err, CS_NOMEM, "webhook");
    *slot = CS_STEAL(f);
    return CS_OK;
}

/* The HTTP status decides the result even if the body was cut short. */
static enum cs_rc check_result(const struct transfer *f, CURLcode code, unsigned status,
                               struct cs_err *err)
{
    const char *message = f->detail[0] != '\0' ? f->detail : curl_easy_strerror(code);
    if (status >= 200 && status < 300)
        return CS_OK;
    if (status >= 300 && status < 400)
        return cs_err_code(err, CS_RETRY, "webhook.moved",
                           "%u: redirects are not followed; configure the address itself", status);
    if (status >= 200)
        return cs_err_code(err, CS_RETRY, "webhook.answer", "it answered %u", status);
    if (cs_curl_refused(code, f->detail, "the receiver", CS_RETRY, err))
        return CS_RETRY;
    if (f->refused != NULL && code == CURLE_COULDNT_CONNECT)
        return cs_err_code(
            err, CS_RETRY, "webhook.address",
            "not connected to: its name leads to %s (webhook.networks lists what may "
            "be reached nevertheless)",
            f->refused);
    return cs_err_code(err, CS_RETRY,
                       code == CURLE_OPERATION_TIMEDOUT ? "webhook.timeout" : "webhook.unreachable",
                       "%.300s", message);
}

static void fill_result(const struct transfer *f, CURLcode code, struct cs_webhook_result *out)
{
    long status = 0;
    curl_off_t seconds = 0;
    *out = (struct cs_webhook_result){.ctx = f->ctx, .n = f->n};
    curl_easy_getinfo(f->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(f->curl, CURLINFO_RETRY_AFTER, &seconds);
    out->status = status >= 200 && status < 600 ? (unsigned)status : 0;
    out->retry_after_ms = seconds > 0 && seconds < INT32_MAX ? (int64_t)seconds * 1000 : 0;
    memcpy(out->text, f->text, f->n);
    out->rc = check_result(f, code, out->status, &out->why);
}

static bool collect_finished(struct cs_webhooks *w, struct cs_webhook_result *out)
{
    int left = 0;
    for (CURLMsg *m = curl_multi_info_read(w->multi, &left); m != NULL;
         m = curl_multi_info_read(w->multi, &left)) {
        if (m->msg != CURLMSG_DONE)
            continue;
        struct transfer *f = NULL;
        curl_easy_getinfo(m->easy_handle, CURLINFO_PRIVATE, &f);
        fill_result(f, m->data.result, out);
        transfer_free(detach(w, f));
        return true;
    }
    return false;
}

bool cs_webhooks_next_result(struct cs_webhooks *w, int wait_ms, struct cs_webhook_result *out)
{
    const int64_t until = cs_monotonic_ms() + wait_ms;
    for (;;) {
        int running = 0;
        curl_multi_perform(w->multi, &running);
        if (collect_finished(w, out))
            return true;
        const int64_t left = until - cs_monotonic_ms();
        if (atomic_exchange(&w->woken, false) || left <= 0)
            return false;
        curl_multi_poll(w->multi, NULL, 0, (int)left, NULL);
    }
}

void cs_webhooks_wake(struct cs_webhooks *w)
{
    atomic_store(&w->woken, true);
    curl_multi_wakeup(w->multi);
}
