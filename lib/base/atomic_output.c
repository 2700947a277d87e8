/* Writes output files atomically; see atomic_output.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/atomic_output.h"

#include "base/file.h"
#include "base/str.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum { MAX_LINKS = 40, NAME_ROOM = 200, PIECE = 16384 };

static enum cs_rc failed(const char *path, struct cs_err *err)
{
    return cs_err_code(err, CS_RETRY, CS_OUTPUT_FAILED, "%s: %s", path, strerror(errno));
}

/* Returns the descriptor number if 'path' is one of Linux's names for a descriptor of this process,
 * otherwise -1. */
static int descriptor_of(const char *path)
{
    char own[40];
    const char *number = NULL;
    if (cs_strf(own, sizeof(own), NULL, "/proc/%ld/fd/", (long)getpid()) != CS_OK)
        return -1;
    const char *const folders[] = {"/dev/fd/", "/proc/self/fd/", "/proc/thread-self/fd/", own};
    for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]) && number == NULL; i++) {
        if (cs_str_starts(path, folders[i]))
            number = path + strlen(folders[i]);
    }
    if (number == NULL || *number == '\0' || strlen(number) > 6 ||
        strspn(number, "0123456789") != strlen(number))
        return -1;
    return (int)strtol(number, NULL, 10);
}

enum cs_rc cs_atomic_output_follow(const char *path, char out[CS_OUTPUT_PATH], int *descriptor,
                                   struct cs_err *err)
{
    CS_TRY(cs_strf(out, CS_OUTPUT_PATH, err, "%s", path));
    for (int i = 0; i < MAX_LINKS; i++) {
        char target[CS_OUTPUT_PATH];
        char joined[2 * CS_OUTPUT_PATH];
        *descriptor = descriptor_of(out);
        if (*descriptor >= 0)
            return CS_OK;
        const ssize_t n = readlink(out, target, sizeof(target) - 1);
        if (n < 0) /* not a link (EINVAL), or an error that opening the file will report */
            return CS_OK;
        target[n] = '\0';
        const char *slash = strrchr(out, '/');
        const int folder = target[0] == '/' || slash == NULL ? 0 : (int)(slash - out) + 1;
        CS_TRY(cs_strf(joined, sizeof(joined), err, "%.*s%s", folder, out, target));
        CS_TRY(cs_strf(out, CS_OUTPUT_PATH, err, "%s", joined));
    }
    return cs_err_set(err, CS_INVALID, "%s: %s", path, strerror(ELOOP));
}

static int connect_to(const char *path)
{
    struct sockaddr_un a = {.sun_family = AF_UNIX};
    if (cs_strf(a.sun_path, sizeof(a.sun_path), NULL, "%s", path) != CS_OK) {
        errno = ENAMETOOLONG;
        return -1;
    }
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd >= 0 && connect(fd, (const struct sockaddr *)&a, sizeof(a)) != 0) {
        const int why = errno;
        close(fd);
        errno = why;
        return -1;
    }
    return fd;
}

/* Opens a destination that cannot be replaced by rename. *into stays -1 if the path is a regular
 * file or does not exist. */
static enum cs_rc open_special(const char *path, int descriptor, int *into, struct cs_err *err)
{
    struct stat st;
    if (descriptor >= 0)
        *into = fcntl(descriptor, F_DUPFD_CLOEXEC, 3);
    else if (stat(path, &st) != 0 || S_ISREG(st.st_mode))
        return CS_OK;
    else if (S_ISSOCK(st.st_mode))
        *into = connect_to(path);
    else
        *into = open(path, O_WRONLY | O_CLOEXEC | O_NOCTTY);
    return *into >= 0 ? CS_OK : failed(path, err);
}

/* Creates an unlinked temporary file, which buffers the output for a special destination. */
static int open_unlinked_file(void)
{
    const char *where = secure_getenv("TMPDIR");
    char name[CS_OUTPUT_PATH];
    if (where == NULL || *where == '\0')
        where = "/tmp";
    if (cs_strf(name, sizeof(name), NULL, "%s/countersign-XXXXXX", where) != CS_OK)
        return -1;
    const int fd = mkostemp(name, O_CLOEXEC);
    if (fd >= 0)
        unlink(name);
    return fd;
}

static enum cs_rc create_draft(struct cs_atomic_output *o, mode_t mode, struct cs_err *err)
{
    const char *slash = strrchr(o->path, '/');
    const int folder = slash == NULL ? 0 : (int)(slash - o->path) + 1;
    CS_TRY(cs_strf(o->draft, sizeof(o->draft), err, "%.*s%.*s.part-%ld", folder, o->path, NAME_ROOM,
                   o->path + folder, (long)getpid()));
    unlink(o->draft); /* may be left over from a dead process with the same PID */
    o->fd = open(o->draft, O_CREAT | O_EXCL | O_RDWR | O_CLOEXEC, mode);
    return o->fd >= 0 ? CS_OK : failed(o->path, err);
}

enum cs_rc cs_atomic_output_begin(struct cs_atomic_output *o, const char *path, mode_t mode,
                                  struct cs_err *err)
{
    int descriptor = -1;
    o->fd = o->into = -1;
    o->draft[0] = '\0';
    CS_TRY(cs_atomic_output_follow(path, o->path, &descriptor, err));
    CS_TRY(open_special(o->path, descriptor, &o->into, err));
    if (o->into < 0)
        return create_draft(o, mode, err);
    o->fd = open_unlinked_file();
    if (o->fd >= 0)
        return CS_OK;
    const enum cs_rc rc = failed("a temporary file (see TMPDIR)", err);
    cs_close_fd(&o->into);
    return rc;
}

static enum cs_rc copy_draft(struct cs_atomic_output *o, struct cs_err *err)
{
    if (lseek(o->fd, 0, SEEK_SET) != 0)
        return failed(o->path, err);
    for (size_t got = PIECE; got == PIECE;) {
        uint8_t piece[PIECE];
        CS_TRY(cs_fd_read_full(o->fd, piece, sizeof(piece), &got, err));
        if (cs_fd_write_all(o->into, piece, got, err) != CS_OK)
            return failed(o->path, err);
    }
    return CS_OK;
}

static enum cs_rc commit_draft(struct cs_atomic_output *o, struct cs_err *err)
{
    if (o->into >= 0)
        return copy_draft(o, err);
    if (fsync(o->fd) != 0 || rename(o->draft, o->path) != 0)
        return failed(o->path, err);
    o->draft[0] = '\0';
    return cs_fsync_parent(o->path, err);
}

enum cs_rc cs_atomic_output_end(struct cs_atomic_output *o, bool good, struct cs_err *err)
{
    const enum cs_rc rc = good ? commit_draft(o, err) : CS_OK;
    cs_close_fd(&o->fd);
    cs_close_fd(&o->into);
    if (o->draft[0] != '\0')
        unlink(o->draft);
    return rc;
}
