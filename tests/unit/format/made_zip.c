/* Builds synthetic ZIP archives; see made_zip.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "made_zip.h"

#include "harness/harness.h"

#include <cmocka.h>
#include <string.h>
#define ZLIB_CONST
#include <zlib.h>

enum { MOST = sizeof(((struct made_zip *)0)->entries) / sizeof(struct made_entry) };

static void add(struct cs_buf *out, const void *p, size_t n)
{
    assert_rc(CS_OK, cs_buf_add(out, p, n, NULL));
}

static void number(struct cs_buf *out, unsigned bytes, uint64_t v)
{
    for (unsigned i = 0; i < bytes; i++)
        add(out, &(const uint8_t){(uint8_t)(v >> 8 * i)}, 1);
}

static void piece(struct cs_buf *out, struct cs_bytes b)
{
    add(out, b.ptr, b.len);
}

struct packed {
    uint8_t bytes[4096];
    size_t n;
    size_t size;
    uint32_t crc;
    uint32_t at; /* offset of the local header */
};

static void pack(const struct made_entry *e, struct packed *p)
{
    const char *text = e->text == NULL ? "a few words" : e->text;
    z_stream z = {.next_in = (const uint8_t *)text,
                  .avail_in = (unsigned)strlen(text),
                  .next_out = p->bytes,
                  .avail_out = sizeof(p->bytes)};
    p->size = p->n = strlen(text);
    p->crc = (uint32_t)crc32_z(0, z.next_in, p->n) ^ e->crc;
    if (e->method == 8) {
        assert_int_equal(Z_OK, deflateInit2(&z, 9, Z_DEFLATED, -15, 8, Z_DEFAULT_STRATEGY));
        assert_int_equal(Z_STREAM_END, deflate(&z, Z_FINISH));
        p->n = z.total_out;
        deflateEnd(&z);
    } else {
        assert_true(p->n <= sizeof(p->bytes));
        memcpy(p->bytes, text, p->n);
    }
    if (e->behind.len > 0)
        memcpy(p->bytes + p->n, e->behind.ptr, e->behind.len);
    p->n += e->behind.len;
}

/* Writes the fields that both headers share, from "version needed" to the extra field length. */
static void common(struct cs_buf *out, const struct made_entry *e, const struct packed *p,
                   bool central)
{
    const char *name = central || e->local_name == NULL ? e->name : e->local_name;
    const bool left_out = !central && e->descriptor != 0;
    const uint16_t flags = (uint16_t)(e->flags | (e->descriptor != 0 ? 8 : 0));
    number(out, 2, 20);
    number(out, 2, central ? flags : flags ^ e->local_flags);
    number(out, 2, e->method);
    number(out, 4, 0x5c216000); /* 2026-01-01 12:00 */
    number(out, 4, left_out ? 0 : p->crc ^ (central ? 0 : e->local_crc));
    number(out, 4, left_out ? 0 : (uint64_t)((int64_t)p->n + e->packed));
    number(out, 4,
           left_out ? 0 : (uint64_t)((int64_t)p->size + e->size + (central ? 0 : e->local_size)));
    number(out, 2, strlen(name));
    number(out, 2, e->extra.len + (central ? e->more_extra.len : 0));
}

static void local(struct cs_buf *out, const struct made_entry *e, struct packed *p)
{
    pack(e, p);
    piece(out, e->gap);
    p->at = (uint32_t)out->len - e->back;
    add(out, "PK\3\4", 4);
    common(out, e, p, false);
    const char *name = e->local_name == NULL ? e->name : e->local_name;
    add(out, name, strlen(name));
    piece(out, e->extra);
    add(out, p->bytes, p->n);
    if (e->descriptor == 0)
        return;
    const unsigned size = e->descriptor < 20 ? 4 : 8;
    if (e->descriptor % 8 == 0)
        add(out, "PK\7\10", 4);
    number(out, 4, p->crc ^ e->descriptor_crc);
    number(out, size, p->n);
    number(out, size, p->size);
}

static void central(struct cs_buf *out, const struct made_entry *e, const struct packed *p,
                    uint32_t shift)
{
    add(out, "PK\1\2", 4);
    number(out, 1, 20);
    number(out, 1, e->host);
    common(out, e, p, true);
    number(out, 2, 0);
    number(out, 2, e->disk);
    number(out, 2, 0);
    number(out, 4, (uint32_t)e->mode << 16);
    number(out, 4, p->at - shift);
    add(out, e->name, strlen(e->name));
    piece(out, e->extra);
    piece(out, e->more_extra);
}

static void wide_end(struct cs_buf *out, const struct made_zip *m, uint64_t n, uint64_t size,
                     uint64_t from)
{
    const uint64_t at = out->len;
    add(out, "PK\6\6", 4);
    number(out, 8, 44);
    number(out, 4, 45U << 16 | 45);
    number(out, 8, 0);
    number(out, 8, n);
    number(out, 8, n);
    number(out, 8, size + m->wide_wrong);
    number(out, 8, from);
    add(out, "PK\6\7", 4);
    number(out, 4, 0);
    number(out, 8, at);
    number(out, 4, 1);
}

void made_zip_build(const struct made_zip *m, struct cs_buf *out)
{
    struct packed packed[MOST];
    size_t n = 0;
    for (; n < MOST && m->entries[n].name != NULL; n++)
        local(out, &m->entries[n], &packed[n]);
    piece(out, m->gap);
    const uint64_t from = out->len;
    const uint32_t shift = m->shifted ? (uint32_t)m->entries[0].gap.len : 0;
    for (size_t i = 0; i < n; i++) {
        const size_t k = m->backwards ? n - 1 - i : i;
        central(out, &m->entries[k], &packed[k], shift);
    }
    piece(out, m->directory_more);
    const uint64_t size = out->len - from;
    piece(out, m->behind_directory);
    if (m->wide)
        wide_end(out, m, n, size, from);
    add(out, "PK\5\6", 4);
    number(out, 2, m->disk);
    number(out, 2, m->disk);
    number(out, 2, n - m->uncounted);
    number(out, 2, n - m->uncounted);
    number(out, 4, m->wide ? 0xffffffff : size);
    number(out, 4, m->wide ? 0xffffffff : from - shift);
    number(out, 2, m->comment.len);
    piece(out, m->comment);
    piece(out, m->behind);
}
