/* Validates the arguments of blobs.h and passes each call to the store's adapter.
 * SPDX-License-Identifier: Apache-2.0 */
#include "port/blobs_adapter.h"

#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

enum { WRITEBACK_BYTES = 8 << 20 };

/* --- names ------------------------------------------------------------------------------------ */

/* Names consist of IDs and digests, but a ".." in one would leave the store. */
enum cs_rc cs_blob_validate_name(const char *name, struct cs_err *err)
{
    const bool valid = name[0] != '\0' && name[0] != '/' &&
                       strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-_/") == strlen(name);
    if (CS_GUARD("blob-name") && !valid)
        return cs_err_code(err, CS_INVALID, "blob.name",
                           "'%.100s' is not a valid file name in the artifact store", name);
    return CS_OK;
}

enum cs_rc cs_folder_mark_name(const char *folder, char out[CS_BLOB_PATH_SIZE], struct cs_err *err)
{
    const char *slash = strchr(folder, '/');
    if (slash == NULL || strchr(slash + 1, '/') != NULL || strchr(folder, '_') != NULL ||
        strlen(folder) >= CS_BLOB_FOLDER_SIZE)
        return cs_err_code(err, CS_INVALID, "blob.name",
                           "'%.100s' is not a valid folder name in the artifact store", folder);
    CS_TRY(cs_strf(out, CS_BLOB_PATH_SIZE, err, CS_BLOB_MARKS "%.*s_%s", (int)(slash - folder),
                   folder, slash + 1));
    return cs_blob_validate_name(out, err);
}

bool cs_folder_of_mark(const char *file_name, char out[CS_BLOB_FOLDER_SIZE])
{
    if (cs_blob_validate_name(file_name, NULL) != CS_OK ||
        cs_strf(out, CS_BLOB_FOLDER_SIZE, NULL, "%s", file_name) != CS_OK)
        return false;
    char *separator = strchr(out, '_');
    if (separator != NULL)
        *separator = '/';
    return separator != NULL;
}

bool cs_blob_is_marker(const char *name)
{
    return cs_str_starts(name, CS_BLOB_MARKER);
}

/* --- the store -------------------------------------------------------------------------------- */

void cs_blobs_close(struct cs_blobs *b)
{
    if (b != NULL)
        b->operations->close(b);
}

void cs_blobs_freep(struct cs_blobs **b)
{
    cs_blobs_close(*b);
    *b = NULL;
}

const char *cs_blobs_location(const struct cs_blobs *b)
{
    return b->location;
}

const char *cs_blobs_draft_directory(const struct cs_blobs *b)
{
    return b->draft_directory;
}

bool cs_blobs_remote(const struct cs_blobs *b)
{
    return b->remote;
}

enum cs_rc cs_blobs_mark(struct cs_blobs *b, const char *installation, struct cs_err *err)
{
    return b->operations->mark(b, installation, err);
}

enum cs_rc cs_blobs_check(struct cs_blobs *b, const char *installation, struct cs_err *err)
{
    return b->operations->check(b, installation, err);
}

static bool holds_blobs(const char *name)
{
    return name[0] != '.' && strcmp(name, "drafts") != 0;
}

bool cs_blobs_empty(struct cs_blobs *b)
{
    return !b->operations->has_entry(b, holds_blobs);
}

/* Uploads are stored under their organization's ID. */
static bool holds_requests(const char *name)
{
    return cs_uuid_valid(name) || strcmp(name, "evidence") == 0 || strcmp(name, "unclaimed") == 0;
}

bool cs_blobs_have_requests(struct cs_blobs *b)
{
    return b->operations->has_entry(b, holds_requests);
}

/* --- writing ---------------------------------------------------------------------------------- */

enum cs_rc cs_blob_begin(struct cs_blobs *b, struct cs_blob_draft *out, struct cs_err *err)
{
    *out = (struct cs_blob_draft){.fd = -1};
    return b->operations->begin(b, out, err);
}

/* A named draft is synchronized when it is committed. Starting the writeback early shortens that
 * wait, and the commit reports any error of it. */
