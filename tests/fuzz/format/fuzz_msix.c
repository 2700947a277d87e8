/* Fuzzes the app package readers. Neither implementation may crash, and they must agree on the
 * digest of a file that both accept. A file that inspection accepts must be signable, and the
 * independent verifier must then find only the signature to be new. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0
 *
 * A package that can be listed must be rewritable, identically if unchanged. After a file is
 * changed, the independent verifier must find the same content and correct metadata for that file.
 * Input that does not begin like an archive is read as a package's texts, separated by empty lines:
 * the inner file's name, the block map, the content types and a bundle manifest. */
#include "base/file.h"
#include "digest/digest.h"
#include "format/container.h"
#include "format/format.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include <zlib.h>

enum { ENTRIES = 64, BYTES = 1 << 20, PARTS = 4, PACKAGE = 1 << 20 };
static const char text[] = "other content, which is not the old one";

/* --- a package of texts -------------------------------------------------------------------------
 */

struct part {
    struct cs_bytes name;
    struct cs_bytes text;
};

static struct cs_bytes next_part(struct cs_bytes *in)
{
    const uint8_t *end = in->len == 0 ? NULL : memmem(in->ptr, in->len, "\n\n", 2);
    const struct cs_bytes part = cs_bytes(in->ptr, end == NULL ? in->len : (size_t)(end - in->ptr));
    const size_t used = part.len + (end == NULL ? 0 : 2);
    *in = cs_bytes(in->ptr + used, in->len - used);
    return part;
}

static void put(struct cs_buf *out, uint64_t v, unsigned n)
{
    for (; n > 0; n--, v >>= 8)
        assert(cs_buf_add(out, &(uint8_t){(uint8_t)v}, 1, NULL) == CS_OK);
}

static void put_bytes(struct cs_buf *out, struct cs_bytes b)
{
    assert(cs_buf_add(out, b.ptr, b.len, NULL) == CS_OK);
}

/* Its header, stored; with 'at' the one in the directory. */
static void put_header(struct cs_buf *out, const struct part *p, const size_t *at)
{
    put(out, at == NULL ? 0x04034b50 : 0x02014b50, 4);
    put(out, 20, at == NULL ? 2 : 4);
    put(out, 0, 8);
    put(out, crc32_z(0, p->text.ptr, p->text.len), 4);
    put(out, p->text.len, 4);
    put(out, p->text.len, 4);
    put(out, p->name.len, 4);
    if (at != NULL) {
        put(out, 0, 10);
        put(out, *at, 4);
    }
    put_bytes(out, p->name);
}

static void make(struct cs_bytes in, struct cs_buf *out)
{
    const struct cs_bytes name = next_part(&in);
    const struct cs_bytes blocks = next_part(&in);
    const struct cs_bytes types = next_part(&in);
    const struct part parts[PARTS + 1] = {
        {name, cs_bytes_str("text")},
        {cs_bytes_str(in.len == 0 ? "AppxManifest.xml" : "AppxMetadata/AppxBundleManifest.xml"),
         in.len == 0 ? cs_bytes_str("<a><Identity Name='a' Publisher='b' Version='c'/></a>") : in},
        {cs_bytes_str("AppxBlockMap.xml"), blocks},
        {cs_bytes_str("[Content_Types].xml"), types}};
    size_t at[PARTS];
    for (size_t i = 0; i < PARTS; i++) {
        at[i] = out->len;
        put_header(out, &parts[i], NULL);
        put_bytes(out, parts[i].text);
    }
    const size_t directory = out->len;
    for (size_t i = 0; i < PARTS; i++)
        put_header(out, &parts[i], &at[i]);
    const size_t size = out->len - directory;
    put(out, 0x06054b50, 8);
    put(out, PARTS << 16 | PARTS, 4);
    put(out, size, 4);
    put(out, directory, 6);
}

/* --- files in it --------------------------------------------------------------------------------
 */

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
    return cs_format_msix.container->list(in, &left, NULL, a, out, NULL);
}

/* C of the package, with that file as an item. */
static enum cs_rc content(const struct cs_file_slice *f, struct cs_bytes name,
                          struct cs_second_digest out[2])
{
    const struct cs_second_item items[] = {{.format = "msix-file"},
                                           {.name = name, .format = "file"}};
    CS_AUTO_FD room = memfd_create("room", MFD_CLOEXEC);
    assert(room >= 0);
    return cs_second_read(f, items, 2, CS_SPOOL(room), out, NULL);
}

