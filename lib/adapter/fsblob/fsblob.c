/* Opens the file system store, and writes and deletes its blobs; see fsblob.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

enum { TRIES = 5, RESERVED_TIMES = 30 };
static const char reserved[] = "reserved-"; /* drafts that wait for something with their room */

enum cs_rc cs_blob_path(const struct cs_blobs *b, const char *name, char out[BLOB_PATH],
                        struct cs_err *err)
{
    CS_TRY(cs_blob_validate_name(name, err));
    return cs_strf(out, BLOB_PATH, err, "%s/%s", b->location, name);
}

static enum cs_rc begin_draft(struct cs_blobs *b, const char *prefix, struct cs_blob_draft *out,
                              struct cs_err *err)
{
    char id[CS_UUID_TEXT];
    cs_uuid_random(id);
    out->fd = -1;
    CS_TRY(cs_strf(out->path, sizeof(out->path), err, "%s/drafts/%s%s", b->location, prefix, id));
    out->fd = cs_fsblob_create_file(out->path, O_EXCL);
    if (out->fd < 0)
        return cs_file_failed("blob.store", "cannot write to the artifact store", err);
    return CS_OK;
}

static enum cs_rc begin_blob(struct cs_blobs *b, struct cs_blob_draft *out, struct cs_err *err)
{
    return begin_draft(b, "", out, err);
}

static enum cs_rc make_parent(const struct cs_blobs *b, char *path, struct cs_err *err)
{
    char *slash = strrchr(path, '/');
    *slash = '\0';
    const enum cs_rc rc = cs_fsblob_make_folder(b, path, err);
    *slash = '/';
    return rc;
}

/* Under its name, unless there is one: that is touched, for who sweeps looks at the time (see
 * unclaimed.c) and may take it away, or its folder, while we look. */
static enum cs_rc link_or_touch(const struct cs_blobs *b, const char *draft, char *path,
                                bool *existed, struct cs_err *err)
{
    for (int i = 0; i < TRIES; i++) {
        CS_TRY(make_parent(b, path, err));
        *existed = link(draft, path) != 0;
        if (!*existed ||
            (errno == EEXIST && (utimensat(AT_FDCWD, path, NULL, 0) == 0 || errno != ENOENT)))
            return CS_OK;
        if (errno != ENOENT)
            break;
    }
    return cs_file_failed("blob.store", path, err);
}

static enum cs_rc commit_blob(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                              bool *existed, struct cs_err *err)
{
    char path[BLOB_PATH];
    CS_TRY(cs_blob_path(b, name, path, err));
    if (CS_GUARD("blob-fsync") && fsync(d->fd) != 0)
        return cs_file_failed("blob.store", "fsync", err);
    CS_TRY(link_or_touch(b, d->path, path, existed, err));
    cs_blob_abort(d);
    return cs_fsync_parent(path, err);
}

static enum cs_rc copy_contents(int to, int from, uint64_t size, struct cs_err *err)
{
    for (off_t offset = 0; (uint64_t)offset < size;) {
        if (sendfile(to, from, &offset, (size_t)(size - (uint64_t)offset)) <= 0)
            return cs_file_failed("blob.store", "cannot copy a file in the artifact store", err);
    }
    return CS_OK;
}

static enum cs_rc copy_blob(struct cs_blobs *b, const char *from, const char *to,
                            struct cs_err *err)
{
    CS_CLEANUP(cs_blob_abort) struct cs_blob_draft d = {.fd = -1};
    CS_AUTO_FD source = -1;
    uint64_t size = 0;
    CS_TRY(cs_fsblob_open(b, from, &source, &size, err));
    CS_TRY(cs_blob_begin(b, &d, err));
    CS_TRY(copy_contents(d.fd, source, size, err));
    return cs_blob_commit(b, &d, to, NULL, err);
}

/* Earlier versions wrote files with mode 0640. fs.protected_hardlinks forbids another user to link
 * such a file, so it is copied. */
static enum cs_rc share_blob(struct cs_blobs *b, const char *from, const char *to,
                             struct cs_err *err)
{
    char source[BLOB_PATH];
    char path[BLOB_PATH];
    bool existed = false;
    CS_TRY(cs_blob_path(b, from, source, err));
    CS_TRY(cs_blob_path(b, to, path, err));
    const int refusal = access(source, W_OK) == 0 ? 0 : errno;
    if (refusal == ENOENT)
        return cs_err_code(err, CS_NOT_FOUND, "blob.missing",
                           "%s is missing from the artifact store", from);
    if (refusal == EACCES)
        return copy_blob(b, from, to, err);
    CS_TRY(link_or_touch(b, source, path, &existed, err));
    return cs_fsync_parent(path, err);
}

static enum cs_rc open_upload(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err)
{
    struct cs_blob_draft *d = &u->draft;
    struct stat opened;
    struct stat named;
    CS_TRY(cs_strf(d->path, sizeof(d->path), err, "%s/upload-%s", b->draft_directory, u->id));
    d->fd = cs_fsblob_create_file(d->path, 0);
    if (d->fd < 0)
        return cs_file_failed("blob.store", "cannot write to the artifact store", err);
    if (flock(d->fd, LOCK_EX | LOCK_NB) != 0) {
        cs_close_fd(&d->fd);
        return cs_err_code(err, CS_CONFLICT, "upload.busy",
                           "another request is already uploading this file");
    }
    /* The previous holder of the lock may have committed the file, which removes its name. */
    const off_t end = lseek(d->fd, 0, SEEK_END);
    if (end < 0 || fstat(d->fd, &opened) != 0 || stat(d->path, &named) != 0 ||
        named.st_ino != opened.st_ino) {
        cs_close_fd(&d->fd);
        return cs_err_code(err, CS_CONFLICT, "upload.busy",
                           "another request has just finished or canceled this upload");
    }
    u->stored_bytes = (uint64_t)end;
    return CS_OK;
}

