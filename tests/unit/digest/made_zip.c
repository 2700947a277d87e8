/* Builds ZIP archives for tests; see made_zip.h and APPNOTE.TXT 4.3.
 * SPDX-License-Identifier: Apache-2.0 */
#include "made_zip.h"

#include "harness/harness.h"

#include <cmocka.h>
#include <string.h>
#include <zlib.h>

enum { MAX_ENTRIES = 512, MAX_FILE = 4 << 20, DESCRIBED = 8 };

struct packed {
    size_t at;
    uint32_t crc;
    size_t n;
    uint8_t *bytes;
};

static void put(struct cs_buf *out, uint64_t v, unsigned n)
{
    uint8_t p[8];
    struct cs_err err = {0};
    for (unsigned i = 0; i < n; i++)
        p[i] = (uint8_t)(v >> 8 * i);
    assert_ok(cs_buf_add(out, p, n, &err), &err);
}

static void put_text(struct cs_buf *out, const char *s)
{
    struct cs_err err = {0};
    assert_ok(cs_buf_add(out, s, s == NULL ? 0 : strlen(s), &err), &err);
}

static void pack(const struct made_entry *e, struct packed *p)
{
    static uint8_t out[MAX_FILE];
    z_stream z = {.next_out = out, .avail_out = sizeof(out)};
    p->crc = (uint32_t)crc32(0, e->content.ptr, (uInt)e->content.len);
    p->n = e->content.len;
    memcpy(out, e->content.ptr, e->content.len);
    if (!e->stored) {
        assert_int_equal(deflateInit2(&z, 9, Z_DEFLATED, -MAX_WBITS, 8, Z_DEFAULT_STRATEGY), Z_OK);
        z.next_in = (uint8_t *)(uintptr_t)e->content.ptr;
        z.avail_in = (uInt)e->content.len;
        assert_int_equal(deflate(&z, Z_FINISH), Z_STREAM_END);
        p->n = sizeof(out) - z.avail_out;
        deflateEnd(&z);
    }
    if (e->behind != NULL) {
        memcpy(out + p->n, e->behind, strlen(e->behind));
        p->n += strlen(e->behind);
    }
    p->crc ^= e->damaged ? 1 : 0;
    p->bytes = out;
}

static size_t size_of(const struct made_entry *e)
{
    return e->claimed != 0 ? e->claimed : e->content.len;
}

/* Writes the fields that local headers and directory records have in common. */
static void put_common(struct cs_buf *out, const struct made_entry *e)
{
    put(out, e->wide ? 45 : 20, 2);
    put(out, e->described ? DESCRIBED : 0, 2);
    put(out, e->stored ? 0 : 8, 2);
    put(out, 0x5d976c20, 4);
}

static void put_local(struct cs_buf *out, const struct made_entry *e, struct packed *p)
{
    const uint64_t packed = e->described ? 0 : p->n;
    const uint64_t size = e->described ? 0 : size_of(e);
    struct cs_err err = {0};
    p->at = out->len;
    put_text(out, "PK\3\4");
    put_common(out, e);
    put(out, e->described ? 0 : p->crc, 4);
    put(out, e->wide ? UINT32_MAX : packed, 4);
    put(out, e->wide ? UINT32_MAX : size, 4);
    put(out, strlen(e->name), 2);
    put(out, e->extra.len + (e->wide ? 20 : 0), 2);
    put_text(out, e->name);
    if (e->wide) {
        put(out, 1 | 16 << 16, 4);
        put(out, size, 8);
        put(out, packed, 8);
    }
    assert_ok(cs_buf_add(out, e->extra.ptr, e->extra.len, &err), &err);
    assert_ok(cs_buf_add(out, p->bytes, p->n, &err), &err);
    if (!e->described)
        return;
    put_text(out, e->unmarked ? "" : "PK\7\10");
    put(out, p->crc, 4);
    put(out, p->n, e->wide ? 8 : 4);
    put(out, size_of(e), e->wide ? 8 : 4);
}

static void put_record(struct cs_buf *out, const struct made_entry *e, const struct packed *p)
{
    struct cs_err err = {0};
    put_text(out, "PK\1\2");
    put(out, 3 << 8 | 20, 2);
    put_common(out, e);
    put(out, p->crc, 4);
    put(out, p->n, 4);
    put(out, size_of(e), 4);
    put(out, strlen(e->name), 2);
    put(out, e->extra.len, 2);
    put(out, e->comment == NULL ? 0 : strlen(e->comment), 2);
    put(out, 0, 4);
    put(out, 0x81a40000, 4);
    put(out, p->at, 4);
    put_text(out, e->name);
    assert_ok(cs_buf_add(out, e->extra.ptr, e->extra.len, &err), &err);
    put_text(out, e->comment);
}

static void put_end(struct cs_buf *out, const struct made_zip *z, size_t at)
{
    const size_t end = out->len;
    if (z->wide) {
        put_text(out, "PK\6\6");
        put(out, 44, 8);
        put(out, 45 | 45 << 16, 4);
        put(out, 0, 8);
        put(out, z->n, 8);
        put(out, z->n, 8);
        put(out, end - at, 8);
        put(out, at, 8);
        put_text(out, "PK\6\7");
        put(out, 0, 4);
        put(out, end, 8);
        put(out, 1, 4);
    }
    put_text(out, "PK\5\6");
    put(out, 0, 4);
    put(out, z->n, 2);
    put(out, z->n, 2);
    put(out, end - at, 4);
    put(out, z->wide ? UINT32_MAX : at, 4);
    put(out, z->comment == NULL ? 0 : strlen(z->comment), 2);
    put_text(out, z->comment);
}

void made_zip_build(const struct made_zip *z, struct cs_buf *out)
{
    struct packed packed[MAX_ENTRIES];
    assert_true(z->n <= MAX_ENTRIES && out->len == 0);
    for (size_t i = 0; i < z->n; i++) {
        pack(&z->entries[i], &packed[i]);
        put_local(out, &z->entries[i], &packed[i]);
    }
    const size_t at = out->len;
    for (size_t i = 0; i < z->n; i++) {
        const size_t k = z->reversed ? z->n - 1 - i : i;
        put_record(out, &z->entries[k], &packed[k]);
    }
    put_end(out, z, at);
}
