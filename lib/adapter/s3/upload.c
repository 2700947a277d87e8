/* Writes, copies and deletes objects, in parallel parts if they are large; see s3.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/internal.h"
#include "base/mem.h"

#include <inttypes.h>
#include <stdio.h>

enum { MAX_PARTS = 10000 }; /* the limit of the protocol */

/* A multipart upload. Its parts come from 'body', or else from the object 'copy_source'. */
struct multipart {
    struct cs_s3 *s3;
    const char *key;
    struct cs_s3_body body;
    const char *copy_source;
    uint64_t size;
    bool if_absent;

    uint64_t part_bytes;
    size_t n_parts;
    char id[CS_S3_TOKEN_SIZE];
    struct cs_s3_info *parts; /* their ETags */

    pthread_mutex_t lock; /* protects the members below */
    size_t next_part;
    struct cs_err failure;
};

static enum cs_rc send_part(const struct multipart *m, size_t index, struct cs_err *err)
{
    const uint64_t offset = index * m->part_bytes;
    const uint64_t size = m->size - offset < m->part_bytes ? m->size - offset : m->part_bytes;
    struct cs_s3_info *part = &m->parts[index];
    CS_AUTO_BUF query = CS_BUF_INIT(CS_S3_MAX_URL);
    CS_TRY(cs_buf_addf(&query, err, "partNumber=%zu", index + 1));
    CS_TRY(cs_s3_add_parameter(&query, "uploadId", m->id, err));
    struct cs_s3_request request = {.method = "PUT",
                                    .key = m->key,
                                    .query = (const char *)query.ptr,
                                    .permission = "s3:PutObject"};
    if (m->copy_source == NULL) {
        request.body = m->body.from_file
                           ? cs_s3_file(m->body.fd, size)
                           : cs_s3_bytes(cs_bytes(m->body.bytes.ptr + offset, (size_t)size));
        request.body_offset = offset;
        request.info = part;
        return cs_s3_send(m->s3, &request, err);
    }
    CS_AUTO_BUF response = CS_BUF_INIT(0);
    char range[64];
    snprintf(range, sizeof(range), "bytes=%" PRIu64 "-%" PRIu64, offset, offset + size - 1);
    request.copy_source = m->copy_source;
    request.copy_range = range;
    request.slow = true;
    request.response = &response;
    CS_TRY(cs_s3_send(m->s3, &request, err));
    return cs_s3_parse_value(cs_buf_view(&response), "ETag", part->etag, sizeof(part->etag), err);
}

/* Sends parts until none is left or any thread has failed. */
static void *send_remaining_parts(void *ctx)
{
    struct multipart *m = ctx;
    struct cs_err failure = {0};
    pthread_mutex_lock(&m->lock);
    while (m->failure.rc == CS_OK && m->next_part < m->n_parts) {
        const size_t index = m->next_part++;
        pthread_mutex_unlock(&m->lock);
        const enum cs_rc rc = send_part(m, index, &failure);
        pthread_mutex_lock(&m->lock);
        if (rc != CS_OK && m->failure.rc == CS_OK)
            m->failure = failure;
    }
    pthread_mutex_unlock(&m->lock);
    return NULL;
}

static enum cs_rc send_parts(struct multipart *m, struct cs_err *err)
{
    pthread_t threads[CS_S3_MAX_PARALLEL];
    size_t started = 0;
    pthread_mutex_init(&m->lock, NULL);
    /* The calling thread sends parts too, so the upload works even if no thread can be started. */
    while (started + 1 < (size_t)m->s3->parallel_parts && started + 1 < m->n_parts &&
           pthread_create(&threads[started], NULL, send_remaining_parts, m) == 0)
        started++;
    send_remaining_parts(m);
    while (started > 0)
        pthread_join(threads[--started], NULL);
    pthread_mutex_destroy(&m->lock);
    if (m->failure.rc != CS_OK && err != NULL)
        *err = m->failure;
    return m->failure.rc;
}

static enum cs_rc begin_upload(struct multipart *m, struct cs_err *err)
{
    CS_AUTO_BUF response = CS_BUF_INIT(0);
    const struct cs_s3_request request = {.method = "POST",
                                          .key = m->key,
                                          .query = "uploads=",
                                          .permission = "s3:PutObject",
                                          .response = &response};
    CS_TRY(cs_s3_send(m->s3, &request, err));
    return cs_s3_parse_value(cs_buf_view(&response), "UploadId", m->id, sizeof(m->id), err);
}

/* Sends a request whose status arrives before the work is done. Only an ETag proves success. */
static enum cs_rc send_and_confirm(struct cs_s3 *s3, struct cs_s3_request request,
                                   struct cs_err *err)
{
    CS_AUTO_BUF response = CS_BUF_INIT(0);
    char etag[CS_S3_ETAG_SIZE];
    request.permission = "s3:PutObject";
    request.slow = true;
    request.response = &response;
    CS_TRY(cs_s3_send(s3, &request, err));
    return cs_s3_parse_value(cs_buf_view(&response), "ETag", etag, sizeof(etag), err);
}

