/* Builds requests to the gateway and classifies its responses; see api_client.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "api_client/api_client.h"

#include "base/mem.h"
#include "base/str.h"
#include "codec/json_members.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

enum { FIRST_BACKOFF_MS = 250, COMMON_HEADERS = 3 };

static void trim_slashes(char *path)
{
    for (size_t n = strlen(path); n > 0 && path[n - 1] == '/'; n--)
        path[n - 1] = '\0';
}

static bool remove_suffix(char *path, const char *suffix)
{
    const size_t n = strlen(path);
    if (n < strlen(suffix) || strcasecmp(path + n - strlen(suffix), suffix) != 0)
        return false;
    path[n - strlen(suffix)] = '\0';
    return true;
}

void cs_api_normalize_url(char *url)
{
    char *separator = strstr(url, "://");
    for (char *c = url; separator != NULL && c < separator; c++)
        *c = (char)tolower((unsigned char)*c);
    /* Only the path is trimmed, because the host may be called "api". */
    char *path = separator == NULL ? url : separator + 3;
    path += strcspn(path, "/");
    trim_slashes(path);
    if (remove_suffix(path, "/Api/v1") || remove_suffix(path, "/Api"))
        trim_slashes(path);
}

enum cs_rc cs_api_url(const struct cs_api_target *target, const char *path, char *out, size_t size,
                      struct cs_err *err)
{
    const bool global = target->organization == NULL;
    const char *separator = path[0] == '/' || path[0] == '\0' ? "" : "/";
    return cs_strf(out, size, err, "%s/Api/v1%s%s%s%s", target->base_url, global ? "" : "/",
                   global ? "" : target->organization, separator, path);
}

enum cs_rc cs_api_send(struct cs_curl_client *client, const struct cs_api_request *request,
                       struct cs_curl_result *result, struct cs_err *err)
{
    const char *token = request->token == NULL ? "" : request->token;
    const size_t size = sizeof("Bearer ") + strlen(token);
    struct cs_curl_request http = request->http;
    if (http.n_headers > CS_API_MAX_HEADERS)
        return cs_err_set(err, CS_LIMIT, "an API call has more than %d headers",
                          CS_API_MAX_HEADERS);
    CS_AUTO_STR authorization = cs_calloc(size, 1);
    if (authorization == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    snprintf(authorization, size, "Bearer %s", token);
    struct cs_curl_header headers[COMMON_HEADERS + CS_API_MAX_HEADERS] = {
        {"Accept", "application/json"},
        {"Authorization", token[0] == '\0' ? NULL : authorization},
        {"Content-Type", request->json == NULL ? NULL : "application/json"}};
    for (size_t i = 0; i < http.n_headers; i++)
        headers[COMMON_HEADERS + i] = http.headers[i];
    http.headers = headers;
    http.n_headers += COMMON_HEADERS;
    if (request->json != NULL)
        http.body = cs_bytes_str(request->json);
    cs_curl_send(client, &http, result);
    explicit_bzero(authorization, size);
    return CS_OK;
}

struct cs_api_problem cs_api_read_problem(const json_t *body)
{
    const json_t *errors = json_object_get(body, "errors");
    return (struct cs_api_problem){.code = cs_json_text(body, "code"),
                                   .detail = cs_json_text(body, "detail"),
                                   .errors = json_is_object(errors) ? errors : NULL};
}

enum cs_rc cs_api_status_class(long status)
{
    if (status / 100 == 2)
        return CS_OK;
    if (status == 401 || status == 403)
        return CS_DENIED;
    if (status == 409)
        return CS_CONFLICT;
    return status >= 500 ? CS_RETRY : CS_INVALID;
}

bool cs_api_unavailable(long status)
{
    return status == 502 || status == 503 || status == 504 || status == 507;
}

int64_t cs_api_retry_delay_ms(int64_t retry_after_s, unsigned retries, int64_t max_backoff_ms)
{
    int64_t delay_ms = FIRST_BACKOFF_MS;
    if (retry_after_s > 0)
        return retry_after_s * 1000;
    for (unsigned i = 0; i < retries && delay_ms < max_backoff_ms; i++)
        delay_ms *= 2;
    return delay_ms < max_backoff_ms ? delay_ms : max_backoff_ms;
}
