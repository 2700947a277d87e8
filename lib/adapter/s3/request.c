/* Signs and sends one S3 request, and repeats it after temporary failures; see internal.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/internal.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/log.h"
#include "base/str.h"
#include "crypto/hash.h"

#include <poll.h>
#include <string.h>

enum {
    PIECE_BYTES = 256 * 1024,
    ASK_BEFORE_SENDING_BYTES = 1024 * 1024, /* a refusal then costs no upload */
    SLOW_STALL_TIMEOUT_S = 120,
    FIRST_PAUSE_MS = 200,
    MAX_PAUSE_MS = 2000
};

/* The state of one try. */
struct transfer {
    const struct cs_s3_request *request;
    char body_sha256[2 * CS_SHA256_SIZE + 1];
    struct cs_s3_access_key key;
    struct cs_buf path;
    struct cs_buf url;
    struct cs_buf response;
    struct cs_err callback_error;
};

static void transfer_done(struct transfer *t)
{
    cs_s3_access_key_wipe(&t->key);
    cs_buf_done(&t->path);
    cs_buf_done(&t->url);
    cs_buf_done(&t->response);
}

static enum cs_rc terminate(struct cs_buf *text, struct cs_err *err)
{
    return cs_buf_cstr(text) != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

enum cs_rc cs_s3_add_parameter(struct cs_buf *query, const char *name, const char *value,
                               struct cs_err *err)
{
    if (value == NULL)
        return CS_OK;
    CS_TRY(cs_buf_addf(query, err, "%s%s=", query->len == 0 ? "" : "&", name));
    CS_TRY(cs_s3_encode(query, value, false, err));
    return terminate(query, err);
}

void cs_s3_read_info(const struct cs_curl_client *client, struct cs_s3_info *out)
{
    const int64_t length = cs_curl_content_length(client);
    out->size = length > 0 ? (uint64_t)length : 0;
    out->modified_ms = cs_s3_parse_http_date(cs_curl_response_header(client, "Last-Modified"));
    if (!cs_str_cut(out->etag, sizeof(out->etag), cs_curl_response_header(client, "ETag")) ||
        !cs_s3_is_header_safe(out->etag))
        out->etag[0] = '\0';
}

/* --- the bodies ------------------------------------------------------------------------------- */

static uint64_t body_size(const struct cs_s3_body *body)
{
    return body->from_file ? body->size : body->bytes.len;
}

static enum cs_rc hash_file(const struct cs_s3_request *r, uint8_t out[CS_SHA256_SIZE],
                            struct cs_err *err)
{
    CS_AUTO(cs_sha256_stream) hash = cs_sha256_stream_new();
    CS_AUTO_BUF piece = CS_BUF_INIT(PIECE_BYTES);
    if (hash == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_buf_reserve(&piece, PIECE_BYTES, err));
    for (uint64_t done = 0; done < r->body.size; done += PIECE_BYTES) {
        const uint64_t left = r->body.size - done;
        const size_t n = left < PIECE_BYTES ? (size_t)left : PIECE_BYTES;
        CS_TRY(cs_fd_pread_full(r->body.fd, piece.ptr, n, r->body_offset + done, err));
        cs_sha256_stream_add(hash, piece.ptr, n);
    }
    cs_sha256_stream_final(hash, out);
    return CS_OK;
}

static enum cs_rc hash_body(struct transfer *t, struct cs_err *err)
{
    const struct cs_s3_body *body = &t->request->body;
    uint8_t digest[CS_SHA256_SIZE];
    if (body->sha256 != NULL)
        memcpy(digest, body->sha256, sizeof(digest));
    else if (body->from_file)
        CS_TRY(hash_file(t->request, digest, err));
    else
        cs_sha256(body->bytes.len == 0 ? (const void *)"" : body->bytes.ptr, body->bytes.len,
                  digest);
    cs_hex_encode(digest, sizeof(digest), t->body_sha256);
    return CS_OK;
}

static bool read_body(void *ctx, uint64_t offset, void *out, size_t n)
{
    struct transfer *t = ctx;
    const struct cs_s3_request *r = t->request;
    if (r->body.from_file)
        return cs_fd_pread_full(r->body.fd, out, n, r->body_offset + offset, &t->callback_error) ==
               CS_OK;
    memcpy(out, r->body.bytes.ptr + offset, n);
    return true;
}

static bool receive_piece(void *ctx, const struct cs_curl_client *client, struct cs_bytes piece)
{
    struct transfer *t = ctx;
    const struct cs_s3_request *r = t->request;
    if (r->receive == NULL || cs_curl_status(client) / 100 != 2)
        return cs_buf_add(&t->response, piece.ptr, piece.len, NULL) == CS_OK;
    if (piece.len > 0)
        t->callback_error.rc = r->receive(r->ctx, client, piece, &t->callback_error);
    return t->callback_error.rc == CS_OK;
}

/* --- one try ---------------------------------------------------------------------------------- */

static enum cs_rc build_url(const struct cs_s3 *s3, struct transfer *t, struct cs_err *err)
{
    const struct cs_s3_request *r = t->request;
    CS_TRY(cs_buf_addf(&t->path, err, "/%s%s", s3->path_style ? s3->bucket : "",
                       s3->path_style && r->key != NULL ? "/" : ""));
    if (r->key != NULL)
        CS_TRY(cs_s3_add_key(s3, r->key, &t->path, err));
    CS_TRY(terminate(&t->path, err));
    CS_TRY(cs_buf_addf(&t->url, err, "%s://%s%s%s%s", s3->scheme, s3->host,
                       (const char *)t->path.ptr, r->query == NULL ? "" : "?",
                       r->query == NULL ? "" : r->query));
    return terminate(&t->url, err);
}

static enum cs_rc exchange(const struct cs_s3 *s3, struct transfer *t,
                           struct cs_curl_client *client, struct cs_curl_result *result,
                           struct cs_err *err)
{
    enum { UNSIGNED_HEADERS = 3 };
    const struct cs_s3_request *r = t->request;
    const bool has_body = strcmp(r->method, "PUT") == 0 || strcmp(r->method, "POST") == 0;
    char date[CS_S3_DATE_SIZE];
    char authorization[CS_S3_AUTHORIZATION_SIZE];
    cs_s3_format_date(cs_now_ms(), date);
    const struct cs_curl_header headers[] = {
        {"host", s3->host},
        {"if-none-match", r->if_absent ? "*" : NULL},
        {"range", r->range},
        {"x-amz-content-sha256", t->body_sha256},
        {"x-amz-copy-source", r->copy_source},
        {"x-amz-copy-source-range", r->copy_range},
        {"x-amz-date", date},
        {"x-amz-security-token", t->key.session_token[0] == '\0' ? NULL : t->key.session_token},
        /* A blank value suppresses the header that libcurl would add. */
        {"Content-Type", has_body ? "application/octet-stream" : ""},
        {"Expect", body_size(&r->body) > ASK_BEFORE_SENDING_BYTES ? "100-continue" : ""},
        {"Authorization", authorization}};
    const size_t n_headers = sizeof(headers) / sizeof(headers[0]);
    const struct cs_s3_signed_request to_sign = {.method = r->method,
                                                 .path = (const char *)t->path.ptr,
                                                 .query = r->query == NULL ? "" : r->query,
                                                 .headers = headers,
                                                 .n_headers = n_headers - UNSIGNED_HEADERS,
                                                 .body_sha256 = t->body_sha256,
                                                 .date = date,
                                                 .region = s3->region};
    CS_TRY(cs_s3_sign(&to_sign, &t->key, authorization, err));
    struct cs_curl_request request = {.url = (const char *)t->url.ptr,
                                      .settings = s3->connection,
                                      .method = r->method,
                                      .source = has_body ? read_body : NULL,
                                      .source_size = body_size(&r->body),
                                      .headers = headers,
                                      .n_headers = n_headers,
                                      .user_agent = "countersign",
                                      .http1_only = true,
                                      .piece_bytes = PIECE_BYTES,
                                      .sink = receive_piece,
                                      .ctx = t};
    if (r->slow && request.settings.stall_timeout_s < SLOW_STALL_TIMEOUT_S)
        request.settings.stall_timeout_s = SLOW_STALL_TIMEOUT_S;
    cs_curl_send(client, &request, result);
    return CS_OK;
}

static enum cs_rc deliver(struct transfer *t, const struct cs_curl_client *client,
                          struct cs_err *err)
{
    const struct cs_s3_request *r = t->request;
    if (r->info != NULL)
        cs_s3_read_info(client, r->info);
    if (r->response != NULL) {
        cs_buf_done(r->response);
        *r->response = t->response;
        t->response = CS_BUF_INIT(0);
    }
    return r->receive == NULL ? CS_OK : r->receive(r->ctx, client, cs_bytes("", 0), err);
}

/* Fills *out and returns true if the server reported an error. A server may refuse an upload and
 * close the connection before the body is sent, so an incomplete transfer can be a refusal too. */
static bool read_refusal(const struct transfer *t, const struct cs_curl_client *client,
                         struct cs_s3_refusal *out)
{
    *out = (struct cs_s3_refusal){.status = cs_curl_status(client)};
    if (out->status < 300 && !t->request->slow)
        return false;
    const bool has_error = cs_s3_parse_error(cs_buf_view(&t->response), &out->error);
    const char *region = cs_curl_response_header(client, "x-amz-bucket-region");
    if (out->error.region[0] == '\0' && cs_s3_is_header_safe(region))
        cs_str_cut(out->error.region, sizeof(out->error.region), region);
    return has_error || out->status >= 300;
}

static enum cs_rc send_with(struct cs_s3 *s3, struct transfer *t, struct cs_curl_client *client,
                            bool *temporary, struct cs_err *err)
{
    struct cs_curl_result result;
    struct cs_s3_refusal refusal;
    CS_TRY(exchange(s3, t, client, &result, err));
    if (t->callback_error.rc != CS_OK) {
        *err = t->callback_error;
        return err->rc;
    }
    if (read_refusal(t, client, &refusal)) {
        *temporary = cs_s3_refusal_is_temporary(&refusal) ||
                     (cs_s3_refusal_is_about_key(&refusal) &&
                      cs_s3_credentials_reject(&s3->credentials, &t->key));
        return cs_s3_explain_refusal(s3, t->request, &refusal, err);
    }
    if (result.failure == CS_CURL_COMPLETE)
        return deliver(t, client, err);
    *temporary = true;
    if (cs_curl_tls_error(&result, "the S3 server (blob.s3.url)", CS_RETRY, err))
        return CS_RETRY;
    return cs_err_code(err, CS_RETRY, "s3.unavailable",
                       "the S3 server %s://%.120s is unavailable: %s%s", s3->scheme, s3->host,
                       result.detail,
                       result.failure == CS_CURL_UNKNOWN_HOST && !s3->path_style
                           ? "; if the server has no host name for each bucket, set "
                             "blob.s3.path_style"
                           : "");
}

static enum cs_rc try_once(struct cs_s3 *s3, const struct cs_s3_request *request, bool *temporary,
                           struct cs_err *err)
{
    CS_CLEANUP(transfer_done)
    struct transfer t = {.request = request,
                         .path = CS_BUF_INIT(CS_S3_MAX_URL),
                         .url = CS_BUF_INIT(CS_S3_MAX_URL),
                         .response = CS_BUF_INIT(CS_S3_MAX_RESPONSE)};
    CS_TRY(build_url(s3, &t, err));
    CS_TRY(hash_body(&t, err));
    enum cs_rc rc = cs_s3_credentials_get(&s3->credentials, &t.key, err);
    *temporary = rc == CS_RETRY;
    if (rc != CS_OK)
        return rc;
    struct cs_curl_client *client = cs_s3_acquire_client(s3);
    if (client == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    rc = send_with(s3, &t, client, temporary, err);
    cs_s3_release_client(s3, client);
    return rc;
}

enum cs_rc cs_s3_try(struct cs_s3 *s3, const struct cs_s3_request *request, bool *temporary,
                     struct cs_err *err)
{
    struct cs_err failure = {0};
    *temporary = false;
    const enum cs_rc rc = try_once(s3, request, temporary, &failure);
    if (*temporary)
        cs_log_debug("s3.try_failed", CS_KERR(&failure));
    if (rc != CS_OK && err != NULL)
        *err = failure;
    return rc;
}

/* --- repetition ------------------------------------------------------------------------------- */

bool cs_s3_back_off(const struct cs_s3 *s3, struct cs_s3_tries *tries)
{
    if (tries->failures++ == 0)
        tries->first_failure_ms = cs_monotonic_ms();
    if (tries->failures >= s3->attempts ||
        cs_monotonic_ms() - tries->first_failure_ms >= s3->retry_window_ms)
        return false;
    int longest_ms = FIRST_PAUSE_MS;
    for (int i = 1; i < tries->failures; i++)
        longest_ms = 2 * longest_ms < MAX_PAUSE_MS ? 2 * longest_ms : MAX_PAUSE_MS;
    uint16_t jitter = 0; /* keeps the daemons from returning all at once */
    cs_random(&jitter, sizeof(jitter));
    poll(NULL, 0, longest_ms - jitter % (longest_ms / 2));
    return true;
}

enum cs_rc cs_s3_send(struct cs_s3 *s3, const struct cs_s3_request *request, struct cs_err *err)
{
    struct cs_s3_tries tries = {0};
    for (;;) {
        bool temporary = false;
        const enum cs_rc rc = cs_s3_try(s3, request, &temporary, err);
        if (!temporary || !cs_s3_back_off(s3, &tries))
            return rc;
    }
}
