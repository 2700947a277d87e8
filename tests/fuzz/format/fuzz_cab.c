/* Fuzzes the cabinet readers. Neither implementation may crash, and they must agree on the digest
 * of a file that both accept. A file that inspection accepts must be signable. A cabinet that can
 * be listed must be rewritable: identically if unchanged, and with the changed file if one was
 * changed, also for the independent verifier. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "digest/digest.h"
#include "format/container.h"
#include "format/format.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <openssl/evp.h>
#include <sys/mman.h>
#include <unistd.h>

static const char *const algorithms[] = {"sha256"};

/* While writing, the digest is taken again: it is the inspection's. */
static enum cs_rc sign(void *ctx, const struct cs_format_digest *digest, struct cs_buf *signature,
                       struct cs_err *err)
{
    const struct cs_inspected *in = ctx;
    assert(digest->len == in->digests[0].len);
    assert(memcmp(digest->bytes, in->digests[0].bytes, digest->len) == 0);
    return cs_buf_add(signature, "\x30\x00", 2, err);
}

static enum cs_rc inspect(const struct cs_file_slice *f, struct cs_inspected *out)
{
    CS_AUTO(cs_arena) a = cs_arena_new(32 << 20);
    assert(a != NULL);
    *out = (struct cs_inspected){.append = false};
    return cs_format_cab.inspect(f, algorithms, 1, a, out, NULL);
}

/* Taken by the second implementation, which has a place for every byte that the first one has. */
static void second(const struct cs_file_slice *f, const struct cs_inspected *first,
                   uint8_t content[32])
{
    const struct cs_second_item item = {.format = "cab-file", .algorithm = "sha256"};
    struct cs_second_digest d;
    assert(cs_second_read(f, &item, 1, NULL, &d, NULL) == CS_OK);
    assert(d.size == first->size && memcmp(d.sha256, first->sha256, 32) == 0);
    assert(d.image_len == 32 && memcmp(d.image, first->digests[0].bytes, 32) == 0);
    memcpy(content, d.content, 32);
}

enum { ENTRIES = 64, BYTES = 1 << 18 };
static const char text[] = "other content, which is not the old one";

struct answer {
    size_t changed; /* cs_entry.number */
    struct cs_file_slice content;
};

static enum cs_rc content_of(void *ctx, const struct cs_entry *e, struct cs_file_slice *out,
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
    return cs_format_cab.container->list(in, &left, NULL, a, out, NULL);
}

static enum cs_rc hash(void *ctx, const uint8_t *p, size_t n, struct cs_err *err)
{
    (void)err;
    assert(EVP_DigestUpdate(ctx, p, n) == 1);
    return CS_OK;
}

/* Of a file, by the first implementation. */
static enum cs_rc first_digest(const struct cs_file_slice *in, const struct cs_entry *e,
                               uint8_t out[32])
{
    EVP_MD_CTX *ctx = EVP_MD_CTX_new();
    assert(ctx != NULL && EVP_DigestInit_ex(ctx, EVP_sha256(), NULL) == 1);
    const enum cs_rc rc = cs_format_cab.container->read(in, e, hash, ctx, NULL);
    assert(EVP_DigestFinal_ex(ctx, out, NULL) == 1);
    EVP_MD_CTX_free(ctx);
    return rc;
}

/* What one implementation takes the other one takes, too, as the same; 'whole': the first one has
 * read all files. The second one reads all of a folder. */
static void compare(const struct cs_file_slice *in, const struct cs_entry *e, bool whole)
{
    const struct cs_second_item items[] = {
        {.format = "cab-file"}, {.name = e->name, .format = "file", .algorithm = "sha256"}};
    struct cs_second_digest d[2];
    uint8_t first[32];
    CS_AUTO_FD room = memfd_create("room", MFD_CLOEXEC);
    assert(room >= 0);
    const enum cs_rc rc = cs_second_read(in, items, 2, CS_SPOOL(room), d, NULL);
    assert(!whole || rc == CS_OK);
    if (rc == CS_OK) {
        assert(first_digest(in, e, first) == CS_OK);
        assert(memcmp(first, d[1].image, sizeof(first)) == 0);
    }
}