static enum cs_rc complete_upload(const struct multipart *m, struct cs_err *err)
{
    CS_AUTO_BUF query = CS_BUF_INIT(CS_S3_MAX_URL);
    CS_AUTO_BUF xml = CS_BUF_INIT(CS_S3_MAX_RESPONSE);
    CS_TRY(cs_s3_add_parameter(&query, "uploadId", m->id, err));
    CS_TRY(cs_buf_add_str(&xml, "<CompleteMultipartUpload>", err));
    for (size_t i = 0; i < m->n_parts; i++) {
        CS_TRY(cs_buf_addf(&xml, err, "<Part><PartNumber>%zu</PartNumber><ETag>", i + 1));
        CS_TRY(cs_buf_add_html(&xml, m->parts[i].etag, err));
        CS_TRY(cs_buf_add_str(&xml, "</ETag></Part>", err));
    }
    CS_TRY(cs_buf_add_str(&xml, "</CompleteMultipartUpload>", err));
    const struct cs_s3_request request = {.method = "POST",
                                          .key = m->key,
                                          .query = (const char *)query.ptr,
                                          .if_absent = m->if_absent,
                                          .body = cs_s3_bytes(cs_buf_view(&xml))};
    return send_and_confirm(m->s3, request, err);
}

enum cs_rc cs_s3_abort_upload(struct cs_s3 *s3, const char *key, const char *id, struct cs_err *err)
{
    CS_AUTO_BUF query = CS_BUF_INIT(CS_S3_MAX_URL);
    CS_TRY(cs_s3_add_parameter(&query, "uploadId", id, err));
    const struct cs_s3_request request = {.method = "DELETE",
                                          .key = key,
                                          .query = (const char *)query.ptr,
                                          .permission = "s3:AbortMultipartUpload"};
    return cs_s3_send(s3, &request, err);
}

static enum cs_rc upload_in_parts(struct multipart *m, struct cs_err *err)
{
    const uint64_t least_part_bytes = m->size / MAX_PARTS + 1;
    m->part_bytes = m->s3->part_bytes > least_part_bytes ? m->s3->part_bytes : least_part_bytes;
    m->n_parts = (size_t)((m->size - 1) / m->part_bytes + 1);
    m->parts = cs_calloc(m->n_parts, sizeof(*m->parts));
    if (m->parts == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    enum cs_rc rc = begin_upload(m, err);
    if (rc == CS_OK) {
        rc = send_parts(m, err);
        if (rc == CS_OK)
            rc = complete_upload(m, err);
        if (rc != CS_OK)
            cs_ignore(cs_s3_abort_upload(m->s3, m->key, m->id, NULL),
                      "cs_s3_abort_uploads removes the upload later");
    }
    cs_free(m->parts);
    return rc;
}

static enum cs_rc check_absent(struct cs_s3 *s3, const char *key, struct cs_err *err)
{
    const enum cs_rc rc = cs_s3_head(s3, key, NULL, err);
    if (rc == CS_OK)
        return cs_err_code(err, CS_EXISTS, "s3.exists", "%.200s%.200s exists", s3->location, key);
    return rc == CS_RETRY ? rc : CS_OK;
}

enum cs_rc cs_s3_put(struct cs_s3 *s3, const char *key, struct cs_s3_body body, bool if_absent,
                     struct cs_err *err)
{
    const uint64_t size = body.from_file ? body.size : body.bytes.len;
    if (size <= s3->multipart_above_bytes) {
        const struct cs_s3_request request = {.method = "PUT",
                                              .key = key,
                                              .permission = "s3:PutObject",
                                              .if_absent = if_absent,
                                              .body = body};
        return cs_s3_send(s3, &request, err);
    }
    if (if_absent) /* this only saves the upload; the condition on the completion decides */
        CS_TRY(check_absent(s3, key, err));
    struct multipart m = {.s3 = s3, .key = key, .body = body, .size = size, .if_absent = if_absent};
    return upload_in_parts(&m, err);
}

enum cs_rc cs_s3_copy(struct cs_s3 *s3, const char *from, const char *to, struct cs_err *err)
{
    CS_AUTO_BUF source = CS_BUF_INIT(CS_S3_MAX_URL);
    struct cs_s3_info info = {0};
    CS_TRY(cs_buf_addf(&source, err, "/%s/", s3->bucket));
    CS_TRY(cs_s3_add_key(s3, from, &source, err));
    const char *header = cs_buf_cstr(&source);
    if (header == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_s3_head(s3, from, &info, err));
    if (info.size <= s3->multipart_above_bytes)
        return send_and_confirm(
            s3, (struct cs_s3_request){.method = "PUT", .key = to, .copy_source = header}, err);
    struct multipart m = {.s3 = s3, .key = to, .copy_source = header, .size = info.size};
    return upload_in_parts(&m, err);
}

enum cs_rc cs_s3_delete(struct cs_s3 *s3, const char *key, struct cs_err *err)
{
    const struct cs_s3_request request = {
        .method = "DELETE", .key = key, .permission = "s3:DeleteObject"};
    const enum cs_rc rc = cs_s3_send(s3, &request, err);
    return rc == CS_NOT_FOUND ? CS_OK : rc;
}