/* The same content, packed anew, or another one. */
static void change(const struct cs_file_slice *in, const struct cs_entries *entries, size_t i,
                   bool other)
{
    const struct cs_container *msix = cs_format_msix.container;
    const struct cs_entry *e = &entries->at[i];
    struct answer answer = {.changed = i};
    const struct cs_repack with = {.ctx = &answer, .content = content_of};
    struct cs_entries again;
    struct cs_second_digest before[2];
    struct cs_second_digest after[2];
    uint64_t n = 0;
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    CS_AUTO_FD room = memfd_create("room", MFD_CLOEXEC);
    CS_AUTO_FD out = memfd_create("new", MFD_CLOEXEC);
    assert(a != NULL && out >= 0 && cs_fd_write_all(room, text, sizeof(text), NULL) == CS_OK);
    struct cs_spool spool = {.fd = room, .end = sizeof(text)};
    answer.content = cs_spool_since(&spool, 0);
    if (!other && cs_entry_open(msix, in, e, &spool, &answer.content, NULL) != CS_OK)
        return;
    if (msix->repack(in, entries, &with, CS_SPOOL(out), NULL) != CS_OK)
        return;
    const struct cs_file_slice made = cs_file_slice_of(out);
    assert(list(&made, a, &again) == CS_OK && again.n == entries->n);
    assert(again.at[i].size == answer.content.size);
    assert(msix->read(&made, &again.at[i], count, &n, NULL) == CS_OK && n == again.at[i].size);
    if (content(in, e->name, before) != CS_OK)
        return;
    assert(content(&made, e->name, after) == CS_OK && after[0].settled);
    assert(other || memcmp(before[0].content, after[0].content, 32) == 0);
}

static void look_inside(const struct cs_file_slice *in, struct cs_bytes data)
{
    const struct cs_container *msix = cs_format_msix.container;
    struct answer answer = {.changed = SIZE_MAX};
    const struct cs_repack with = {.ctx = &answer, .content = content_of};
    struct cs_entries entries;
    CS_CLEANUP(cs_window_done) struct cs_window w = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    CS_AUTO_FD out = memfd_create("same", MFD_CLOEXEC);
    assert(a != NULL && out >= 0);
    if (list(in, a, &entries) != CS_OK)
        return;
    for (size_t i = 0; i < entries.n; i++) {
        const struct cs_entry *e = &entries.at[i];
        uint64_t n = 0;
        const enum cs_rc rc = msix->read(in, e, count, &n, NULL);
        assert(n <= e->size && (rc != CS_OK || n == e->size));
        if (!e->folder && !e->link && !e->fixed)
            change(in, &entries, i, data.len % 2 == 0);
    }
    if (msix->repack(in, &entries, &with, CS_SPOOL(out), NULL) != CS_OK)
        return;
    const struct cs_file_slice same = cs_file_slice_of(out);
    assert(same.size == data.len && cs_file_slice_window(&w, &same, 0, data.len, NULL) == CS_OK);
    assert(memcmp(w.p, data.ptr, data.len) == 0);
}

/* --- its signature ------------------------------------------------------------------------------
 */

static enum cs_rc sign(void *ctx, const struct cs_format_digest *digest, struct cs_buf *signature,
                       struct cs_err *err)
{
    const struct cs_inspected *in = ctx;
    assert(digest->len == in->digests[0].len);
    assert(memcmp(digest->bytes, in->digests[0].bytes, digest->len) == 0);
    return cs_buf_add(signature, "\x30\x00", 2, err);
}

static enum cs_rc second(const struct cs_file_slice *f, struct cs_second_digest *out)
{
    static const struct cs_second_item item = {.format = "msix-file", .algorithm = "sha256"};
    return cs_second_read(f, &item, 1, NULL, out, NULL);
}

static void sign_it(const struct cs_file_slice *f)
{
    static const char *const algorithms[] = {"sha256"};
    struct cs_inspected in = {.append = false};
    struct cs_second_digest before;
    struct cs_second_digest after;
    CS_AUTO_FD out = memfd_create("signed", MFD_CLOEXEC);
    CS_AUTO(cs_arena) a = cs_arena_new(32 << 20);
    assert(out >= 0 && a != NULL);
    const enum cs_rc first = cs_format_msix.inspect(f, algorithms, 1, a, &in, NULL);
    const enum cs_rc other = second(f, &before);
    if (first != CS_OK)
        return;
    if (other == CS_OK) {
        assert(memcmp(in.sha256, before.sha256, sizeof(in.sha256)) == 0);
        assert(in.digests[0].len == before.image_len);
        assert(memcmp(in.digests[0].bytes, before.image, before.image_len) == 0);
    }
    const struct cs_format_signer signer = {.algorithm = "sha256", .sign = sign, .ctx = &in};
    assert(cs_format_msix.assemble(f, CS_SPOOL(out), &signer, NULL) == CS_OK);
    if (other == CS_OK) {
        assert(second(CS_WHOLE(out), &after) == CS_OK);
        assert(memcmp(before.content, after.content, sizeof(before.content)) == 0);
        assert(memcmp(before.image, after.image, before.image_len) == 0);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    CS_AUTO_BUF made = CS_BUF_INIT(PACKAGE);
    CS_AUTO_FD fd = memfd_create("msix", MFD_CLOEXEC);
    struct cs_bytes in = cs_bytes(data, size);
    if (size > PACKAGE / 2)
        return 0;
    if (size > 0 && data[0] != 'P') {
        make(in, &made);
        in = cs_buf_view(&made);
    }
    assert(fd >= 0 && cs_fd_write_all(fd, in.ptr, in.len, NULL) == CS_OK);
    look_inside(CS_WHOLE(fd), in);
    sign_it(CS_WHOLE(fd));
    return 0;
}
