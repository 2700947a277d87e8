/* Reads and lists the blobs of the file system store.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/file.h"
#include "base/mem.h"
#include "base/str.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static enum cs_rc read_failed(const char *name, struct cs_err *err)
{
    return cs_err_code(err, errno == ENOENT ? CS_NOT_FOUND : CS_RETRY, "blob.missing", "%s: %s",
                       name, strerror(errno));
}

static struct cs_blob_info info_of(const struct stat *st)
{
    return (struct cs_blob_info){.size = (uint64_t)st->st_size,
                                 .modified_ms = (int64_t)st->st_mtime * 1000};
}

enum cs_rc cs_fsblob_open(struct cs_blobs *b, const char *name, int *fd, uint64_t *size,
                          struct cs_err *err)
{
    char path[BLOB_PATH];
    struct stat st;
    CS_TRY(cs_blob_path(b, name, path, err));
    const int f = open(path, O_RDONLY | O_CLOEXEC);
    if (f < 0)
        return read_failed(name, err);
    if (fstat(f, &st) != 0) {
        close(f);
        return cs_err_code(err, CS_RETRY, "blob.store", "%s: %s", name, strerror(errno));
    }
    *size = (uint64_t)st.st_size;
    *fd = f;
    return CS_OK;
}

/* Opens the file, because NFS may answer stat(2) from its cache but revalidates on open(2). */
enum cs_rc cs_fsblob_stat(struct cs_blobs *b, const char *name, struct cs_blob_info *out,
                          struct cs_err *err)
{
    CS_AUTO_FD fd = -1;
    uint64_t size = 0;
    struct stat st;
    CS_TRY(cs_fsblob_open(b, name, &fd, &size, err));
    if (fstat(fd, &st) != 0)
        return cs_file_failed("blob.store", name, err);
    *out = info_of(&st);
    return CS_OK;
}

enum cs_rc cs_fsblob_get(struct cs_blobs *b, const char *name, struct cs_buf *out,
                         struct cs_err *err)
{
    char path[BLOB_PATH];
    CS_TRY(cs_blob_path(b, name, path, err));
    return cs_file_read(path, out, err);
}

enum cs_rc cs_fsblob_get_start(struct cs_blobs *b, const char *name, struct cs_buf *out,
                               struct cs_err *err)
{
    CS_AUTO_FD fd = -1;
    uint64_t size = 0;
    CS_TRY(cs_fsblob_open(b, name, &fd, &size, err));
    const size_t n = size < out->max ? (size_t)size : out->max;
    CS_TRY(cs_buf_reserve(out, n, err));
    CS_TRY(cs_fd_pread_full(fd, out->ptr, n, 0, err));
    out->len = n;
    return CS_OK;
}

/* --- streams ---------------------------------------------------------------------------------- */

struct file_stream {
    struct cs_blob_stream port;
    uint64_t offset;
    uint64_t remaining;
};

static enum cs_rc read_stream(struct cs_blob_stream *port, void *out, size_t max, size_t *got,
                              struct cs_err *err)
{
    struct file_stream *s = (struct file_stream *)port;
    const size_t n = s->remaining < max ? (size_t)s->remaining : max;
    CS_TRY(cs_fd_pread_full(port->file, out, n, s->offset, err));
    s->offset += n;
    s->remaining -= n;
    *got = n;
    return CS_OK;
}

static void close_stream(struct cs_blob_stream *port)
{
    cs_close_fd(&port->file);
    cs_free(port);
}

enum cs_rc cs_fsblob_stream_open(struct cs_blobs *b, const char *name, uint64_t offset,
                                 uint64_t length, struct cs_blob_stream **out, struct cs_err *err)
{
    int fd = -1;
    uint64_t size = 0;
    CS_TRY(cs_fsblob_open(b, name, &fd, &size, err));
    struct file_stream *s = cs_calloc(1, sizeof(*s));
    if (s == NULL) {
        close(fd);
        return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    *s = (struct file_stream){.port = {.file = fd, .read = read_stream, .close = close_stream},
                              .offset = offset,
                              .remaining = length};
    *out = &s->port;
    return CS_OK;
}

/* --- listing ---------------------------------------------------------------------------------- */

struct listing {
    const struct cs_blobs *b;
    const char *prefix;
    cs_blob_visitor *visit;
    void *ctx;
};

static void close_directory(DIR **dir)
{
    if (*dir != NULL)
        closedir(*dir);
}

/* 'folder' is empty or ends with a slash. Files may be deleted during the listing. */
static enum cs_rc list_folder(const struct listing *l, const char *folder, struct cs_err *err)
{
    char name[BLOB_PATH];
    CS_TRY(cs_strf(name, sizeof(name), err, "%s/%s", l->b->location, folder));
    CS_CLEANUP(close_directory) DIR *dir = opendir(name);
    if (dir == NULL)
        return errno == ENOENT && folder[0] != '\0' ? CS_OK
                                                    : cs_file_failed("blob.store", name, err);
    for (;;) {
        struct stat st;
        errno = 0;
        const struct dirent *e = readdir(dir);
        if (e == NULL)
            return errno == 0 ? CS_OK : cs_file_failed("blob.store", l->b->location, err);
        CS_TRY(cs_strf(name, sizeof(name), err, "%s%s", folder, e->d_name));
        if (!cs_str_starts(name, l->prefix) || cs_blob_validate_name(e->d_name, NULL) != CS_OK)
            continue;
        if (fstatat(dirfd(dir), e->d_name, &st, 0) != 0) {
            if (errno != ENOENT)
                return cs_file_failed("blob.store", name, err);
        } else if (S_ISDIR(st.st_mode)) {
            CS_TRY(cs_strf(name, sizeof(name), err, "%s%s/", folder, e->d_name));
            CS_TRY(list_folder(l, name, err));
        } else if (S_ISREG(st.st_mode)) {
            const struct cs_blob_info info = info_of(&st);
            CS_TRY(l->visit(l->ctx, name, &info, err));
        }
    }
}

enum cs_rc cs_fsblob_list(struct cs_blobs *b, const char *prefix, cs_blob_visitor *visit, void *ctx,
                          struct cs_err *err)
{
    const struct listing l = {.b = b, .prefix = prefix, .visit = visit, .ctx = ctx};
    char folder[BLOB_PATH];
    const char *slash = strrchr(prefix, '/');
    CS_TRY(cs_strf(folder, sizeof(folder), err, "%.*s",
                   slash == NULL ? 0 : (int)(slash + 1 - prefix), prefix));
    return list_folder(&l, folder, err);
}
