/* Calls the gateway with libcurl and classifies its responses.
 * SPDX-License-Identifier: Apache-2.0 */
#include "call.h"

#include "adapter/curl/tls.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/str.h"

#include <fcntl.h>
#include <openssl/crypto.h>
#include <pthread.h>
#include <string.h>
#include <time.h>

enum { MAX_ANSWER = 64 << 20, CONNECT_MS = 10000, TRY_MS = 30000, LEAST_MS = 1000 };

static const struct {
    const char *code;
    const char *advice;
} advice[] = {
    {"hash.not_allowed", "an administrator can set 'hashes: true' in it; or send the file itself, "
                         "with countersign submit"},
    {"policy.needs_approval", "take a policy with quorum 0 and 'hashes: true', or send the file "
                              "itself, with countersign submit"},
    {"policy.not_allowed", "an administrator can make the token's user one of its submitters"},
    {"token.unknown", "this one (the PIN, else COUNTERSIGN_TOKEN or COUNTERSIGN_TOKEN_FILE) is "
                      "unknown, has expired or was revoked"},
    {"token.frozen", "take another token, or ask an administrator to thaw it"},
    {"not_allowed", "see that the organisation's id is that of the token"},
    {"organization.requests", "an administrator can raise that limit"},
    {"keys.rate_limited", "an administrator can raise the policy's signatures-per-hour or the "
                          "key's uses-per-hour"}};

struct exchange {
    CURL *curl;
    struct curl_slist *headers;
    struct cs_tls tls;
    struct cs_buf answer;
    char problem[CURL_ERROR_SIZE];
    int64_t retry_after_s;
};

static void exchange_done(struct exchange *x)
{
    curl_easy_cleanup(x->curl);
    for (struct curl_slist *h = x->headers; h != NULL; h = h->next)
        OPENSSL_cleanse(h->data, strlen(h->data));
    curl_slist_free_all(x->headers);
    cs_buf_done(&x->answer);
}

const char *call_text(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text == NULL ? "" : text;
}

enum cs_rc call_refusal(enum cs_rc rc, const char *code, const char *words, struct cs_err *err)
{
    for (size_t i = 0; i < sizeof(advice) / sizeof(advice[0]); i++) {
        if (strcmp(advice[i].code, code) == 0)
            return cs_err_code(err, rc, code, "%.250s; %s", words, advice[i].advice);
    }
    return cs_err_code(err, rc, code, "%s", words);
}

static size_t append_response(char *p, size_t size, size_t n, void *answer)
{
    return cs_buf_add(answer, p, size * n, NULL) == CS_OK ? size * n : 0;
}

static int close_on_exec(void *unused, curl_socket_t fd, curlsocktype purpose)
{
    (void)unused;
    (void)purpose;
    return fcntl(fd, F_SETFD, FD_CLOEXEC) == 0 ? CURL_SOCKOPT_OK : CURL_SOCKOPT_ERROR;
}

static bool add_header(struct exchange *x, const char *line)
{
    struct curl_slist *longer = curl_slist_append(x->headers, line);
    if (longer != NULL)
        x->headers = longer;
    return longer != NULL;
}

static bool add_headers(struct exchange *x, const struct call *c)
{
    char bearer[SETTINGS_TOKEN + 32];
    const bool added = cs_strf(bearer, sizeof(bearer), NULL, "Authorization: Bearer %s",
                               c->link->token) == CS_OK &&
                       add_header(x, bearer) && add_header(x, "Accept: application/json") &&
                       (c->body == NULL || add_header(x, "Content-Type: application/json"));
    OPENSSL_cleanse(bearer, sizeof(bearer));
    return added;
}

/* There is no matching cleanup, because the host process may also use libcurl. */
static void start_curl(void)
{
    curl_global_init(CURL_GLOBAL_DEFAULT);
}

