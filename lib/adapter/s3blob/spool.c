/* Creates the unnamed files in the spool directory, and keeps recent downloads there. A signer
 * often opens an artifact twice within seconds: to inspect it and to sign it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum {
    SMALLEST_KEPT_BYTES = 1 << 20, /* a smaller file would only displace a large one */
    FREE_SPACE_FACTOR = 4          /* signing needs room for several copies of an artifact */
};

int s3blob_reopen(int fd)
{
    char path[64];
    return cs_strf(path, sizeof(path), NULL, "/proc/self/fd/%d", fd) == CS_OK
               ? open(path, O_RDONLY | O_CLOEXEC)
               : -1;
}

static void drop(struct s3blob_download *d)
{
    if (d->name[0] != '\0')
        cs_close_fd(&d->fd);
    *d = (struct s3blob_download){.fd = -1};
}

void s3blob_drop_downloads(struct s3blob *s, int64_t before_ms)
{
    pthread_mutex_lock(&s->lock);
    for (size_t i = 0; i < S3BLOB_DOWNLOADS; i++) {
        if (s->downloads[i].kept_ms < before_ms)
            drop(&s->downloads[i]);
    }
    pthread_mutex_unlock(&s->lock);
}

void s3blob_keep_download(struct s3blob *s, const char *name, int fd, uint64_t size)
{
    struct s3blob_download kept = {.size = size, .kept_ms = cs_monotonic_ms()};
    if (size < SMALLEST_KEPT_BYTES ||
        cs_strf(kept.name, sizeof(kept.name), NULL, "%s", name) != CS_OK)
        return;
    kept.fd = s3blob_reopen(fd);
    if (kept.fd < 0)
        return;
    pthread_mutex_lock(&s->lock);
    struct s3blob_download *oldest = &s->downloads[0];
    for (size_t i = 1; i < S3BLOB_DOWNLOADS; i++) {
        if (s->downloads[i].kept_ms < oldest->kept_ms)
            oldest = &s->downloads[i];
    }
    drop(oldest);
    *oldest = kept;
    pthread_mutex_unlock(&s->lock);
}

int s3blob_reuse_download(struct s3blob *s, const char *name, uint64_t *size)
{
    int fd = -1;
    pthread_mutex_lock(&s->lock);
    for (size_t i = 0; i < S3BLOB_DOWNLOADS && fd < 0; i++) {
        if (strcmp(s->downloads[i].name, name) != 0)
            continue;
        fd = s->downloads[i].fd;
        *size = s->downloads[i].size;
        s->downloads[i] = (struct s3blob_download){.fd = -1};
    }
    pthread_mutex_unlock(&s->lock);
    return fd;
}

static void free_space_if_low(struct s3blob *s)
{
    struct statvfs fs;
    uint64_t kept_bytes = 0;
    pthread_mutex_lock(&s->lock);
    for (size_t i = 0; i < S3BLOB_DOWNLOADS; i++)
        kept_bytes += s->downloads[i].size;
    pthread_mutex_unlock(&s->lock);
    if (kept_bytes > 0 && statvfs(s->port.draft_directory, &fs) == 0 &&
        (uint64_t)fs.f_bavail * fs.f_frsize < FREE_SPACE_FACTOR * kept_bytes)
        s3blob_drop_downloads(s, INT64_MAX);
}

static int create_unnamed(const char *directory)
{
    char path[CS_BLOB_PATH_SIZE];
    if (cs_strf(path, sizeof(path), NULL, "%s/draft-XXXXXX", directory) != CS_OK)
        return -1;
    const int fd = mkostemp(path, O_CLOEXEC);
    if (fd >= 0)
        unlink(path);
    return fd;
}

/* The directory is created on first use, so that a command that root runs with a daemon's
 * configuration does not become its owner. */
enum cs_rc s3blob_begin(struct cs_blobs *b, struct cs_blob_draft *out, struct cs_err *err)
{
    if (b->draft_directory[0] == '\0')
        return cs_err_code(err, CS_RETRY, "blob.store",
                           "cannot create a temporary file, because blob.spool is not set");
    free_space_if_low(s3blob_of(b));
    out->fd = create_unnamed(b->draft_directory);
    if (out->fd < 0 && errno == ENOENT && cs_mkdir_p(b->draft_directory, 0700, NULL) == CS_OK)
        out->fd = create_unnamed(b->draft_directory);
    if (out->fd >= 0)
        return CS_OK;
    return cs_err_code(err, CS_RETRY,
                       errno == ENOSPC || errno == EDQUOT ? CS_DISK_FULL : "blob.store",
                       "cannot create a file in %s (blob.spool): %s. Check its permissions and "
                       "free space",
                       b->draft_directory, strerror(errno));
}
