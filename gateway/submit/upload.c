/* Handles SigningRequests/{id}/UploadUnsignedArtifact, which receives a submission's artifact
 * later, as a raw body in one or more parts.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "core/content_range.h"
#include "crypto/hash.h"
#include "deferred_upload.h"
#include "handlers.h"
#include "http/answer.h"
#include "idempotency_writer.h"
#include "metrics.h"
#include "quota.h"
#include "requests/requests.h"

#include <string.h>
#include <unistd.h>

enum { PIECE = 1 << 20 };

struct upload_state {
    Cs__Commands__RequestSubmitted *m;
    struct cs_blob_upload file;
    uint64_t size; /* bytes received so far */
    uint64_t total;
    uint64_t limit;
    struct cs_err err; /* reported when the body ends */
};

static void upload_cleanup(struct call *c)
{
    struct upload_state *u = c->upload;
    cs_blob_upload_close(c->g->blobs, &u->file);
}

static void upload_write(struct call *c, struct cs_bytes piece)
{
    struct upload_state *u = c->upload;
    cs_metric_add(&gateway_metrics[GATEWAY_UPLOADED], CS_NO_LABEL, (int64_t)piece.len);
    if (atomic_load(&c->g->submit.abort_uploads)) {
        answer_later(c, "this gateway is shutting down; resume the upload with Content-Range");
        return;
    }
    if (u->err.rc != CS_OK || u->m == NULL)
        return;
    u->size += piece.len;
    if (u->size > u->limit || u->size > u->total) {
        answer_problem(
            c, 413, "artifact.too_large", NULL, "the file is larger than %s",
            u->size > u->limit
                ? "the limit; make it smaller, or ask an administrator to raise the limit"
                : "its declared size; correct the Content-Range header");
        return;
    }
    u->err.rc = cs_blob_add(&u->file.draft, piece, u->size, &u->err);
}

/* Reports the received bytes in a header such as "Range: bytes=0-99". */
static void set_range_header(struct call *c, const struct upload_state *u)
{
    const char *there =
        u->size == 0 ? NULL
                     : cs_arena_printf(c->a, "bytes=0-%llu", (unsigned long long)(u->size - 1));
    if (there != NULL)
        http_reply_header(c->http, "Range", there);
}

/* Seeks to the start of this part. Without Content-Range the body is the whole file. Returns
 * false after it answered the call. */
static bool seek_to_part(struct call *c, struct upload_state *u)
{
    struct content_range p = {.total = CONTENT_RANGE_UNKNOWN};
    const char *header = http_header(c->http, "Content-Range");
    if (header != NULL && !content_range_parse(header, &p)) {
        answer_problem(c, 400, "upload.range", NULL,
                       "Content-Range: must have the form 'bytes 0-99/200'");
        return false;
    }
    if (p.first > u->size) {
        set_range_header(c, u);
        answer_problem(c, 416, "upload.range", NULL,
                       "the gateway has received %llu bytes; resume the upload at that offset",
                       (unsigned long long)u->size);
        return false;
    }
    u->total = header == NULL ? CONTENT_RANGE_UNKNOWN : p.total;
    u->size = p.first;
    if (cs_blob_upload_seek(c->g->blobs, &u->file, p.first, NULL) == CS_OK)
        return true;
    answer_later(c, "cannot write to the artifact store");
    return false;
}

static bool was_submitted(struct call *c)
{
    struct cs_rows rows;
    struct found_request f;
    const struct cs_value v[] = {CS_VT(c->route.request), CS_VT(c->route.organization)};
    if (cs_db_query(c->db, "SELECT 1 FROM submissions WHERE request_id=? AND organization_id=?", v,
                    2, c->a, &rows, NULL) == CS_OK &&
        rows.rows > 0)
        return true;
    return request_read(c->db, c->route.request, c->route.organization, c->a, &f, NULL) == CS_OK;
}

/* The submitter may repeat an upload whose response was lost. Anyone else gets the response that
 * an unknown id gets. Only the scheduler's record names the submitter, so request_find waits for
 * it. */
static void check_repeated_upload(struct call *c)
{
    struct found_request f;
    if (!was_submitted(c) || (request_find(c, &f) && !deferred_upload_is_submitter(c, f.request)))
        answer_forbidden(c);
}

/* Returns whether the upload is open. It is not after an error, which this function answers, or if
 * the artifact has already arrived. */