static enum cs_rc exchange_init(struct exchange *x, const struct call *c, struct cs_err *err)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    const struct gateway_settings *l = c->link;
    char url[3 * SETTINGS_PATH];
    CS_TRY(cs_strf(url, sizeof(url), err, "%s/Api/v1/%s/%s", l->url, l->organization, c->path));
    pthread_once(&once, start_curl);
    x->curl = curl_easy_init();
    if (x->curl == NULL || !add_headers(x, c))
        return cs_err_set(err, CS_NOMEM, "no memory");
    x->tls = (struct cs_tls){.ca_file = l->files[SETTINGS_CA],
                             .crl_file = l->files[SETTINGS_CRL],
                             .certificate = l->files[SETTINGS_CERTIFICATE],
                             .key = l->files[SETTINGS_KEY]};
    cs_curl_tls(x->curl, &x->tls, CS_GUARD("pkcs11-tls-verify"));
    curl_easy_setopt(x->curl, CURLOPT_URL, url);
    curl_easy_setopt(x->curl, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(x->curl, CURLOPT_USERAGENT, "countersign-pkcs11/" VERSION_TEXT);
    curl_easy_setopt(x->curl, CURLOPT_HTTPHEADER, x->headers);
    curl_easy_setopt(x->curl, CURLOPT_WRITEFUNCTION, append_response);
    curl_easy_setopt(x->curl, CURLOPT_WRITEDATA, &x->answer);
    curl_easy_setopt(x->curl, CURLOPT_SOCKOPTFUNCTION, close_on_exec);
    curl_easy_setopt(x->curl, CURLOPT_ERRORBUFFER, x->problem);
    curl_easy_setopt(x->curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(x->curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
    if (c->body != NULL)
        curl_easy_setopt(x->curl, CURLOPT_POSTFIELDS, c->body);
    return CS_OK;
}

static enum cs_rc transfer(struct exchange *x, const struct call *c, long *status,
                           struct cs_err *err)
{
    curl_off_t retry_after = 0;
    struct cs_err tls = {0};
    const int64_t left_ms = c->until_ms - cs_monotonic_ms();
    x->answer.len = 0;
    x->problem[0] = '\0';
    curl_easy_setopt(x->curl, CURLOPT_TIMEOUT_MS,
                     (long)(left_ms > TRY_MS ? TRY_MS : (left_ms > 0 ? left_ms : 0) + LEAST_MS));
    const CURLcode code = curl_easy_perform(x->curl);
    curl_easy_getinfo(x->curl, CURLINFO_RESPONSE_CODE, status);
    curl_easy_getinfo(x->curl, CURLINFO_RETRY_AFTER, &retry_after);
    x->retry_after_s = retry_after < INT32_MAX ? retry_after : INT32_MAX;
    if (code == CURLE_OK)
        return CS_OK;
    if (cs_curl_refused(code, x->problem, c->link->url, CS_DENIED, &tls))
        return cs_err_set(err, CS_DENIED,
                          "%.380s (COUNTERSIGN_TLS_CA_FILE, COUNTERSIGN_CLIENT_CERTIFICATE, "
                          "COUNTERSIGN_CLIENT_KEY)",
                          tls.msg);
    const bool hopeless = code == CURLE_URL_MALFORMAT || code == CURLE_WRITE_ERROR;
    return cs_err_set(err, hopeless ? CS_DENIED : CS_RETRY,
                      "%.200s cannot be reached (%s): check COUNTERSIGN_URL, the network, and "
                      "that the gateway runs%s",
                      c->link->url, curl_easy_strerror(code),
                      cs_str_starts(c->link->url, "https:") ? cs_curl_cut(code, &x->tls) : "");
}

static enum cs_rc check_response(const struct exchange *x, const struct call *c, long status,
                                 const json_t *answer, struct cs_err *err)
{
    char words[sizeof(err->msg)];
    const bool goes_on = status == 503 && call_text(answer, "signingRequestId")[0] != '\0';
    const bool later = status == 429 || status == 507 || (status >= 502 && status <= 504);
    const char *detail = call_text(answer, "detail");
    if (goes_on || (status / 100 == 2 && json_is_object(answer)))
        return CS_OK;
    if (detail[0] == '\0' || status == 404)
        return cs_err_set(err, later ? CS_RETRY : CS_DENIED,
                          "%.200s answers %ld, and not as the gateway does: check COUNTERSIGN_URL, "
                          "and that the gateway runs",
                          c->link->url, status);
    if (status == 429 && cs_strf(words, sizeof(words), NULL, "%s; there is room again in %lld s",
                                 detail, (long long)x->retry_after_s) == CS_OK)
        detail = words;
    return call_refusal(later ? CS_RETRY : CS_DENIED, call_text(answer, "code"), detail, err);
}

static enum cs_rc try_once(struct exchange *x, const struct call *c, json_t **out,
                           struct cs_err *err)
{
    long status = 0;
    CS_TRY(transfer(x, c, &status, err));
    json_auto_t *answer = json_loadb((const char *)x->answer.ptr, x->answer.len, 0, NULL);
    CS_TRY(check_response(x, c, status, answer, err));
    *out = CS_STEAL(answer);
    return CS_OK;
}

static void wait_ms(int64_t ms)
{
    struct timespec left = {.tv_sec = ms / 1000, .tv_nsec = (long)(ms % 1000) * 1000000L};
    while (nanosleep(&left, &left) != 0) {
    }
}

enum cs_rc call_gateway(const struct call *c, json_t **out, struct cs_err *err)
{
    CS_CLEANUP(exchange_done) struct exchange x = {.answer = CS_BUF_INIT(MAX_ANSWER)};
    CS_TRY(exchange_init(&x, c, err));
    for (unsigned tries = 0;; tries++) {
        const enum cs_rc rc = try_once(&x, c, out, err);
        const int64_t pause_ms =
            x.retry_after_s > 0 ? x.retry_after_s * 1000 : 250LL << (tries > 4 ? 4 : tries);
        if (rc != CS_RETRY || cs_monotonic_ms() + pause_ms >= c->until_ms)
            return rc;
        wait_ms(pause_ms);
    }
}
