/* Sends HTTP requests to an identity provider and parses the JSON responses; see internal.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "adapter/curl/tls.h"
#include "base/str.h"

#include <curl/curl.h>

enum { CONNECT_MS = 3000, TIMEOUT_MS = 10000, MAX_RESPONSE = 512 * 1024 };

bool fetch_allowed(const char *url)
{
    return cs_str_starts(url, "https://") || (cs_str_starts(url, "http://") && cs_url_local(url));
}

static size_t receive(char *p, size_t size, size_t n, void *ctx)
{
    return cs_buf_add(ctx, p, size * n, NULL) == CS_OK ? size * n : 0;
}

static void prepare(CURL *c, const struct fetch *f, struct cs_buf *response, char *detail)
{
    curl_easy_setopt(c, CURLOPT_URL, f->url);
    curl_easy_setopt(c, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(c, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
    curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, (long)TIMEOUT_MS);
    curl_easy_setopt(c, CURLOPT_ERRORBUFFER, detail);
    curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, receive);
    curl_easy_setopt(c, CURLOPT_WRITEDATA, response);
    cs_curl_tls(c, f->tls, true);
    if (f->form != NULL)
        curl_easy_setopt(c, CURLOPT_POSTFIELDS, f->form);
    if (f->bearer != NULL) {
        curl_easy_setopt(c, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
        curl_easy_setopt(c, CURLOPT_XOAUTH2_BEARER, f->bearer);
    }
    if (f->user != NULL) {
        curl_easy_setopt(c, CURLOPT_HTTPAUTH, CURLAUTH_BASIC);
        curl_easy_setopt(c, CURLOPT_USERNAME, f->user);
        curl_easy_setopt(c, CURLOPT_PASSWORD, f->secret);
    }
}

enum cs_rc fetch_json(const struct fetch *f, long *status, json_t **out, struct cs_err *err)
{
    CS_AUTO_BUF response = CS_BUF_INIT(MAX_RESPONSE);
    char detail[CURL_ERROR_SIZE] = "";
    struct curl_slist *headers = curl_slist_append(NULL, "Accept: application/json");
    CURL *c = curl_easy_init();
    CURLcode rc = CURLE_OUT_OF_MEMORY;
    if (c != NULL && headers != NULL) {
        prepare(c, f, &response, detail);
        curl_easy_setopt(c, CURLOPT_HTTPHEADER, headers);
        rc = curl_easy_perform(c);
        curl_easy_getinfo(c, CURLINFO_RESPONSE_CODE, status);
    }
    curl_slist_free_all(headers);
    curl_easy_cleanup(c);
    if (cs_curl_refused(rc, detail, f->url, CS_RETRY, err))
        return CS_RETRY;
    if (rc != CURLE_OK)
        return cs_err_code(err, CS_RETRY, "provider.away", "%s: %s%s", f->url,
                           curl_easy_strerror(rc), cs_curl_cut(rc, f->tls));
    *out = json_loadb((const char *)response.ptr, response.len, JSON_REJECT_DUPLICATES, NULL);
    if (json_is_object(*out))
        return CS_OK;
    json_decref(*out);
    *out = NULL;
    return cs_err_code(err, CS_RETRY, "provider.away", "%s answers %ld, and no JSON object", f->url,
                       *status);
}
