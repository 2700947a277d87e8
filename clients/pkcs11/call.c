/* Calls the gateway through lib/api_client and adds advice to its errors.
 * SPDX-License-Identifier: Apache-2.0 */
#include "call.h"

#include "api_client/api_client.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/str.h"
#include "codec/json_members.h"

#include <string.h>
#include <time.h>

enum { CONNECT_MS = 10000, TRY_MS = 30000, LEAST_MS = 1000, MAX_BACKOFF_MS = 4000 };

static const struct {
    const char *code;
    const char *advice;
} advice[] = {
    {"hash.not_allowed", "ask an administrator to set 'hashes: true' in the signing policy, or "
                         "submit the file with countersign submit"},
    {"policy.needs_approval", "use a signing policy with quorum 0 and 'hashes: true', or submit "
                              "the file with countersign submit"},
    {"policy.not_allowed",
     "ask an administrator to add the API token's user to the policy's submitters"},
    {"token.unknown", "the API token from the PIN, COUNTERSIGN_TOKEN or COUNTERSIGN_TOKEN_FILE is "
                      "invalid, expired or revoked"},
    {"token.frozen", "use another API token, or ask an administrator to unfreeze this one"},
    {"not_allowed", "check that the API token belongs to the organization whose ID you set"},
    {"organization.requests", "ask an administrator to raise this limit"},
    {"keys.rate_limited",
     "ask an administrator to raise the policy's signatures-per-hour or the key's uses-per-hour"}};

struct exchange {
    struct cs_curl_client *client;
    char url[3 * SETTINGS_PATH];
    struct cs_buf answer;
    struct cs_curl_result result; /* of the last attempt */
};

static void exchange_done(struct exchange *x)
{
    cs_curl_client_free(x->client);
    cs_buf_done(&x->answer);
}

enum cs_rc call_refusal(enum cs_rc rc, const char *code, const char *words, struct cs_err *err)
{
    for (size_t i = 0; i < sizeof(advice) / sizeof(advice[0]); i++) {
        if (strcmp(advice[i].code, code) == 0)
            return cs_err_code(err, rc, code, "%.250s; %s", words, advice[i].advice);
    }
    return cs_err_code(err, rc, code, "%s", words);
}

static enum cs_rc exchange_init(struct exchange *x, const struct call *c, struct cs_err *err)
{
    const struct cs_api_target target = {c->link->url, c->link->organization};
    CS_TRY(cs_api_url(&target, c->path, x->url, sizeof(x->url), err));
    x->client = cs_curl_client_new();
    return x->client != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static struct cs_curl_settings connection_settings(const struct call *c)
{
    const struct gateway_settings *l = c->link;
    const int64_t left_ms = c->until_ms - cs_monotonic_ms();
    return (struct cs_curl_settings){
        .tls = {.ca_file = l->files[SETTINGS_CA],
                .crl_file = l->files[SETTINGS_CRL],
                .certificate = l->files[SETTINGS_CERTIFICATE],
                .key = l->files[SETTINGS_KEY]},
        .skip_verify = !CS_GUARD("pkcs11-tls-verify"),
        .timeout_ms = left_ms > TRY_MS ? TRY_MS : (left_ms > 0 ? left_ms : 0) + LEAST_MS,
        .connect_timeout_ms = CONNECT_MS};
}

static enum cs_rc transfer(struct exchange *x, const struct call *c, struct cs_err *err)
{
    struct cs_err tls = {0};
    const struct cs_curl_result *result = &x->result;
    const struct cs_api_request request = {
        .token = c->link->token,
        .json = c->body,
        .http = {.url = x->url,
                 .settings = connection_settings(c),
                 .method = c->body == NULL ? "GET" : "POST",
                 .user_agent = "countersign-pkcs11/" VERSION_TEXT,
                 .response = &x->answer}};
    CS_TRY(cs_api_send(x->client, &request, &x->result, err));
    if (result->failure == CS_CURL_COMPLETE)
        return CS_OK;
    if (cs_curl_tls_error(result, c->link->url, CS_DENIED, &tls))
        return cs_err_set(err, CS_DENIED,
                          "%.380s (see COUNTERSIGN_TLS_CA_FILE, COUNTERSIGN_CLIENT_CERTIFICATE and "
                          "COUNTERSIGN_CLIENT_KEY)",
                          tls.msg);
    const bool hopeless =
        result->failure == CS_CURL_BAD_URL || result->failure == CS_CURL_BODY_REJECTED;
    return cs_err_set(err, hopeless ? CS_DENIED : CS_RETRY,
                      "%.200s cannot be reached (%s); check COUNTERSIGN_URL, the network, and that "
                      "the gateway is running%s",
                      c->link->url, result->reason,
                      cs_str_starts(c->link->url, "https:")
                          ? cs_curl_closed_hint(result, &request.http.settings.tls)
                          : "");
}

static enum cs_rc check_response(const struct exchange *x, const struct call *c,
                                 const json_t *answer, struct cs_err *err)
{
    char words[sizeof(err->msg)];
    const long status = x->result.status;
    const struct cs_api_problem problem = cs_api_read_problem(answer);
    const bool goes_on = status == 503 && cs_json_text(answer, "signingRequestId")[0] != '\0';
    const bool later = status == 429 || cs_api_unavailable(status);
    const char *detail = problem.detail;
    if (goes_on || (status / 100 == 2 && json_is_object(answer)))
        return CS_OK;
    if (detail[0] == '\0' || status == 404)
        return cs_err_set(err, later ? CS_RETRY : CS_DENIED,
                          "%.200s returned an unexpected response (HTTP %ld); check "
                          "COUNTERSIGN_URL and that the gateway is running",
                          c->link->url, status);
    if (status == 429 && cs_strf(words, sizeof(words), NULL, "%s; try again in %lld s", detail,
                                 (long long)x->result.retry_after_s) == CS_OK)
        detail = words;
    return call_refusal(later ? CS_RETRY : CS_DENIED, problem.code, detail, err);
}

static enum cs_rc try_once(struct exchange *x, const struct call *c, json_t **out,
                           struct cs_err *err)
{
    CS_TRY(transfer(x, c, err));
    json_auto_t *answer = json_loadb((const char *)x->answer.ptr, x->answer.len, 0, NULL);
    CS_TRY(check_response(x, c, answer, err));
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
    CS_CLEANUP(exchange_done) struct exchange x = {.answer = CS_BUF_INIT(CS_API_MAX_RESPONSE)};
    CS_TRY(exchange_init(&x, c, err));
    for (unsigned tries = 0;; tries++) {
        const enum cs_rc rc = try_once(&x, c, out, err);
        const int64_t pause_ms =
            cs_api_retry_delay_ms(x.result.retry_after_s, tries, MAX_BACKOFF_MS);
        if (rc != CS_RETRY || cs_monotonic_ms() + pause_ms >= c->until_ms)
            return rc;
        wait_ms(pause_ms);
    }
}
