/* Posts checkpoints to a witness; see witness.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/witness/witness.h"

#include "adapter/curl/tls.h"
#include "base/mem.h"
#include "base/str.h"

#include <curl/curl.h>
#include <string.h>

enum { URL_MAX = 512 };

struct cs_witness {
    CURL *curl;
    struct curl_slist *headers;
    char url[URL_MAX];
    char problem[CURL_ERROR_SIZE];
};

/* Collects the response body and records whether it exceeded the buffer's limit. */
struct sink {
    struct cs_buf *out;
    bool too_large;
};

static size_t receive(char *data, size_t size, size_t n, void *self)
{
    struct sink *s = self;
    if (cs_buf_add(s->out, data, size * n, NULL) == CS_OK)
        return size * n;
    s->too_large = true;
    return 0;
}

static enum cs_rc set_up(struct cs_witness *w, const char *ca_file, int timeout_ms,
                         struct cs_err *err)
{
    CURLcode c = curl_easy_setopt(w->curl, CURLOPT_URL, w->url);
    if (c == CURLE_OK)
        c = curl_easy_setopt(w->curl, CURLOPT_PROTOCOLS_STR, "http,https");
    if (c == CURLE_OK)
        c = curl_easy_setopt(w->curl, CURLOPT_NOSIGNAL, 1L);
    if (c == CURLE_OK)
        c = curl_easy_setopt(w->curl, CURLOPT_TIMEOUT_MS, (long)timeout_ms);
    if (c == CURLE_OK)
        c = curl_easy_setopt(w->curl, CURLOPT_HTTPHEADER, w->headers);
    if (c == CURLE_OK)
        c = curl_easy_setopt(w->curl, CURLOPT_WRITEFUNCTION, receive);
    if (c == CURLE_OK)
        c = curl_easy_setopt(w->curl, CURLOPT_ERRORBUFFER, w->problem);
    cs_curl_tls(w->curl, &(const struct cs_tls){.ca_file = ca_file}, true);
    return c == CURLE_OK ? CS_OK : cs_err_set(err, CS_INVALID, "%s", curl_easy_strerror(c));
}

enum cs_rc cs_witness_open(const char *url, const char *ca_file, int timeout_ms,
                           struct cs_witness **out, struct cs_err *err)
{
    CS_AUTO(cs_witness) w = cs_calloc(1, sizeof(*w));
    const size_t n = strlen(url);
    if (w == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    if (!cs_str_starts(url, "http://") && !cs_str_starts(url, "https://"))
        return cs_err_set(err, CS_INVALID, "witness '%.200s': an http(s) URL is expected", url);
    CS_TRY(cs_strf(w->url, sizeof(w->url), err, "%s%sadd-checkpoint", url,
                   url[n - 1] == '/' ? "" : "/"));
    curl_global_init(CURL_GLOBAL_DEFAULT);
    w->curl = curl_easy_init();
    w->headers = curl_slist_append(NULL, "Content-Type: text/plain; charset=utf-8");
    if (w->curl == NULL || w->headers == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    CS_TRY(set_up(w, ca_file, timeout_ms, err));
    *out = CS_STEAL(w);
    return CS_OK;
}

void cs_witness_close(struct cs_witness *w)
{
    if (w == NULL)
        return;
    if (w->curl != NULL)
        curl_easy_cleanup(w->curl);
    curl_slist_free_all(w->headers);
    cs_free(w);
}

void cs_witness_freep(struct cs_witness **w)
{
    cs_witness_close(*w);
    *w = NULL;
}

enum cs_rc cs_witness_add_checkpoint(struct cs_witness *w, struct cs_bytes body, long *status,
                                     struct cs_buf *answer, struct cs_err *err)
{
    struct sink sink = {.out = answer};
    answer->len = 0;
    w->problem[0] = '\0';
    CURLcode c = curl_easy_setopt(w->curl, CURLOPT_POSTFIELDSIZE, (long)body.len);
    if (c == CURLE_OK)
        c = curl_easy_setopt(w->curl, CURLOPT_POSTFIELDS, (const char *)body.ptr);
    if (c == CURLE_OK)
        c = curl_easy_setopt(w->curl, CURLOPT_WRITEDATA, &sink);
    if (c == CURLE_OK)
        c = curl_easy_perform(w->curl);
    if (sink.too_large)
        return cs_err_set(err, CS_LIMIT, "%s answers with more than %zu bytes", w->url,
                          answer->max);
    if (cs_curl_refused(c, w->problem, w->url, CS_RETRY, err))
        return CS_RETRY;
    if (c != CURLE_OK)
        return cs_err_set(err, CS_RETRY, "%s: %s", w->url,
                          w->problem[0] != '\0' ? w->problem : curl_easy_strerror(c));
    curl_easy_getinfo(w->curl, CURLINFO_RESPONSE_CODE, status);
    return CS_OK;
}
