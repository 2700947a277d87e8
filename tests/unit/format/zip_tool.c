/* Exposes the ZIP container, or another (COUNTERSIGN_FORMAT=cab-file), to test_zip_tools.py.
 *   list FILE        print a line per entry: kind, size, packed size, name in hex, path
 *   read FILE PATH   write the entry to standard output
 *   repack IN OUT [PATH=FILE...] [+PATH=FILE...]   replace entries, and add those marked with +
 * If COUNTERSIGN_CONFINED is set, the tool runs in the parser's sandbox.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/hex.h"
#include "format/container.h"
#include "format/format.h"
#include "sandbox/sandbox.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { MOST = 64 };

struct changes {
    char *const *at;
    size_t n;
    int fd[MOST]; /* opened before entering the sandbox */
};

static const char *change_path(const char *text, bool added, size_t *len)
{
    const bool is_added = text[0] == '+';
    *len = strcspn(text + is_added, "=");
    return is_added == added ? text + is_added : NULL;
}

static enum cs_rc content(void *ctx, const struct cs_entry *e, struct cs_file_slice *out,
                          struct cs_err *err)
{
    const struct changes *c = ctx;
    (void)err;
    for (size_t i = 0; i < c->n; i++) {
        size_t len = 0;
        const char *path = change_path(c->at[i], false, &len);
        if (path != NULL && strlen(e->path) == len && strncmp(path, e->path, len) == 0)
            *out = cs_file_slice_of(c->fd[i]);
    }
    return CS_OK;
}

static enum cs_rc added(void *ctx, size_t i, const char **path, struct cs_file_slice *out,
                        struct cs_err *err)
{
    static char name[256];
    const struct changes *c = ctx;
    for (size_t k = 0; k < c->n; k++) {
        size_t len = 0;
        const char *found = change_path(c->at[k], true, &len);
        if (found == NULL || i-- > 0)
            continue;
        if (len >= sizeof(name))
            return cs_err_set(err, CS_LIMIT, "a long name");
        memcpy(name, found, len);
        name[len] = '\0';
        *path = name;
        *out = cs_file_slice_of(c->fd[k]);
        break;
    }
    return CS_OK;
}

static enum cs_rc print(void *ctx, const uint8_t *p, size_t n, struct cs_err *err)
{
    (void)ctx;
    return cs_fd_write_all(STDOUT_FILENO, p, n, err);
}

static enum cs_rc list(const struct cs_entries *entries, struct cs_err *err)
{
    static char hex[8193];
    CS_AUTO_BUF out = CS_BUF_INIT(64 << 20);
    for (size_t i = 0; i < entries->n; i++) {
        const struct cs_entry *e = &entries->at[i];
        cs_hex_encode(e->name.ptr, e->name.len, hex);
        CS_TRY(cs_buf_addf(&out, err, "%s %llu %llu %s %s\n",
                           e->folder ? "folder"
                           : e->link ? "link"
                                     : "file",
                           (unsigned long long)e->size, (unsigned long long)e->data.size, hex,
                           e->path));
    }
    return cs_fd_write_all(STDOUT_FILENO, out.ptr, out.len, err);
}

static enum cs_rc run(int argc, char **argv, struct cs_err *err)
{
    const char *format = getenv("COUNTERSIGN_FORMAT");
    const struct cs_container *zip =
        cs_format_find(format == NULL ? "zip-file" : format)->container;
    struct cs_unpack left = {
        .entries = CS_UNPACK_ENTRIES, .bytes = 1ULL << 40, .ratio = CS_UNPACK_RATIO};
    struct cs_entries entries;
    struct changes c = {0};
    const bool writes = argc > 3 && strcmp(argv[1], "repack") == 0;
    CS_AUTO(cs_arena) a = cs_arena_new(64 << 20);
    CS_AUTO_FD room = memfd_create("room", MFD_CLOEXEC);
    CS_AUTO_FD in = argc > 2 ? open(argv[2], O_RDONLY | O_CLOEXEC) : -1;
    CS_AUTO_FD out = writes ? open(argv[3], O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0644) : -1;
    for (int i = 4; writes && i < argc && c.n < MOST; i++)
        c.fd[c.n++] = open(strchr(argv[i], '=') + 1, O_RDONLY | O_CLOEXEC);
    if (a == NULL || in < 0)
        return cs_err_set(err, CS_INVALID, "usage: zip_tool list FILE | read FILE PATH | repack");
    if (getenv("COUNTERSIGN_CONFINED") != NULL)
        CS_TRY(cs_sandbox_enter(&(struct cs_sandbox_limits){.memory_bytes = 256 << 20,
                                                            .cpu_seconds = 600,
                                                            .file_bytes = 1ULL << 40},
                                err));
    CS_TRY(zip->list(CS_WHOLE(in), &left, CS_SPOOL(room), a, &entries, err));
    if (writes) {
        c.at = argv + 4;
        const struct cs_repack with = {.ctx = &c, .content = content, .added = added};
        return zip->repack(CS_WHOLE(in), &entries, &with, CS_SPOOL(out), err);
    }
    if (strcmp(argv[1], "list") == 0)
        return list(&entries, err);
    for (size_t i = 0; argc > 3 && i < entries.n; i++) {
        if (strcmp(entries.at[i].path, argv[3]) == 0)
            return zip->read(CS_WHOLE(in), &entries.at[i], print, NULL, err);
    }
    return cs_err_set(err, CS_NOT_FOUND, "no such entry");
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    if (run(argc, argv, &err) == CS_OK)
        return 0;
    fprintf(stderr, "%s: %s\n", err.code, err.msg);
    return 1;
}
