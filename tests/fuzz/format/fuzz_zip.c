/* Fuzzes the ZIP reader and writer. Listed entries must be readable within their declared limits. A
 * rewritten archive must be identical if unchanged, and must contain the changed file if one was
 * changed. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "format/container.h"
#include "format/format.h"

#include <assert.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { ENTRIES = 64, BYTES = 1 << 18 };

static const struct cs_container *zip;

struct answer {
    size_t changed; /* cs_entry.number */
    struct cs_file_slice content;
};

static enum cs_rc content(void *ctx, const struct cs_entry *e, struct cs_file_slice *out,
                          struct cs_err *err)
{
    const struct answer *a = ctx;
    (void)err;
    if (e->number == a->changed)
        *out = a->content;
    return CS_OK;
}

static enum cs_rc count(void *ctx, const uint8_t *p, size_t n, struct cs_err *err)
{
    (void)p;
    (void)err;
    *(uint64_t *)ctx += n;
    return CS_OK;
}

static enum cs_rc list(const struct cs_file_slice *in, struct cs_arena *a, struct cs_entries *out)
{
    struct cs_unpack left = {.entries = ENTRIES, .bytes = BYTES, .ratio = CS_UNPACK_RATIO};
    return zip->list(in, &left, NULL, a, out, NULL);
}

/* The new archive at the beginning of 'to'. */
static struct cs_file_slice repack(const struct cs_file_slice *in, const struct cs_entries *entries,
                                   struct answer *a, int to)
{
    const struct cs_repack with = {.ctx = a, .content = content};
    struct cs_spool spool = {.fd = to};
    assert(zip->repack(in, entries, &with, &spool, NULL) == CS_OK);
    return cs_spool_since(&spool, 0);
}

static void is_same(const struct cs_file_slice *f, const uint8_t *data, size_t size)
{
    CS_CLEANUP(cs_window_done) struct cs_window w = {0};
    assert(f->size == size);
    assert(cs_file_slice_window(&w, f, 0, size, NULL) == CS_OK);
    assert(memcmp(w.p, data, size) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char text[] = "other content, which is not the old one";
    struct cs_entries entries;
    struct cs_entries again;
    zip = cs_format_zip.container;
    CS_AUTO_FD fd = memfd_create("zip", MFD_CLOEXEC);
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    assert(fd >= 0 && a != NULL);
    assert(cs_fd_write_all(fd, data, size, NULL) == CS_OK);
    const struct cs_file_slice in = cs_file_slice_of(fd);
    if (list(&in, a, &entries) != CS_OK)
        return 0;
    struct answer answer = {.changed = SIZE_MAX};
    for (size_t i = 0; i < entries.n; i++) {
        const struct cs_entry *e = &entries.at[i];
        uint64_t n = 0;
        const enum cs_rc rc = zip->read(&in, e, count, &n, NULL);
        assert(n <= e->size && (rc != CS_OK || n == e->size));
        if (!e->folder && !e->link)
            answer.changed = i;
    }
    CS_AUTO_FD out = memfd_create("new", MFD_CLOEXEC);
    assert(out >= 0);
    const size_t changed = answer.changed;
    answer.changed = SIZE_MAX;
    struct cs_file_slice made = repack(&in, &entries, &answer, out);
    is_same(&made, data, size);
    if (changed == SIZE_MAX)
        return 0;
    CS_AUTO_FD other = memfd_create("other", MFD_CLOEXEC);
    assert(other >= 0 && cs_fd_write_all(other, text, sizeof(text), NULL) == CS_OK);
    answer = (struct answer){.changed = changed, .content = cs_file_slice_of(other)};
    made = repack(&in, &entries, &answer, out);
    assert(list(&made, a, &again) == CS_OK);
    assert(again.n == entries.n && again.at[changed].size == sizeof(text));
    uint64_t n = 0;
    assert(zip->read(&made, &again.at[changed], count, &n, NULL) == CS_OK && n == sizeof(text));
    return 0;
}