static bool open_upload(struct call *c)
{
    static const struct body_sink sink = {.body = upload_write, .gone = upload_cleanup};
    struct upload_state *u = cs_arena_alloc(c->a, sizeof(*u));
    struct cs_err err = {0};
    if (u == NULL) {
        answer_later(c, "out of memory");
        return false;
    }
    u->file.draft.fd = -1;
    u->limit = quota_max_file_size(c);
    c->upload = u;
    c->sink = &sink;
    err.rc = call_take_db(c, &err);
    if (err.rc == CS_OK)
        err.rc = deferred_upload_get_own(c, c->route.request, &u->m, &err);
    if (err.rc == CS_NOT_FOUND)
        check_repeated_upload(c);
    call_release_db(c); /* an upload can take a long time */
    if (err.rc == CS_NOT_FOUND)
        return false; /* a repeated upload is read and discarded */
    if (err.rc == CS_OK)
        err.rc = cs_blob_upload_open(c->g->blobs, c->route.request, &u->file, &u->size, &err);
    if (err.rc == CS_DENIED && cs_str_starts(err.code, "upload."))
        answer_problem(c, 410, err.code, NULL, "%s", err.msg);
    else if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}

void begin_upload_status(struct call *c)
{
    open_upload(c);
}

void begin_upload(struct call *c)
{
    if (open_upload(c))
        seek_to_part(c, c->upload);
}

static enum cs_rc check_digest(const struct upload_state *u, struct cs_err *err)
{
    uint8_t sha256[CS_SHA256_SIZE];
    CS_AUTO(cs_sha256_stream) s = cs_sha256_stream_new();
    CS_AUTO_STR piece = cs_calloc(1, PIECE);
    size_t got = PIECE;
    if (s == NULL || piece == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (lseek(u->file.draft.fd, 0, SEEK_SET) != 0)
        return cs_file_failed("blob.store", "the upload", err);
    while (got == PIECE) {
        CS_TRY(cs_fd_read_full(u->file.draft.fd, piece, PIECE, &got, err));
        cs_sha256_stream_add(s, piece, got);
    }
    cs_sha256_stream_final(s, sha256);
    if (cs_bytes_eq(cs_bytes(sha256, sizeof(sha256)), cs_field_bytes(&u->m->artifact->sha256)) ||
        !CS_GUARD("gateway-upload-digest"))
        return CS_OK;
    return cs_err_code(err, CS_INVALID, "artifact.sha256",
                       "the uploaded file's SHA-256 does not match the one in the request; make "
                       "sure that the file does not change between hashing and uploading");
}

/* As in submission.c, the folder stays marked as unclaimed until Kafka has the event. */
static enum cs_rc commit_and_publish(struct call *c, struct upload_state *u, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    char traceparent[CS_TRACEPARENT];
    const char *folder = cs_arena_printf(c->a, "%s/%s", c->route.organization, c->route.request);
    if (folder == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_span_traceparent(&c->span, traceparent);
    h.traceparent = traceparent;
    u->m->header = &h;
    u->m->artifact->size = u->size;
    CS_TRY(cs_folder_mark(c->g->blobs, folder, err));
    CS_TRY(cs_blob_upload_commit(c->g->blobs, &u->file, u->m->artifact->blob, err));
    CS_TRY(request_command(c->g, c->route.request, &u->m->base, err));
    cs_folder_unmark(c->g->blobs, folder);
    idempotency_writer_mark_sent(c->g->submit.idempotency_writer, c->route.request);
    if (call_take_db(c, NULL) == CS_OK)
        cs_ignore(deferred_upload_finish(c->db, c->route.request, NULL), "the row expires anyway");
    cs_log_info("request.accepted", CS_KS("request", c->route.request), CS_KI("size", u->size));
    cs_metric_add(&gateway_metrics[GATEWAY_SUBMISSIONS], CS_NO_LABEL, 1);
    return CS_OK;
}

static void answer_received(struct call *c, const struct upload_state *u, unsigned status,
                            bool complete)
{
    set_range_header(c, u);
    answer_json(c, status,
                json_pack("{s:I,s:b}", "received", (json_int_t)u->size, "complete", complete));
}

void handle_upload_status(struct call *c)
{
    const struct upload_state *u = c->upload;
    answer_received(c, u, 200, u->m == NULL);
}

void handle_upload(struct call *c)
{
    struct upload_state *u = c->upload;
    struct cs_err err = u->err;
    if (u->m == NULL) {
        answer_received(c, u, 202, true);
        return;
    }
    if (err.rc == CS_OK && u->total != CONTENT_RANGE_UNKNOWN && u->size < u->total) {
        if (cs_blob_upload_save(c->g->blobs, &u->file, &err) == CS_OK)
            answer_received(c, u, 202, false);
        else
            answer_error(c, &err);
        return;
    }
    if (err.rc == CS_OK)
        err.rc = cs_blob_upload_join(c->g->blobs, &u->file, &err);
    if (err.rc == CS_OK)
        err.rc = check_digest(u, &err);
    if (err.rc == CS_INVALID)
        cs_blob_upload_discard(c->g->blobs, &u->file);
    if (err.rc == CS_OK)
        err.rc = commit_and_publish(c, u, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else
        answer_received(c, u, 202, true);
}
