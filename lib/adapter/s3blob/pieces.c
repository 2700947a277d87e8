/* Stores an upload in pieces as the objects "drafts/upload-ID/OFFSET". Offsets have 20 digits, so
 * S3 lists the pieces in order. A piece replaces the part of the previous one that it overlaps. The
 * upload ends at the first gap. Nothing locks an upload: the caller verifies the joined file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/file.h"
#include "base/str.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

struct walk {
    struct s3blob *store;
    const struct cs_blob_upload *upload;
    uint64_t end;  /* of the pieces without a gap that were visited so far */
    uint64_t from; /* the lowest offset to delete */
};

static enum cs_rc walk_pieces(struct walk *w, cs_blob_visitor *visit, struct cs_err *err)
{
    char prefix[S3BLOB_KEY];
    CS_TRY(cs_strf(prefix, sizeof(prefix), err, "drafts/upload-%s/", w->upload->id));
    return s3blob_list(&w->store->port, prefix, visit, w, err);
}

static uint64_t offset_of(const char *name)
{
    const char *slash = strrchr(name, '/');
    return slash == NULL ? 0 : strtoull(slash + 1, NULL, 10);
}

static enum cs_rc upload_changed(struct cs_err *err)
{
    return cs_err_code(err, CS_CONFLICT, "upload.busy",
                       "another request has changed this upload; query its size and resume it");
}

static enum cs_rc measure_piece(void *ctx, const char *name, const struct cs_blob_info *info,
                                struct cs_err *err)
{
    struct walk *w = ctx;
    (void)err;
    if (offset_of(name) <= w->end)
        w->end = offset_of(name) + info->size;
    return CS_OK;
}

enum cs_rc s3blob_upload_open(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err)
{
    struct walk w = {.store = s3blob_of(b), .upload = u};
    CS_TRY(walk_pieces(&w, measure_piece, err));
    u->stored_bytes = w.end;
    return cs_blob_begin(b, &u->draft, err);
}

static enum cs_rc delete_piece(void *ctx, const char *name, const struct cs_blob_info *info,
                               struct cs_err *err)
{
    const struct walk *w = ctx;
    (void)info;
    return offset_of(name) < w->from ? CS_OK : s3blob_remove(&w->store->port, name, err);
}

void s3blob_upload_delete_pieces(struct cs_blobs *b, const struct cs_blob_upload *u)
{
    struct walk w = {.store = s3blob_of(b), .upload = u};
    cs_ignore(walk_pieces(&w, delete_piece, NULL), "the sweep deletes the rest");
}

/* --- saving ----------------------------------------------------------------------------------- */

/* The client uploads a file from its start, so a later piece needs a file of its own. */
static enum cs_rc copy_piece(struct cs_blobs *b, const struct cs_blob_upload *u, uint64_t end,
                             int *out, struct cs_err *err)
{
    CS_TRY(cs_blob_temporary_file(b, out, err));
    for (off_t offset = (off_t)u->piece_offset; (uint64_t)offset < end;) {
        if (sendfile(*out, u->draft.fd, &offset, (size_t)(end - (uint64_t)offset)) <= 0)
            return cs_file_failed("blob.store", b->draft_directory, err);
    }
    return CS_OK;
}

/* An existing piece of the same size is most likely this one, after a lost response. */
static enum cs_rc store_piece(struct s3blob *s, const char *name, int fd, uint64_t size,
                              struct cs_err *err)
{
    struct cs_blob_info info = {0};
    bool existed = false;
    CS_TRY(s3blob_write(s, name, cs_s3_file(fd, size), &existed, err));
    if (!existed)
        return CS_OK;
    const enum cs_rc rc = s3blob_stat(&s->port, name, &info, err);
    if (rc != CS_OK && rc != CS_NOT_FOUND)
        return rc;
    return rc == CS_OK && info.size == size ? CS_OK : upload_changed(err);
}

enum cs_rc s3blob_upload_save(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err)
{
    struct walk w = {.store = s3blob_of(b), .upload = u, .from = u->piece_offset};
    char name[S3BLOB_KEY];
    struct stat st;
    CS_AUTO_FD copy = -1;
    if (fstat(u->draft.fd, &st) != 0)
        return cs_file_failed("blob.store", b->draft_directory, err);
    const uint64_t end = (uint64_t)st.st_size;
    if (end == u->piece_offset)
        return CS_OK;
    if (u->piece_offset < u->stored_bytes)
        CS_TRY(walk_pieces(&w, delete_piece, err));
    if (u->piece_offset > 0)
        CS_TRY(copy_piece(b, u, end, &copy, err));
    CS_TRY(
        cs_strf(name, sizeof(name), err, "drafts/upload-%s/%020" PRIu64, u->id, u->piece_offset));
    CS_TRY(store_piece(w.store, name, copy >= 0 ? copy : u->draft.fd, end - u->piece_offset, err));
    u->stored_bytes = end;
    return CS_OK;
}

/* --- joining ---------------------------------------------------------------------------------- */

static enum cs_rc write_to_draft(void *ctx, struct cs_bytes bytes, struct cs_err *err)
{
    const struct walk *w = ctx;
    return cs_fd_write_all(w->upload->draft.fd, bytes.ptr, bytes.len, err);
}

static enum cs_rc download_piece(void *ctx, const char *name, const struct cs_blob_info *info,
                                 struct cs_err *err)
{
    struct walk *w = ctx;
    struct cs_err why = {0};
    const uint64_t offset = offset_of(name);
    if (offset > w->end || offset >= w->upload->piece_offset || info->size == 0)
        return CS_OK;
    const uint64_t wanted = w->upload->piece_offset - offset;
    const struct cs_s3_download download = {
        .length = info->size < wanted ? info->size : wanted, .sink = write_to_draft, .ctx = w};
    if (lseek(w->upload->draft.fd, (off_t)offset, SEEK_SET) < 0)
        return cs_file_failed("blob.store", w->store->port.draft_directory, err);
    why.rc = cs_s3_get(w->store->s3, name, &download, &why);
    w->end = offset + download.length;
    return why.rc == CS_NOT_FOUND ? upload_changed(err) : s3blob_result(w->store, &why, err);
}

enum cs_rc s3blob_upload_join(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err)
{
    struct walk w = {.store = s3blob_of(b), .upload = u};
    if (u->piece_offset > 0)
        CS_TRY(walk_pieces(&w, download_piece, err));
    return w.end == u->piece_offset ? CS_OK : upload_changed(err);
}
