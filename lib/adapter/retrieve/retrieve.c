/* Downloads with libcurl and follows each redirect itself; see retrieve.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "retrieve.h"

#include "adapter/curl/tls.h"
#include "adapter/webhook/address_filter.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/str.h"
#include "request.h"

#include <stdatomic.h>
#include <string.h>
#include <sys/socket.h>

enum { CONNECT_MS = 15000, SILENT_S = 60, PIECE = 256 * 1024, MAX_ERROR_BODY = 65536 };

struct cs_retriever {
    struct cs_address_filter reach;
    struct cs_tls_copy tls;
    int64_t timeout_ms;
    atomic_bool stopped;
};

enum cs_rc cs_retriever_open(const struct cs_retriever_options *o, struct cs_retriever **out,
                             struct cs_err *err)
{
    curl_global_init(CURL_GLOBAL_DEFAULT);
    CS_AUTO(cs_retriever) r = cs_calloc(1, sizeof(*r));
    if (r == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    r->timeout_ms = o->timeout_ms;
    r->reach.allow_plain = o->allow_plain;
    if (cs_address_filter_parse(o->networks, &r->reach, err) != CS_OK)
        return cs_err_wrap(err, "retrieval.networks");
    CS_TRY(cs_tls_check(&o->tls, "retrieval.", err));
    CS_TRY(cs_tls_copy(&o->tls, &r->tls, err));
    *out = CS_STEAL(r);
    return CS_OK;
}

void cs_retriever_stop(struct cs_retriever *r)
{
    atomic_store(&r->stopped, true);
}

void cs_retriever_close(struct cs_retriever *r)
{
    if (r == NULL)
        return;
    cs_tls_copy_done(&r->tls);
    cs_free(r);
}

void cs_retriever_freep(struct cs_retriever **r)
{
    cs_retriever_close(*r);
    *r = NULL;
}

enum cs_rc cs_retrieve_to_buf(void *ctx, struct cs_bytes piece, struct cs_err *err)
{
    return cs_buf_add(ctx, piece.ptr, piece.len, err);
}

enum cs_rc cs_retrieve_check(const struct cs_retriever *r, const struct cs_retrieval *what,
                             struct cs_err *err)
{
    CS_CLEANUP(cs_target_done) struct cs_target target = {.url = NULL};
    CS_CLEANUP(cs_header_lines_freep) struct curl_slist *lines = NULL;
    CS_TRY(cs_target_read(what->url, r->reach.allow_plain, &target, err));
    return cs_header_lines(what, &lines, err);
}

/* The state of one download across all its redirects. */
struct download {
    struct cs_retriever *r;
    uint64_t max_bytes;
    int64_t timeout_ms;
    int64_t until_ms;
    cs_retrieve_sink *sink;
    void *ctx;
    struct cs_retrieved *out;
    struct cs_target target;
    struct curl_slist *headers; /* NULL after a redirect to another origin */
};

struct hop {
    struct download *j;
    CURL *curl;
    const char *refused; /* why the filter refused an address, or NULL */
    bool tried;          /* the filter allowed at least one address */
    size_t other;        /* bytes received of a non-2xx body */
    struct cs_err error; /* why the write callback aborted the transfer */
    char detail[CURL_ERROR_SIZE];
};

static void download_done(struct download *j)
{
    cs_target_done(&j->target);
    cs_header_lines_freep(&j->headers);
}

static void hop_done(struct hop *h)
{
    curl_easy_cleanup(h->curl);
}

/* Checks the IP address at the moment of connecting, so that DNS rebinding cannot bypass the
 * filter. */
static curl_socket_t open_socket(void *ctx, curlsocktype purpose, struct curl_sockaddr *a)
{
    struct hop *h = ctx;
    const char *why = cs_address_filter_refusal(&h->j->r->reach, &a->addr, h->j->target.plain);
    (void)purpose;
    if (CS_GUARD("retrieval-address") && why != NULL) {
        h->refused = why;
        return CURL_SOCKET_BAD;
    }
    h->tried = true;
    return socket(a->family, a->socktype | SOCK_CLOEXEC, a->protocol);
}

/* Aborts the transfer after cs_retriever_stop. libcurl calls this at least once a second. */
static int abort_if_stopped(void *ctx, curl_off_t total, curl_off_t now, curl_off_t up_total,
                            curl_off_t up_now)
{
    const struct hop *h = ctx;
    (void)total;
    (void)now;
    (void)up_total;
    (void)up_now;
    return atomic_load(&h->j->r->stopped) ? 1 : 0;
}

static unsigned status_of(const struct hop *h)
{
    long status = 0;
    curl_easy_getinfo(h->curl, CURLINFO_RESPONSE_CODE, &status);
    return status >= 200 && status < 600 ? (unsigned)status : 0;
}

