/* Implements the strings and file operations of `countersign setup`; see context.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "context.h"

#include "base/atomic_output.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/secret_file.h"
#include "crypto/hash.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MAX_FILE = 4 << 20, SECRET_BYTES = 32, ACCOUNT_BYTES = 16384 };

const char *setup_text(struct setup *s, const char *fmt, ...)
{
    char *formatted = NULL;
    va_list arguments;
    va_start(arguments, fmt);
    const int n = vasprintf(&formatted, fmt, arguments);
    va_end(arguments);
    const char *text = NULL;
    if (n >= 0) {
        text = cs_arena_strdup(s->arena, formatted);
        free(formatted);
    }
    s->out_of_memory = s->out_of_memory || text == NULL;
    return text == NULL ? "" : text;
}

enum cs_rc setup_check_memory(const struct setup *s, struct cs_err *err)
{
    return s->out_of_memory ? cs_err_set(err, CS_NOMEM, "out of memory") : CS_OK;
}

const char *setup_parent(struct setup *s, const char *path)
{
    const char *slash = strrchr(path, '/');
    if (slash == NULL)
        return ".";
    return slash == path ? "/" : setup_text(s, "%.*s", (int)(slash - path), path);
}

bool setup_exists(const char *path)
{
    struct stat st;
    return lstat(path, &st) == 0 || errno != ENOENT;
}

bool setup_find_user(const char *name, uid_t *uid, gid_t *gid)
{
    char strings[ACCOUNT_BYTES];
    struct passwd entry;
    struct passwd *found = NULL;
    if (getpwnam_r(name, &entry, strings, sizeof(strings), &found) != 0 || found == NULL)
        return false;
    *uid = entry.pw_uid;
    *gid = entry.pw_gid;
    return true;
}

bool setup_find_group(const char *name, gid_t *gid)
{
    char strings[ACCOUNT_BYTES];
    struct group entry;
    struct group *found = NULL;
    if (getgrnam_r(name, &entry, strings, sizeof(strings), &found) != 0 || found == NULL)
        return false;
    *gid = entry.gr_gid;
    return true;
}

static enum cs_rc failed(const char *action, const char *path, struct cs_err *err)
{
    const bool denied = errno == EACCES || errno == EPERM;
    return cs_err_set(err, CS_INVALID, "cannot %s %s: %s%s", action, path, strerror(errno),
                      denied && geteuid() != 0 ? "; run this command as root" : "");
}

enum cs_rc setup_read(struct setup *s, const char *path, struct cs_bytes *out, struct cs_err *err)
{
    CS_AUTO_BUF content = CS_BUF_INIT(MAX_FILE);
    struct cs_err why = {0};
    if (access(path, R_OK) != 0)
        return failed("read", path, err);
    if (cs_file_read(path, &content, &why) != CS_OK)
        return cs_err_set(err, CS_INVALID, "cannot read %s: %s", path, why.msg);
    uint8_t *copy = cs_arena_alloc(s->arena, content.len + 1);
    if (copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (content.len > 0)
        memcpy(copy, content.ptr, content.len);
    *out = cs_bytes(copy, content.len);
    return CS_OK;
}

static int is_visible(const struct dirent *entry)
{
    return entry->d_name[0] != '.';
}

enum cs_rc setup_list(struct setup *s, const char *directory, struct setup_names *out,
                      struct cs_err *err)
{
    struct dirent **entries = NULL;
    const int n = scandir(directory, &entries, is_visible, alphasort);
    *out = (struct setup_names){0};
    if (n < 0)
        return errno == ENOENT ? CS_OK : failed("list", directory, err);
    out->items = cs_arena_alloc(s->arena, ((size_t)n + 1) * sizeof(*out->items));
    for (int i = 0; i < n; i++) {
        if (out->items != NULL)
            out->items[out->n++] = setup_text(s, "%s", entries[i]->d_name);
        free(entries[i]);
    }
    free(entries);
    s->out_of_memory = s->out_of_memory || out->items == NULL;
    return setup_check_memory(s, err);
}

bool setup_has_content(const char *path, struct cs_bytes content)
{
    CS_AUTO_BUF found = CS_BUF_INIT(MAX_FILE);
    return cs_file_read(path, &found, NULL) == CS_OK && cs_bytes_eq(cs_buf_view(&found), content);
}

/* The owner comes first, because chown clears the setgid bit. */
static bool apply_access(int fd, struct setup_access access)
{
    return (!access.set_owner || fchown(fd, access.uid, access.gid) == 0) &&
           fchmod(fd, access.mode) == 0;
}

enum cs_rc setup_set_access(const struct setup *s, const char *path, struct setup_access access,
                            struct cs_err *err)
{
    if (s->dry_run)
        return CS_OK;
    CS_AUTO_FD fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0 || !apply_access(fd, access))
        return failed("set the owner and mode of", path, err);
    return CS_OK;
}

enum cs_rc setup_write(struct setup *s, const char *path, struct cs_bytes content,
                       struct setup_access access, struct cs_err *err)
{
    struct cs_atomic_output output;
    CS_TRY(setup_check_memory(s, err));
    if (setup_has_content(path, content))
        return setup_set_access(s, path, access, err);
    s->changes++;
    if (s->dry_run) {
        printf("Would %s %s\n", setup_exists(path) ? "update" : "create", path);
        return CS_OK;
    }
    CS_TRY(cs_atomic_output_begin(&output, path, 0600, err));
    enum cs_rc rc = cs_fd_write_all(output.fd, content.ptr, content.len, err);
    if (rc == CS_OK && !apply_access(output.fd, access))
        rc = failed("set the owner and mode of", path, err);
    if (rc == CS_OK)
        return cs_atomic_output_end(&output, true, err);
    cs_ignore(cs_atomic_output_end(&output, false, NULL), "the first error is reported");
    return rc;
}

enum cs_rc setup_delete(struct setup *s, const char *path, struct cs_err *err)
{
    CS_TRY(setup_check_memory(s, err));
    if (!setup_exists(path))
        return CS_OK;
    s->changes++;
    if (s->dry_run)
        printf("Would delete %s\n", path);
    else if (unlink(path) != 0)
        return failed("delete", path, err);
    return CS_OK;
}

/* NOLINTNEXTLINE(misc-no-recursion): one level for each missing parent */
enum cs_rc setup_mkdir(struct setup *s, const char *path, struct setup_access access,
                       struct cs_err *err)
{
    CS_TRY(setup_check_memory(s, err));
    if (s->dry_run || setup_exists(path))
        return CS_OK;
    CS_TRY(setup_mkdir(s, setup_parent(s, path), SETUP_MODE(0755), err));
    if (mkdir(path, 0700) != 0)
        return failed("create the directory", path, err);
    return setup_set_access(s, path, access, err);
}

enum cs_rc setup_secret(struct setup *s, const char *path, const char **out, struct cs_err *err)
{
    char secret[CS_SECRET_SIZE];
    uint8_t random[SECRET_BYTES];
    if (setup_exists(path)) {
        CS_TRY(cs_secret_file_read(path, secret, err));
    } else {
        cs_random(random, sizeof(random));
        cs_hex_encode(random, sizeof(random), secret);
        CS_TRY(setup_mkdir(s, setup_parent(s, path), SETUP_MODE(0700), err));
        CS_TRY(setup_write(s, path, cs_bytes_str(secret), SETUP_MODE(0600), err));
    }
    *out = setup_text(s, "%s", secret);
    return setup_check_memory(s, err);
}