static enum cs_rc reserve_blob(struct cs_blobs *b, const char *name, uint64_t size,
                               struct cs_blob_draft *out, struct cs_err *err)
{
    char path[BLOB_PATH];
    CS_TRY(cs_blob_path(b, name, path, err));
    CS_TRY(make_parent(b, path, err));
    CS_TRY(begin_draft(b, reserved, out, err));
    const int failed = posix_fallocate(out->fd, 0, (off_t)size);
    if (failed == 0)
        return CS_OK;
    errno = failed;
    cs_ignore(cs_file_failed("blob.store", "cannot reserve space in the artifact store", err),
              "the error is returned below");
    cs_blob_abort(out);
    return CS_RETRY;
}

static enum cs_rc put_reserved_blob(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                                    struct cs_bytes bytes, struct cs_err *err)
{
    CS_TRY(cs_fd_write_all(d->fd, bytes.ptr, bytes.len, err));
    if (ftruncate(d->fd, (off_t)bytes.len) != 0)
        return cs_file_failed("blob.store", name, err);
    return cs_blob_commit(b, d, name, NULL, err);
}

static enum cs_rc put_blob(struct cs_blobs *b, const char *name, struct cs_bytes bytes,
                           bool *existed, struct cs_err *err)
{
    struct cs_blob_draft d;
    CS_TRY(cs_blob_begin(b, &d, err));
    enum cs_rc rc = cs_fd_write_all(d.fd, bytes.ptr, bytes.len, err);
    if (rc == CS_OK)
        rc = cs_blob_commit(b, &d, name, existed, err);
    cs_blob_abort(&d);
    return rc;
}

static enum cs_rc remove_blob(struct cs_blobs *b, const char *name, struct cs_err *err)
{
    char path[BLOB_PATH];
    CS_TRY(cs_blob_path(b, name, path, err));
    if (unlink(path) != 0 && errno != ENOENT)
        return cs_err_code(err, CS_RETRY, "blob.store", "%s: %s", name, strerror(errno));
    return CS_OK;
}

static int sweep(const struct cs_blobs *b, const char *folder, int64_t max_age_ms)
{
    char path[512];
    int removed = 0;
    if (cs_strf(path, sizeof(path), NULL, "%s/%s", b->location, folder) != CS_OK)
        return 0;
    DIR *dir = opendir(path);
    if (dir == NULL)
        return 0;
    for (const struct dirent *e = readdir(dir); e != NULL; e = readdir(dir)) {
        struct stat st;
        if (e->d_name[0] == '.' || fstatat(dirfd(dir), e->d_name, &st, AT_SYMLINK_NOFOLLOW) != 0)
            continue;
        const bool waits = strncmp(e->d_name, reserved, sizeof(reserved) - 1) == 0;
        if (cs_now_ms() - (int64_t)st.st_mtime * 1000 > max_age_ms * (waits ? RESERVED_TIMES : 1) &&
            unlinkat(dirfd(dir), e->d_name, 0) == 0)
            removed++;
    }
    closedir(dir);
    return removed;
}

static int sweep_store(struct cs_blobs *b, int64_t max_age_ms)
{
    return sweep(b, "drafts", max_age_ms) + sweep(b, "levels", max_age_ms);
}

static void close_store(struct cs_blobs *b)
{
    cs_free(b);
}

static const struct cs_blob_operations operations = {.close = close_store,
                                                     .begin = begin_blob,
                                                     .commit = commit_blob,
                                                     .put = put_blob,
                                                     .share = share_blob,
                                                     .remove = remove_blob,
                                                     .reserve = reserve_blob,
                                                     .put_reserved = put_reserved_blob,
                                                     .upload_open = open_upload,
                                                     .stat = cs_fsblob_stat,
                                                     .get = cs_fsblob_get,
                                                     .get_start = cs_fsblob_get_start,
                                                     .open = cs_fsblob_open,
                                                     .stream_open = cs_fsblob_stream_open,
                                                     .list = cs_fsblob_list,
                                                     .mark = cs_fsblob_mark,
                                                     .check = cs_fsblob_check,
                                                     .has_entry = cs_fsblob_has_entry,
                                                     .sweep = sweep_store,
                                                     .folder_mark = cs_fsblob_folder_mark,
                                                     .folders_sweep = cs_fsblob_folders_sweep};

enum cs_rc cs_blobs_attach(const char *directory, struct cs_blobs **out, struct cs_err *err)
{
    CS_AUTO(cs_blobs) b = cs_calloc(1, sizeof(*b));
    if (b == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    b->operations = &operations;
    CS_TRY(cs_strf(b->location, sizeof(b->location), err, "%s", directory));
    for (size_t n = strlen(b->location); n > 1 && b->location[n - 1] == '/'; n--)
        b->location[n - 1] = '\0';
    CS_TRY(cs_strf(b->draft_directory, sizeof(b->draft_directory), err, "%s/drafts", b->location));
    *out = CS_STEAL(b);
    return CS_OK;
}

enum cs_rc cs_blobs_open(const char *directory, struct cs_blobs **out, struct cs_err *err)
{
    CS_AUTO(cs_blobs) b = NULL;
    CS_TRY(cs_blobs_attach(directory, &b, err));
    CS_TRY(cs_fsblob_make_folder(b, b->draft_directory, err));
    *out = CS_STEAL(b);
    return CS_OK;
}