static bool keep_text(struct hop *h, struct cs_bytes piece)
{
    char *text = h->j->out->text;
    if (h->other < CS_RETRIEVE_TEXT - 1) {
        const size_t room = CS_RETRIEVE_TEXT - 1 - h->other;
        const size_t kept = piece.len < room ? piece.len : room;
        memcpy(text + h->other, piece.ptr, kept);
        text[h->other + kept] = '\0';
    }
    h->other += piece.len;
    return h->other <= MAX_ERROR_BODY;
}

/* Fails at once if Content-Length exceeds the limit, instead of waiting for the data. */
static enum cs_rc write_to_sink(struct hop *h, struct cs_bytes piece, struct cs_err *err)
{
    struct download *j = h->j;
    curl_off_t announced = -1;
    curl_easy_getinfo(h->curl, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &announced);
    if (CS_GUARD("retrieval-size") && (j->out->size + piece.len > j->max_bytes ||
                                       (announced > 0 && (uint64_t)announced > j->max_bytes)))
        return cs_err_code(err, CS_LIMIT, "retrieval.too_large",
                           "the file at %s is larger than the %llu bytes that are accepted",
                           j->target.host, (unsigned long long)j->max_bytes);
    CS_TRY(j->sink(j->ctx, piece, err));
    j->out->size += piece.len;
    return CS_OK;
}

static size_t receive(char *p, size_t size, size_t n, void *ctx)
{
    struct hop *h = ctx;
    const struct cs_bytes piece = cs_bytes(p, size * n);
    if (status_of(h) / 100 != 2)
        return keep_text(h, piece) ? piece.len : 0;
    h->error.rc = write_to_sink(h, piece, &h->error);
    return h->error.rc == CS_OK ? piece.len : 0;
}

static void set_options(struct hop *h)
{
    const struct download *j = h->j;
    const int64_t left_ms = j->until_ms - cs_monotonic_ms();
    CURL *c = h->curl;
    curl_easy_setopt(c, CURLOPT_CURLU, j->target.url);
    curl_easy_setopt(c, CURLOPT_PROTOCOLS_STR, j->target.plain ? "http" : "https");
    curl_easy_setopt(c, CURLOPT_FOLLOWLOCATION, 0L); /* libcurl would forward the headers */
    curl_easy_setopt(c, CURLOPT_PROXY, ""); /* also ignore proxies set in the environment */
    curl_easy_setopt(c, CURLOPT_OPENSOCKETFUNCTION, open_socket);
    curl_easy_setopt(c, CURLOPT_OPENSOCKETDATA, h);
    curl_easy_setopt(c, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(c, CURLOPT_QUICK_EXIT, 1L); /* do not wait for a hanging DNS lookup */
    curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, (long)(left_ms > 0 ? left_ms : 1));
    curl_easy_setopt(c, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
    curl_easy_setopt(c, CURLOPT_LOW_SPEED_LIMIT, 1L);
    curl_easy_setopt(c, CURLOPT_LOW_SPEED_TIME, (long)SILENT_S);
    curl_easy_setopt(c, CURLOPT_NOPROGRESS, 0L);
    curl_easy_setopt(c, CURLOPT_XFERINFOFUNCTION, abort_if_stopped);
    curl_easy_setopt(c, CURLOPT_XFERINFODATA, h);
    curl_easy_setopt(c, CURLOPT_ERRORBUFFER, h->detail);
    curl_easy_setopt(c, CURLOPT_USERAGENT, "Countersign");
    cs_curl_tls(c, &j->r->tls.tls, CS_GUARD("retrieval-verify"));
    curl_easy_setopt(c, CURLOPT_HTTPHEADER, j->headers);
    curl_easy_setopt(c, CURLOPT_BUFFERSIZE, (long)PIECE);
    curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, receive);
    curl_easy_setopt(c, CURLOPT_WRITEDATA, h);
}

static enum cs_rc stopped(struct cs_err *err)
{
    return cs_err_code(err, CS_RETRY, "retrieval.stopped", "this gateway is being stopped");
}

static enum cs_rc timed_out(const struct hop *h, struct cs_err *err)
{
    const struct download *j = h->j;
    if (cs_monotonic_ms() + 1 < j->until_ms)
        return cs_err_code(err, CS_RETRY, "retrieval.timeout",
                           "%s took no connection for %d s, or sent nothing for %d s",
                           j->target.host, CONNECT_MS / 1000, SILENT_S);
    return cs_err_code(err, CS_RETRY, "retrieval.timeout",
                       "%s had sent %llu bytes when the time of %.1f s was over", j->target.host,
                       (unsigned long long)j->out->size, (double)j->timeout_ms / 1000);
}