enum cs_rc cs_blob_add(struct cs_blob_draft *d, struct cs_bytes piece, uint64_t size,
                       struct cs_err *err)
{
    const uint64_t from = (size - piece.len) / WRITEBACK_BYTES * WRITEBACK_BYTES;
    const uint64_t to = size / WRITEBACK_BYTES * WRITEBACK_BYTES;
    CS_TRY(cs_fd_write_all(d->fd, piece.ptr, piece.len, err));
    if (from < to && d->path[0] != '\0')
        sync_file_range(d->fd, (off_t)from, (off_t)(to - from), SYNC_FILE_RANGE_WRITE);
    return CS_OK;
}

void cs_blob_abort(struct cs_blob_draft *d)
{
    if (d->fd < 0)
        return;
    if (d->path[0] != '\0')
        unlink(d->path);
    cs_close_fd(&d->fd);
}

enum cs_rc cs_blob_commit(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                          bool *existed, struct cs_err *err)
{
    bool unused = false;
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->commit(b, d, name, existed != NULL ? existed : &unused, err);
}

enum cs_rc cs_blob_put(struct cs_blobs *b, const char *name, struct cs_bytes bytes, bool *existed,
                       struct cs_err *err)
{
    bool unused = false;
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->put(b, name, bytes, existed != NULL ? existed : &unused, err);
}

enum cs_rc cs_blob_share(struct cs_blobs *b, const char *from, const char *to, struct cs_err *err)
{
    CS_TRY(cs_blob_validate_name(from, err));
    CS_TRY(cs_blob_validate_name(to, err));
    return b->operations->share(b, from, to, err);
}

enum cs_rc cs_blob_remove(struct cs_blobs *b, const char *name, struct cs_err *err)
{
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->remove(b, name, err);
}

enum cs_rc cs_blob_temporary_file(struct cs_blobs *b, int *fd, struct cs_err *err)
{
    struct cs_blob_draft d;
    CS_TRY(cs_blob_begin(b, &d, err));
    if (d.path[0] != '\0' && unlink(d.path) != 0) {
        const enum cs_rc rc = cs_file_failed("blob.store", "cannot create a temporary file", err);
        cs_blob_abort(&d);
        return rc;
    }
    *fd = d.fd;
    return CS_OK;
}

enum cs_rc cs_blob_reserve(struct cs_blobs *b, const char *name, uint64_t size,
                           struct cs_blob_draft *out, struct cs_err *err)
{
    *out = (struct cs_blob_draft){.fd = -1};
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->reserve(b, name, size, out, err);
}

enum cs_rc cs_blob_put_reserved(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                                struct cs_bytes bytes, struct cs_err *err)
{
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->put_reserved(b, d, name, bytes, err);
}

/* --- uploads in pieces ------------------------------------------------------------------------ */

enum cs_rc cs_blob_upload_open(struct cs_blobs *b, const char *id, struct cs_blob_upload *out,
                               uint64_t *size, struct cs_err *err)
{
    *out = (struct cs_blob_upload){.draft = {.fd = -1}};
    if (!cs_uuid_valid(id))
        return cs_err_code(err, CS_INVALID, "blob.name", "'%.100s' is not a valid upload ID", id);
    CS_TRY(cs_strf(out->id, sizeof(out->id), err, "%s", id));
    CS_TRY(b->operations->upload_open(b, out, err));
    out->piece_offset = out->stored_bytes;
    *size = out->stored_bytes;
    return CS_OK;
}

/* A piece lies at its final offset in the draft, so that joining does not have to move it. */
enum cs_rc cs_blob_upload_seek(struct cs_blobs *b, struct cs_blob_upload *u, uint64_t offset,
                               struct cs_err *err)
{
    if (ftruncate(u->draft.fd, (off_t)offset) != 0 ||
        lseek(u->draft.fd, (off_t)offset, SEEK_SET) < 0)
        return cs_file_failed("blob.store", "cannot write to the artifact store", err);
    u->piece_offset = offset;
    u->has_piece = b->operations->upload_save != NULL;
    return CS_OK;
}

enum cs_rc cs_blob_upload_save(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err)
{
    if (!u->has_piece)
        return CS_OK;
    u->has_piece = false;
    return b->operations->upload_save(b, u, err);
}

enum cs_rc cs_blob_upload_join(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err)
{
    return b->operations->upload_join == NULL ? CS_OK : b->operations->upload_join(b, u, err);
}

