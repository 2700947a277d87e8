/* Reads objects and their properties, and resumes interrupted downloads; see s3.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/internal.h"
#include "base/file.h"
#include "crypto/hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* After this much progress, a download gets a new set of tries. */
enum { PROGRESS_BYTES = 1024 * 1024 };
enum { RANGE_SIZE = 64 };

enum cs_rc cs_s3_head(struct cs_s3 *s3, const char *key, struct cs_s3_info *out, struct cs_err *err)
{
    const struct cs_s3_request request = {
        .method = "HEAD", .key = key, .permission = "s3:GetObject", .info = out};
    return cs_s3_send(s3, &request, err);
}

/* The state of a download. Positions count from the beginning of the object. */
struct progress {
    const char *key;
    const struct cs_s3_download *download;
    uint64_t next; /* the first byte that the sink has not received */
    uint64_t end;  /* UINT64_MAX while the object's size is unknown */
    bool has_info;
    struct cs_s3_info info;
    bool has_headers; /* of the current response */
    uint64_t position;
};

static enum cs_rc unusable(const struct progress *p, const char *reason, struct cs_err *err)
{
    return cs_err_code(err, CS_RETRY, "s3.unavailable", "cannot download %.200s from S3: %s",
                       p->key, reason);
}

static enum cs_rc read_headers(struct progress *p, const struct cs_curl_client *client,
                               struct cs_err *err)
{
    struct cs_s3_info info;
    cs_s3_read_info(client, &info);
    p->position = 0; /* a server may ignore the range and send the whole object */
    if (cs_curl_status(client) == 206) {
        if (!cs_s3_parse_content_range(cs_curl_response_header(client, "Content-Range"),
                                       &p->position, &info.size) ||
            p->position > p->next)
            return unusable(p, "the server sent another range than the requested one", err);
    } else if (cs_curl_content_length(client) < 0) {
        return unusable(p, "the server did not send its size", err);
    }
    if (p->has_info && (info.size != p->info.size || strcmp(info.etag, p->info.etag) != 0))
        return unusable(p, "it was replaced during the download", err);
    if (p->download->offset > 0 && p->download->offset >= info.size)
        return cs_err_code(err, CS_INVALID, "s3.range", "%.200s has only %" PRIu64 " bytes", p->key,
                           info.size);
    p->info = info;
    p->has_info = true;
    p->has_headers = true;
    p->end = p->end < info.size ? p->end : info.size;
    if (p->download->info != NULL)
        *p->download->info = info;
    return CS_OK;
}

static enum cs_rc receive(void *ctx, const struct cs_curl_client *client, struct cs_bytes piece,
                          struct cs_err *err)
{
    struct progress *p = ctx;
    if (!p->has_headers)
        CS_TRY(read_headers(p, client, err));
    if (piece.len == 0)
        return p->next == p->end ? CS_OK : unusable(p, "the response ended early", err);
    const uint64_t first = p->position;
    p->position += piece.len;
    const uint64_t end = p->position < p->end ? p->position : p->end;
    if (end <= p->next)
        return CS_OK;
    const struct cs_bytes wanted = cs_bytes(piece.ptr + (p->next - first), (size_t)(end - p->next));
    p->next = end;
    return p->download->sink(p->download->ctx, wanted, err);
}

/* Returns the Range header for the remaining bytes, or NULL if they are the whole object. */
static const char *format_range(const struct progress *p, char out[RANGE_SIZE])
{
    if (p->end != UINT64_MAX)
        snprintf(out, RANGE_SIZE, "bytes=%" PRIu64 "-%" PRIu64, p->next, p->end - 1);
    else if (p->next > 0)
        snprintf(out, RANGE_SIZE, "bytes=%" PRIu64 "-", p->next);
    else
        return NULL;
    return out;
}

enum cs_rc cs_s3_get(struct cs_s3 *s3, const char *key, const struct cs_s3_download *download,
                     struct cs_err *err)
{
    struct progress p = {
        .key = key, .download = download, .next = download->offset, .end = UINT64_MAX};
    if (download->length > 0 && download->offset < INT64_MAX &&
        download->length < INT64_MAX - download->offset)
        p.end = download->offset + download->length;
    struct cs_s3_tries tries = {0};
    for (;;) {
        const uint64_t first = p.next;
        char range[RANGE_SIZE];
        const struct cs_s3_request request = {.method = "GET",
                                              .key = key,
                                              .permission = "s3:GetObject",
                                              .range = format_range(&p, range),
                                              .receive = receive,
                                              .ctx = &p};
        bool temporary = false;
        p.has_headers = false;
        const enum cs_rc rc = cs_s3_try(s3, &request, &temporary, err);
        if (temporary && p.next == p.end)
            return CS_OK;
        if (p.next - first >= PROGRESS_BYTES)
            tries = (struct cs_s3_tries){0};
        if (!temporary || !cs_s3_back_off(s3, &tries))
            return rc;
    }
}

static enum cs_rc append_to_buffer(void *ctx, struct cs_bytes piece, struct cs_err *err)
{
    return cs_buf_add(ctx, piece.ptr, piece.len, err);
}

enum cs_rc cs_s3_get_buf(struct cs_s3 *s3, const char *key, struct cs_buf *out, struct cs_err *err)
{
    const size_t previous_len = out->len;
    const struct cs_s3_download download = {.sink = append_to_buffer, .ctx = out};
    const enum cs_rc rc = cs_s3_get(s3, key, &download, err);
    if (rc != CS_OK)
        out->len = previous_len;
    return rc;
}

struct file_sink {
    int fd;
    struct cs_sha256_stream *hash; /* may be NULL */
};

static enum cs_rc append_to_file(void *ctx, struct cs_bytes piece, struct cs_err *err)
{
    const struct file_sink *file = ctx;
    if (file->hash != NULL)
        cs_sha256_stream_add(file->hash, piece.ptr, piece.len);
    return cs_fd_write_all(file->fd, piece.ptr, piece.len, err);
}

enum cs_rc cs_s3_get_file(struct cs_s3 *s3, const char *key, int fd, struct cs_s3_info *info,
                          uint8_t *sha256, struct cs_err *err)
{
    CS_AUTO(cs_sha256_stream) hash = sha256 == NULL ? NULL : cs_sha256_stream_new();
    if (sha256 != NULL && hash == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    struct file_sink file = {.fd = fd, .hash = hash};
    const struct cs_s3_download download = {.sink = append_to_file, .ctx = &file, .info = info};
    CS_TRY(cs_s3_get(s3, key, &download, err));
    if (hash != NULL)
        cs_sha256_stream_final(hash, sha256);
    return CS_OK;
}
