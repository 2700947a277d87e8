/* Reads and lists the objects of the S3 store.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/file.h"
#include "base/log.h"

#include <string.h>
#include <unistd.h>

enum cs_rc s3blob_stat(struct cs_blobs *b, const char *name, struct cs_blob_info *out,
                       struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    struct cs_s3_info info = {0};
    struct cs_err why = {0};
    CS_TRY(s3blob_available(s, err));
    why.rc = cs_s3_head(s->s3, name, &info, &why);
    CS_TRY(s3blob_read_result(s, name, &why, err));
    *out = (struct cs_blob_info){.size = info.size, .modified_ms = info.modified_ms};
    return CS_OK;
}

enum cs_rc s3blob_get(struct cs_blobs *b, const char *name, struct cs_buf *out, struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    struct cs_err why = {0};
    CS_TRY(s3blob_available(s, err));
    CS_TRY(s3blob_upload_pending(s, name, err));
    why.rc = cs_s3_get_buf(s->s3, name, out, &why);
    return s3blob_read_result(s, name, &why, err);
}

static enum cs_rc append_piece(void *buffer, struct cs_bytes piece, struct cs_err *err)
{
    return cs_buf_add(buffer, piece.ptr, piece.len, err);
}

enum cs_rc s3blob_get_start(struct cs_blobs *b, const char *name, struct cs_buf *out,
                            struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    struct cs_err why = {0};
    const struct cs_s3_download download = {.length = out->max, .sink = append_piece, .ctx = out};
    CS_TRY(s3blob_available(s, err));
    why.rc = cs_s3_get(s->s3, name, &download, &why);
    if (why.rc != CS_OK && strcmp(why.code, "s3.range") == 0)
        return CS_OK; /* an empty object has no range */
    return s3blob_read_result(s, name, &why, err);
}

/* --- downloads to the spool ------------------------------------------------------------------- */

struct download {
    int fd; /* read-only */
    uint64_t size;
    uint8_t sha256[CS_SHA256_SIZE];
};

static enum cs_rc download_to_spool(struct s3blob *s, const char *name, struct download *out,
                                    struct cs_err *err)
{
    CS_AUTO_FD file = -1;
    struct cs_s3_info info = {0};
    struct cs_err why = {0};
    CS_TRY(cs_blob_temporary_file(&s->port, &file, err));
    why.rc = cs_s3_get_file(s->s3, name, file, &info, out->sha256, &why);
    if (why.rc != CS_OK && strcmp(why.code, CS_DISK_FULL) == 0)
        s3blob_drop_downloads(s, INT64_MAX);
    CS_TRY(s3blob_read_result(s, name, &why, err));
    out->size = info.size;
    out->fd = s3blob_reopen(file);
    return out->fd >= 0 ? CS_OK
                        : cs_file_failed("blob.store", "cannot reopen a download in /proc", err);
}

/* Two downloads with the same wrong digest show that the stored object is damaged. The caller then
 * gets it, as it would get a damaged local file, and its own verification rejects the request. */
static enum cs_rc download_again(struct s3blob *s, const char *name,
                                 const uint8_t expected[CS_SHA256_SIZE], struct download *d,
                                 struct cs_err *err)
{
    uint8_t first[CS_SHA256_SIZE];
    memcpy(first, d->sha256, sizeof(first));
    cs_log_warn("blob.digest_mismatch", CS_KS("blob", name));
    cs_close_fd(&d->fd);
    CS_TRY(download_to_spool(s, name, d, err));
    if (memcmp(d->sha256, expected, CS_SHA256_SIZE) == 0 ||
        memcmp(d->sha256, first, sizeof(first)) == 0)
        return CS_OK;
    cs_close_fd(&d->fd);
    return cs_err_code(err, CS_RETRY, "blob.store",
                       "two downloads of %s were damaged; check the S3 server and the network",
                       name);
}

/* A kept download is used only while the object exists, so that a deletion takes effect. */
static bool reuse_download(struct s3blob *s, const char *name, int *fd, uint64_t *size)
{
    struct cs_blob_info info = {0};
    uint64_t kept_size = 0;
    const int kept = s3blob_reuse_download(s, name, &kept_size);
    if (kept < 0)
        return false;
    if (s3blob_stat(&s->port, name, &info, NULL) != CS_OK || info.size != kept_size) {
        close(kept);
        return false;
    }
    *fd = kept;
    *size = kept_size;
    return true;
}

enum cs_rc s3blob_open(struct cs_blobs *b, const char *name, int *fd, uint64_t *size,
                       struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    struct download d = {.fd = -1};
    uint8_t expected[CS_SHA256_SIZE];
    CS_TRY(s3blob_available(s, err));
    if (reuse_download(s, name, fd, size))
        return CS_OK;
    CS_TRY(download_to_spool(s, name, &d, err));
    if (s3blob_digest_of(name, expected)) {
        if (memcmp(d.sha256, expected, sizeof(expected)) == 0)
            s3blob_keep_download(s, name, d.fd, d.size);
        else
            CS_TRY(download_again(s, name, expected, &d, err));
    }
    *fd = d.fd;
    *size = d.size;
    return CS_OK;
}

/* --- listing ---------------------------------------------------------------------------------- */

struct listing {
    cs_blob_visitor *visit;
    void *ctx;
    bool stopped; /* by the visitor, whose error is not the server's */
};

/* Other tools create empty objects whose keys end with a slash, to represent folders. */
static enum cs_rc visit_object(void *ctx, const struct cs_s3_entry *entry, struct cs_err *err)
{
    struct listing *l = ctx;
    const struct cs_blob_info info = {.size = entry->info.size,
                                      .modified_ms = entry->info.modified_ms};
    if (cs_blob_validate_name(entry->key, NULL) != CS_OK ||
        entry->key[strlen(entry->key) - 1] == '/')
        return CS_OK;
    const enum cs_rc rc = l->visit(l->ctx, entry->key, &info, err);
    l->stopped = rc != CS_OK;
    return rc;
}

enum cs_rc s3blob_list(struct cs_blobs *b, const char *prefix, cs_blob_visitor *visit, void *ctx,
                       struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    struct listing l = {.visit = visit, .ctx = ctx};
    struct cs_err why = {0};
    const struct cs_s3_listing listing = {.prefix = prefix, .visit = visit_object, .ctx = &l};
    CS_TRY(s3blob_available(s, err));
    why.rc = cs_s3_list(s->s3, &listing, &why);
    return l.stopped ? cs_err_code(err, why.rc, why.code, "%s", why.msg)
                     : s3blob_result(s, &why, err);
}
