/* Calls GitHub's REST API and maps its errors to ours; see github.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/json_members.h"
#include "github.h"

#include "base/str.h"

#include <string.h>

enum { ASK_MS = 20000, MAX_DOCUMENT = 4 << 20, MAX_REASON = 240, LIMITED_S = 60 };

struct api_call {
    const struct github_request *order;
    const char *about; /* "run 17 of acme/hello" */
    struct cs_retrieve_header headers[2];
    struct cs_retrieval get;
};

static enum cs_rc set_url_and_headers(struct call *c, const char *path, struct api_call *q,
                                      struct cs_err *err)
{
    const char *api = cs_option_text(c->g->options, "github.api_url");
    const size_t n = strlen(api);
    q->headers[0] = (struct cs_retrieve_header){"Accept", "application/vnd.github+json"};
    q->headers[1] = (struct cs_retrieve_header){
        "Authorization", cs_arena_printf(c->a, "Bearer %s", q->order->token)};
    q->get.headers = q->headers;
    q->get.n_headers = 2;
    q->get.url = cs_arena_printf(c->a, "%.*s/repos/%s/%s", (int)(n - (api[n - 1] == '/')), api,
                                 q->order->repository, path);
    return q->about != NULL && q->headers[1].value != NULL && q->get.url != NULL
               ? CS_OK
               : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc prepare(struct call *c, const char *kind, int64_t id, const char *rest,
                          struct api_call *q, struct cs_err *err)
{
    const char *path = cs_arena_printf(c->a, "actions/%ss/%lld%s", kind, (long long)id, rest);
    q->about = cs_arena_printf(c->a, "%s %lld of %s", kind, (long long)id, q->order->repository);
    return path != NULL ? set_url_and_headers(c, path, q, err)
                        : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* Extracts GitHub's own error message, such as one about an IP allow list. Returns false if the
 * response came from the artifact storage or a proxy instead. */
static bool error_message_of(const struct api_call *q, const struct cs_retrieved *got,
                             char out[MAX_REASON])
{
    json_auto_t *j = json_loads(got->text, 0, NULL);
    const char *message = cs_json_string(j, "message");
    cs_str_cut(out, MAX_REASON,
               message == NULL || strstr(message, q->order->token) != NULL ? "no reason given"
                                                                           : message);
    return message != NULL;
}

/* GitHub reports a rate limit as 403 or 429. Only secondary limits include Retry-After. */
static enum cs_rc map_status(const struct api_call *q, const struct cs_retrieved *got,
                             struct cs_err *err)
{
    char reason[MAX_REASON];
    const bool github = error_message_of(q, got, reason);
    const long long wait_s = got->retry_after_ms / 1000;
    if (got->status == 429 ||
        (got->status == 403 && (wait_s > 0 || strstr(reason, "rate limit") != NULL))) {
        cs_err_fill(err, CS_RETRY, "github.limited", "%s is rate limiting the GitHub token: %s",
                    got->host, reason);
        return cs_err_detail(err, CS_RETRY, "retry_s=%lld", wait_s > 0 ? wait_s : LIMITED_S);
    }
    if (got->status >= 500 || got->status == 408)
        return cs_err_code(err, CS_RETRY, "github.away", "%s returned HTTP %u", got->host,
                           got->status);
    if (github && got->status == 401)
        return cs_err_code(err, CS_INVALID, "github.token", "%s rejected the GitHub token: %s",
                           got->host, reason);
    if (github && got->status == 403)
        return cs_err_code(err, CS_DENIED, "github.permission",
                           "%s does not allow the GitHub token to read %s: %s", got->host, q->about,
                           reason);
    if (github && got->status == 404)
        return cs_err_code(err, CS_INVALID, "github.not_found",
                           "%s cannot find %s, or the GitHub token has no access to it", got->host,
                           q->about);
    if (got->status == 410)
        return cs_err_code(err, CS_INVALID, "github.expired", "%s has expired", q->about);
    return cs_err_code(err, CS_INVALID, "github.unexpected",
                       "cannot get %s: %s returned HTTP %u: %s", q->about, got->host, got->status,
                       reason);
}

/* Translates the download error in *err. A configuration error must not become CS_RETRY:
 * retrying cannot fix it, and the action prints nothing while it retries. */
static enum cs_rc map_error(const struct api_call *q, const struct cs_retrieved *got,
                            struct cs_err *err)
{
    const struct cs_err was = *err;
    if (strcmp(was.code, "retrieval.status") == 0)
        return map_status(q, got, err);
    if (strcmp(was.code, "retrieval.host") == 0)
        return cs_err_code(err, CS_RETRY, "github.away", "cannot resolve the host name %s",
                           got->host);
    if (strcmp(was.code, "retrieval.unreachable") == 0 ||
        strcmp(was.code, "retrieval.timeout") == 0)
        return cs_err_code(err, CS_RETRY, "github.away", "%s", was.msg);
    if (strcmp(was.code, "retrieval.too_large") == 0)
        return cs_err_code(err, CS_LIMIT, "artifact.too_large", "%s", was.msg);
    if (was.rc == CS_INVALID)
        return cs_err_code(err, CS_INVALID, "github.unreachable", "%s", was.msg);
    return was.rc;
}

static enum cs_rc get_json(struct call *c, struct api_call *q, json_t **out, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_DOCUMENT);
    struct cs_retrieved got;
    q->get.max_bytes = MAX_DOCUMENT - 1;
    q->get.timeout_ms = ASK_MS;
    const enum cs_rc rc = cs_retrieve(url_downloads_retriever(c->g->submit.url_downloads), &q->get,
                                      cs_retrieve_to_buf, &text, &got, err);
    if (rc != CS_OK && rc != CS_LIMIT)
        return map_error(q, &got, err);
    json_auto_t *j =
        rc == CS_OK && text.len > 0 ? json_loadb((const char *)text.ptr, text.len, 0, NULL) : NULL;
    if (!json_is_object(j))
        return cs_err_code(err, CS_INVALID, "github.unexpected",
                           "cannot get %s: the response from %s is not a GitHub API document",
                           q->about, got.host);
    *out = CS_STEAL(j);
    return CS_OK;
}

enum cs_rc github_get_run(struct call *c, const struct github_request *o, json_t **out,
                          struct cs_err *err)
{
    struct api_call q = {.order = o};
    CS_TRY(prepare(c, "run", o->run_id, "?exclude_pull_requests=true", &q, err));
    return get_json(c, &q, out, err);
}

enum cs_rc github_get_artifact(struct call *c, const struct github_request *o, json_t **out,
                               struct cs_err *err)
{
    struct api_call q = {.order = o};
    CS_TRY(prepare(c, "artifact", o->artifact_id, "", &q, err));
    return get_json(c, &q, out, err);
}

enum cs_rc github_get_repository(struct call *c, const struct github_request *o, const char *path,
                                 json_t **out, struct cs_err *err)
{
    struct api_call q = {.order = o, .about = o->repository};
    CS_TRY(set_url_and_headers(c, path, &q, err));
    return get_json(c, &q, out, err);
}

enum cs_rc github_download(struct call *c, const struct github_request *o,
                           struct downloaded_file *out, struct cs_err *err)
{
    struct api_call q = {.order = o};
    CS_TRY(prepare(c, "artifact", o->artifact_id, "/zip", &q, err));
    return url_download(c, &q.get, out, err) == CS_OK ? CS_OK : map_error(&q, &out->answer, err);
}
