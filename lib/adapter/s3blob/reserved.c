/* Stores blobs that cannot be produced twice. S3 cannot reserve space, so a test write precedes the
 * work. The result is saved in the spool until the server has it. The file of the blob "a/b" is
 * "a.b.pending".
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#define SUFFIX ".pending"

enum { RECENT_WRITE_MS = 1000, MAX_PENDING_BYTES = 64 << 20, PATH = 2 * CS_BLOB_PATH_SIZE };

static void replace_character(char *text, char from, char to)
{
    for (char *at = strchr(text, from); at != NULL; at = strchr(at + 1, from))
        *at = to;
}

static enum cs_rc pending_path(const struct s3blob *s, const char *name, char out[PATH],
                               struct cs_err *err)
{
    CS_TRY(cs_strf(out, PATH, err, "%s/%s" SUFFIX, s->port.draft_directory, name));
    replace_character(out + strlen(s->port.draft_directory) + 1, '/', '.');
    return CS_OK;
}

enum cs_rc s3blob_reserve(struct cs_blobs *b, const char *name, uint64_t size,
                          struct cs_blob_draft *out, struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    (void)name;
    if (atomic_load(&s->suspect) ||
        cs_monotonic_ms() - atomic_load(&s->written_ms) > RECENT_WRITE_MS)
        CS_TRY(s3blob_test_write(s, err));
    CS_TRY(cs_blob_begin(b, out, err));
    const int failed = posix_fallocate(out->fd, 0, (off_t)size);
    if (failed == 0)
        return CS_OK;
    cs_blob_abort(out);
    errno = failed;
    return cs_file_failed("blob.store", "cannot reserve space in blob.spool", err);
}

enum cs_rc s3blob_put_reserved(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                               struct cs_bytes bytes, struct cs_err *err)
{
    char path[PATH];
    struct cs_err why = {0};
    bool existed = false;
    CS_TRY(pending_path(s3blob_of(b), name, path, err));
    if (d->fd >= 0 && CS_GUARD("s3blob-pending-saved")) {
        cs_blob_abort(d); /* releases the space for the file below */
        if (cs_file_write_atomic(path, bytes.ptr, bytes.len, 0600, &why) != CS_OK)
            cs_log_warn("blob.not_spooled", CS_KS("blob", name), CS_KERR(&why));
    }
    CS_TRY(s3blob_put(b, name, bytes, &existed, err));
    unlink(path);
    return CS_OK;
}

enum cs_rc s3blob_upload_pending(struct s3blob *s, const char *name, struct cs_err *err)
{
    char path[PATH];
    CS_AUTO_BUF bytes = CS_BUF_INIT(MAX_PENDING_BYTES);
    struct cs_err why = {0};
    bool existed = false;
    if (!s->reserves)
        return CS_OK;
    CS_TRY(pending_path(s, name, path, err));
    const enum cs_rc rc = cs_file_read(path, &bytes, &why);
    if (rc == CS_NOT_FOUND)
        return CS_OK;
    if (rc != CS_OK)
        return cs_err_code(err, CS_RETRY, "blob.store", "cannot read blob.spool: %s", why.msg);
    CS_TRY(s3blob_put(&s->port, name, cs_buf_view(&bytes), &existed, err));
    unlink(path);
    return CS_OK;
}

static bool name_of_pending(const char *file_name, char out[S3BLOB_KEY])
{
    const char *suffix = strrchr(file_name, '.');
    if (suffix == NULL || strcmp(suffix, SUFFIX) != 0 ||
        cs_strf(out, S3BLOB_KEY, NULL, "%.*s", (int)(suffix - file_name), file_name) != CS_OK)
        return false;
    replace_character(out, '.', '/');
    return cs_blob_validate_name(out, NULL) == CS_OK;
}

enum cs_rc s3blob_upload_all_pending(struct s3blob *s, struct cs_err *err)
{
    enum cs_rc rc = CS_OK;
    DIR *dir = s->reserves ? opendir(s->port.draft_directory) : NULL;
    if (dir == NULL)
        return CS_OK;
    for (const struct dirent *e = readdir(dir); e != NULL && rc == CS_OK; e = readdir(dir)) {
        char name[S3BLOB_KEY];
        if (name_of_pending(e->d_name, name))
            rc = s3blob_upload_pending(s, name, err);
    }
    closedir(dir);
    return rc;
}