/* Explains why no complete response arrived. */
static enum cs_rc transfer_error(const struct hop *h, CURLcode code, struct cs_err *err)
{
    const char *host = h->j->target.host;
    if (code == CURLE_ABORTED_BY_CALLBACK)
        return stopped(err);
    if (code == CURLE_OPERATION_TIMEDOUT)
        return timed_out(h, err);
    if (h->refused != NULL && !h->tried)
        return cs_err_code(err, CS_INVALID, "retrieval.address",
                           "%s was not connected to (%s): use a public https:// address, or have "
                           "the operator list its network in retrieval.networks",
                           host, h->refused);
    if (code == CURLE_COULDNT_RESOLVE_HOST || code == CURLE_URL_MALFORMAT)
        return cs_err_code(err, CS_INVALID, "retrieval.host",
                           "the gateway finds no address for %s: use a name that is known where "
                           "the gateway runs",
                           host);
    if (cs_curl_refused(code, h->detail, host, CS_INVALID, err))
        return CS_INVALID;
    return cs_err_code(err, CS_RETRY, "retrieval.unreachable", "%s: %s", host,
                       curl_easy_strerror(code));
}

/* An error status decides the result even if its body was cut short. */
static enum cs_rc check_result(const struct hop *h, CURLcode code, struct cs_err *err)
{
    const unsigned status = h->j->out->status;
    if (h->error.rc != CS_OK) {
        if (err != NULL)
            *err = h->error;
        return h->error.rc;
    }
    if (status >= 300)
        return cs_err_code(err,
                           status >= 500 || status == 408 || status == 429 ? CS_RETRY : CS_INVALID,
                           "retrieval.status", "%s answered %u", h->j->target.host, status);
    if (code == CURLE_OK && status == 0)
        return transfer_error(h, CURLE_WEIRD_SERVER_REPLY, err);
    return code == CURLE_OK ? CS_OK : transfer_error(h, code, err);
}

static enum cs_rc follow_redirect(struct download *j, const char *location, struct cs_err *err)
{
    const struct cs_target *from = &j->target;
    CS_CLEANUP(cs_target_done) struct cs_target to = {.url = NULL};
    if (cs_target_read(location, from->plain, &to, NULL) != CS_OK)
        return cs_err_code(err, CS_INVALID, "retrieval.redirect",
                           "%s redirects to what is no https:// address: name the file's own",
                           from->host);
    if (CS_GUARD("retrieval-origin") &&
        (to.plain != from->plain || !cs_str_eq_nocase(to.host, from->host)))
        cs_header_lines_freep(&j->headers);
    cs_target_done(&j->target);
    j->target = to;
    to.url = NULL;
    return CS_OK;
}

static void keep_disposition(const struct hop *h)
{
    struct curl_header *found = NULL;
    if (curl_easy_header(h->curl, "Content-Disposition", 0, CURLH_HEADER, -1, &found) == CURLHE_OK)
        cs_str_cut(h->j->out->disposition, sizeof(h->j->out->disposition), found->value);
}

/* Sends one request. After a redirect, sets *moved and points j->target to the new URL. */
static enum cs_rc send_request(struct download *j, bool *moved, struct cs_err *err)
{
    CS_CLEANUP(hop_done) struct hop h = {.j = j, .curl = curl_easy_init()};
    char *location = NULL;
    curl_off_t seconds = 0;
    *j->out = (struct cs_retrieved){.status = 0};
    memcpy(j->out->host, j->target.host, sizeof(j->out->host));
    if (h.curl == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    if (atomic_load(&j->r->stopped))
        return stopped(err);
    set_options(&h);
    const CURLcode code = curl_easy_perform(h.curl);
    curl_easy_getinfo(h.curl, CURLINFO_RETRY_AFTER, &seconds);
    curl_easy_getinfo(h.curl, CURLINFO_REDIRECT_URL, &location);
    j->out->status = status_of(&h);
    keep_disposition(&h);
    j->out->retry_after_ms = seconds > 0 && seconds < INT32_MAX ? (int64_t)seconds * 1000 : 0;
    *moved = j->out->status / 100 == 3 && location != NULL;
    return *moved ? follow_redirect(j, location, err) : check_result(&h, code, err);
}

enum cs_rc cs_retrieve(struct cs_retriever *r, const struct cs_retrieval *what,
                       cs_retrieve_sink *sink, void *ctx, struct cs_retrieved *out,
                       struct cs_err *err)
{
    const int64_t timeout_ms =
        what->timeout_ms > 0 && what->timeout_ms < r->timeout_ms ? what->timeout_ms : r->timeout_ms;
    CS_CLEANUP(download_done)
    struct download j = {.r = r,
                         .max_bytes = what->max_bytes,
                         .timeout_ms = timeout_ms,
                         .until_ms = cs_monotonic_ms() + timeout_ms,
                         .sink = sink,
                         .ctx = ctx,
                         .out = out};
    *out = (struct cs_retrieved){.status = 0};
    CS_TRY(cs_target_read(what->url, r->reach.allow_plain, &j.target, err));
    CS_TRY(cs_header_lines(what, &j.headers, err));
    for (int redirects = 0; redirects <= CS_RETRIEVE_REDIRECTS; redirects++) {
        bool moved = false;
        CS_TRY(send_request(&j, &moved, err));
        if (!moved)
            return CS_OK;
    }
    return cs_err_code(err, CS_INVALID, "retrieval.redirect",
                       "%s redirects once more after %d redirects: name the file's own address",
                       out->host, CS_RETRIEVE_REDIRECTS);
}