enum cs_rc cs_blob_upload_commit(struct cs_blobs *b, struct cs_blob_upload *u, const char *name,
                                 struct cs_err *err)
{
    CS_TRY(cs_blob_commit(b, &u->draft, name, NULL, err));
    cs_blob_upload_discard(b, u);
    return CS_OK;
}

void cs_blob_upload_discard(struct cs_blobs *b, struct cs_blob_upload *u)
{
    u->has_piece = false;
    cs_blob_abort(&u->draft);
    if (b->operations->upload_delete_pieces != NULL)
        b->operations->upload_delete_pieces(b, u);
}

void cs_blob_upload_close(struct cs_blobs *b, struct cs_blob_upload *u)
{
    struct cs_err err = {0};
    if (u->draft.fd < 0)
        return;
    if (cs_blob_upload_save(b, u, &err) != CS_OK)
        cs_log_info("upload.piece_not_saved", CS_KS("request", u->id), CS_KERR(&err));
    cs_close_fd(&u->draft.fd);
}

/* --- reading ---------------------------------------------------------------------------------- */

enum cs_rc cs_blob_stat(struct cs_blobs *b, const char *name, struct cs_blob_info *out,
                        struct cs_err *err)
{
    struct cs_blob_info unused;
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->stat(b, name, out != NULL ? out : &unused, err);
}

enum cs_rc cs_blob_get(struct cs_blobs *b, const char *name, struct cs_buf *out, struct cs_err *err)
{
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->get(b, name, out, err);
}

enum cs_rc cs_blob_get_start(struct cs_blobs *b, const char *name, struct cs_buf *out,
                             struct cs_err *err)
{
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->get_start(b, name, out, err);
}

enum cs_rc cs_blob_open(struct cs_blobs *b, const char *name, int *fd, uint64_t *size,
                        struct cs_err *err)
{
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->open(b, name, fd, size, err);
}

enum cs_rc cs_blob_stream_open(struct cs_blobs *b, const char *name, uint64_t offset,
                               uint64_t length, struct cs_blob_stream **out, struct cs_err *err)
{
    CS_TRY(cs_blob_validate_name(name, err));
    return b->operations->stream_open(b, name, offset, length, out, err);
}

enum cs_rc cs_blob_stream_read(struct cs_blob_stream *s, void *out, size_t max, size_t *got,
                               struct cs_err *err)
{
    return s->read(s, out, max, got, err);
}

int cs_blob_stream_file(const struct cs_blob_stream *s)
{
    return s->file < 0 ? -1 : fcntl(s->file, F_DUPFD_CLOEXEC, 0);
}

void cs_blob_stream_close(struct cs_blob_stream *s)
{
    if (s != NULL)
        s->close(s);
}

enum cs_rc cs_blobs_list(struct cs_blobs *b, const char *prefix, cs_blob_visitor *visit, void *ctx,
                         struct cs_err *err)
{
    if (prefix[0] != '\0')
        CS_TRY(cs_blob_validate_name(prefix, err));
    return b->operations->list(b, prefix, visit, ctx, err);
}

/* --- sweeps ----------------------------------------------------------------------------------- */

int cs_blobs_sweep(struct cs_blobs *b, int64_t max_age_ms)
{
    return b->operations->sweep(b, max_age_ms);
}

enum cs_rc cs_folder_mark(struct cs_blobs *b, const char *folder, struct cs_err *err)
{
    char mark[CS_BLOB_PATH_SIZE];
    CS_TRY(cs_folder_mark_name(folder, mark, err));
    return b->operations->folder_mark(b, mark, err);
}

void cs_folder_unmark(struct cs_blobs *b, const char *folder)
{
    char mark[CS_BLOB_PATH_SIZE];
    struct cs_err err = {0};
    if (cs_folder_mark_name(folder, mark, &err) == CS_OK)
        cs_ignore(cs_blob_remove(b, mark, &err), "the sweep removes the mark");
}

int cs_folders_sweep(struct cs_blobs *b, int64_t age_ms, cs_folder_classifier *classify, void *ctx)
{
    return b->operations->folders_sweep(b, age_ms, classify, ctx);
}