/* With the i-th file changed, if all can be read that is in its folder. */
static void change(const struct cs_file_slice *in, const struct cs_entries *entries, size_t i)
{
    const struct cs_container *cab = cs_format_cab.container;
    struct cs_entries again;
    uint64_t n = 0;
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    CS_AUTO_FD other = memfd_create("other", MFD_CLOEXEC);
    CS_AUTO_FD out = memfd_create("new", MFD_CLOEXEC);
    assert(a != NULL && out >= 0 && cs_fd_write_all(other, text, sizeof(text), NULL) == CS_OK);
    struct answer answer = {.changed = i, .content = cs_file_slice_of(other)};
    const struct cs_repack with = {.ctx = &answer, .content = content_of};
    if (cab->repack(in, entries, &with, CS_SPOOL(out), NULL) != CS_OK)
        return;
    const struct cs_file_slice made = cs_file_slice_of(out);
    assert(list(&made, a, &again) == CS_OK);
    assert(again.n == entries->n && again.at[i].size == sizeof(text));
    assert(cab->read(&made, &again.at[i], count, &n, NULL) == CS_OK && n == sizeof(text));
    compare(&made, &again.at[i], false);
}

static void look_inside(const struct cs_file_slice *in, const uint8_t *data, size_t size)
{
    const struct cs_container *cab = cs_format_cab.container;
    struct answer answer = {.changed = SIZE_MAX};
    const struct cs_repack with = {.ctx = &answer, .content = content_of};
    struct cs_entries entries;
    CS_CLEANUP(cs_window_done) struct cs_window w = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    CS_AUTO_FD out = memfd_create("same", MFD_CLOEXEC);
    assert(a != NULL && out >= 0);
    if (list(in, a, &entries) != CS_OK)
        return;
    bool whole = true;
    for (size_t i = 0; i < entries.n; i++) {
        uint64_t n = 0;
        const enum cs_rc rc = cab->read(in, &entries.at[i], count, &n, NULL);
        whole = whole && rc == CS_OK;
        n = 0; /* nothing goes on from what is damaged */
        assert(cab->read(in, &entries.at[i], count, &n, NULL) == rc);
        assert(n <= entries.at[i].size && (rc != CS_OK || n == entries.at[i].size));
    }
    assert(cab->repack(in, &entries, &with, CS_SPOOL(out), NULL) == CS_OK);
    const struct cs_file_slice same = cs_file_slice_of(out);
    assert(same.size == size && cs_file_slice_window(&w, &same, 0, size, NULL) == CS_OK);
    assert(memcmp(w.p, data, size) == 0);
    if (entries.n == 0)
        return;
    compare(in, &entries.at[size % entries.n], whole);
    change(in, &entries, size % entries.n);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_inspected before;
    struct cs_inspected after;
    uint8_t content[2][32];
    CS_AUTO_FD fd = memfd_create("cab", MFD_CLOEXEC);
    CS_AUTO_FD out = memfd_create("signed", MFD_CLOEXEC);
    assert(fd >= 0 && out >= 0 && cs_fd_write_all(fd, data, size, NULL) == CS_OK);
    look_inside(CS_WHOLE(fd), data, size);
    if (inspect(CS_WHOLE(fd), &before) != CS_OK)
        return 0;
    second(CS_WHOLE(fd), &before, content[0]);
    const struct cs_format_signer signer = {.algorithm = "sha256", .sign = sign, .ctx = &before};
    assert(cs_format_cab.assemble(CS_WHOLE(fd), CS_SPOOL(out), &signer, NULL) == CS_OK);
    assert(inspect(CS_WHOLE(out), &after) == CS_OK);
    second(CS_WHOLE(out), &after, content[1]);
    assert(memcmp(before.digests[0].bytes, after.digests[0].bytes, 32) == 0);
    assert(memcmp(content[0], content[1], 32) == 0);
    return 0;
}
