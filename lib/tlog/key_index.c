/* Builds and searches the index from record keys to log bundles; see key_index.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tlog/key_index.h"

#include "crypto/hash.h"

#include <string.h>

enum { BLOCK_HEAD = 6 };

static uint32_t load_le(const uint8_t *p, unsigned bytes)
{
    uint32_t v = 0;
    for (unsigned i = 0; i < bytes; i++)
        v |= (uint32_t)p[i] << (8 * i);
    return v;
}

static void store_le(uint8_t *p, uint32_t v, unsigned bytes)
{
    for (unsigned i = 0; i < bytes; i++)
        p[i] = (uint8_t)(v >> (8 * i));
}

static uint32_t mark_of(struct cs_bytes key)
{
    uint8_t digest[CS_SHA256_SIZE];
    cs_sha256(key.ptr, key.len, digest);
    return load_le(digest, 4);
}

/* Returns a block's checksum. It covers the marks and the bundle's index, so it detects both a
 * partly written block and a misplaced one. */
static uint32_t block_checksum(uint64_t bundle, struct cs_bytes marks)
{
    uint8_t place[8];
    uint8_t digest[CS_SHA256_SIZE];
    store_le(place, (uint32_t)bundle, 4);
    store_le(place + 4, (uint32_t)(bundle >> 32), 4);
    const struct cs_bytes parts[] = {cs_bytes(place, sizeof(place)), marks};
    cs_sha256_parts(parts, 2, digest);
    return load_le(digest, 4);
}

void cs_key_index_add_key(struct cs_key_index_marks *m, struct cs_bytes key)
{
    const uint32_t mark = mark_of(key);
    for (size_t i = 0; i < m->n; i++) {
        if (m->marks[i] == mark)
            return;
    }
    if (m->n < CS_KEY_INDEX_MARKS)
        m->marks[m->n++] = mark;
}

enum cs_rc cs_key_index_append_block(struct cs_buf *out, uint64_t bundle,
                                     const struct cs_key_index_marks *m, struct cs_err *err)
{
    uint8_t block[BLOCK_HEAD + 4 * CS_KEY_INDEX_MARKS];
    for (size_t i = 0; i < m->n; i++)
        store_le(block + BLOCK_HEAD + 4 * i, m->marks[i], 4);
    store_le(block, (uint32_t)m->n, 2);
    store_le(block + 2, block_checksum(bundle, cs_bytes(block + BLOCK_HEAD, 4 * m->n)), 4);
    return cs_buf_add(out, block, BLOCK_HEAD + 4 * m->n, err);
}

/* Returns the marks of the block at *at and advances *at past it. Returns false at the end of the
 * file or if the block is truncated. */
static bool next_block(struct cs_bytes file, size_t *at, struct cs_bytes *marks)
{
    if (file.len - *at < BLOCK_HEAD)
        return false;
    const size_t bytes = (size_t)load_le(file.ptr + *at, 2) * 4;
    if (file.len - *at - BLOCK_HEAD < bytes)
        return false;
    *marks = cs_bytes(file.ptr + *at + BLOCK_HEAD, bytes);
    *at += BLOCK_HEAD + bytes;
    return true;
}

static bool has_head(struct cs_bytes file)
{
    return file.len >= CS_KEY_INDEX_HEAD_BYTES &&
           memcmp(file.ptr, CS_KEY_INDEX_HEAD, CS_KEY_INDEX_HEAD_BYTES) == 0;
}

/* Returns the number of the first block that is not intact; *bytes is where that block starts. */
static uint64_t skip_intact(struct cs_bytes file, uint64_t n, size_t at, size_t *bytes)
{
    struct cs_bytes marks;
    for (*bytes = at; next_block(file, &at, &marks); n++) {
        if (load_le(marks.ptr - 4, 4) != block_checksum(n, marks))
            return n;
        *bytes = at;
    }
    return n;
}

uint64_t cs_key_index_intact_blocks(struct cs_bytes file, size_t *bytes)
{
    *bytes = 0;
    return has_head(file) ? skip_intact(file, 0, CS_KEY_INDEX_HEAD_BYTES, bytes) : 0;
}

uint64_t cs_key_index_whole_from(struct cs_bytes file, struct cs_key_index_block from,
                                 size_t *bytes)
{
    if (has_head(file) && from.at >= CS_KEY_INDEX_HEAD_BYTES && from.at < file.len) {
        const uint64_t n = skip_intact(file, from.bundle, (size_t)from.at, bytes);
        if (n > from.bundle)
            return n;
    }
    return cs_key_index_intact_blocks(file, bytes);
}

uint64_t cs_key_index_find(struct cs_bytes file, struct cs_bytes key,
                           void (*found)(void *self, uint64_t bundle), void *self)
{
    const uint32_t mark = mark_of(key);
    struct cs_bytes marks;
    uint64_t n = 0;
    size_t at = CS_KEY_INDEX_HEAD_BYTES;
    if (!has_head(file))
        return 0;
    for (; next_block(file, &at, &marks); n++) {
        for (size_t i = 0; i < marks.len; i += 4) {
            if (load_le(marks.ptr + i, 4) != mark)
                continue;
            found(self, n);
            break;
        }
    }
    return n;
}
