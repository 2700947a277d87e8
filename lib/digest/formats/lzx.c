/* Decompresses LZX for the independent verifier. It reads one bit at a time, favoring simplicity
 * over speed. See [MS-PATCH], "LZX data compression format".
 * SPDX-License-Identifier: Apache-2.0 */
#include "cab.h"

#include "base/mem.h"

#include <string.h>

enum {
    BITS = 16,
    MAX_SLOTS = 50,
    MAX_MAIN = 256 + 8 * MAX_SLOTS,
    MAX_LENGTH = 249,
    PRETREE = 20,
    FRAME = 32768
};

/* A canonical Huffman code: the number of codes of each length, and the symbols in code order. */
struct huffman {
    uint16_t many[BITS + 1];
    uint16_t symbols[MAX_MAIN];
};

struct second_lzx {
    uint8_t *ring;
    uint64_t size; /* size of the ring buffer (the window) */
    uint64_t total;
    uint32_t slots;
    uint32_t base[MAX_SLOTS];
    uint8_t extra[MAX_SLOTS];
    uint32_t r0;
    uint32_t r1;
    uint32_t r2;
    uint32_t kind;
    uint32_t length; /* size of the current block */
    uint32_t rest;   /* bytes of that block still to produce */
    int32_t translated;
    uint8_t main[MAX_MAIN];
    uint8_t lengths[MAX_LENGTH];
    struct huffman by_main;
    struct huffman by_length;
    struct huffman by_low;
    /* The current input. */
    const uint8_t *in;
    size_t n;
    size_t bit; /* number of bits consumed */
    bool bad;
};

struct second_lzx *second_lzx_new(unsigned window_bits)
{
    struct second_lzx *z = cs_calloc(1, sizeof(*z));
    if (z == NULL)
        return NULL;
    z->size = UINT64_C(1) << window_bits;
    z->ring = cs_calloc(1, (size_t)z->size);
    z->r0 = z->r1 = z->r2 = 1;
    for (uint64_t at = 0; at < z->size; z->slots++) {
        const uint32_t i = z->slots;
        z->extra[i] = (uint8_t)(i < 4 ? 0 : i >= 36 ? 17 : (i - 2) / 2);
        z->base[i] = (uint32_t)at;
        at += UINT64_C(1) << z->extra[i];
    }
    if (z->ring == NULL) {
        cs_free(z);
        return NULL;
    }
    return z;
}

void second_lzx_free(struct second_lzx *z)
{
    if (z != NULL)
        cs_free(z->ring);
    cs_free(z);
}

/* Reads n bits. The input consists of little-endian 16-bit words, each read from its most
 * significant bit. */
static uint32_t read_bits(struct second_lzx *z, unsigned n)
{
    uint32_t v = 0;
    for (; n > 0; n--, z->bit++) {
        const size_t byte = z->bit / 16 * 2 + (z->bit % 16 < 8);
        if (z->bit / 8 >= z->n) {
            z->bad = true;
            return 0;
        }
        v = v << 1 | (byte < z->n ? (uint32_t)z->in[byte] >> (7 - z->bit % 8) & 1U : 0);
    }
    return v;
}

static void build_code(struct second_lzx *z, struct huffman *p, const uint8_t *length, unsigned n)
{
    unsigned k = 0;
    uint32_t room = 1U << BITS;
    memset(p, 0, sizeof(*p));
    for (unsigned l = 1; l <= BITS; l++) {
        for (unsigned i = 0; i < n; i++) {
            if (length[i] != l)
                continue;
            p->symbols[k++] = (uint16_t)i;
            p->many[l]++;
            z->bad = z->bad || room < 1U << (BITS - l);
            room -= 1U << (BITS - l);
        }
    }
}

static unsigned read_symbol(struct second_lzx *z, const struct huffman *p)
{
    uint32_t code = 0;
    uint32_t lowest = 0;
    unsigned before = 0;
    for (unsigned l = 1; l <= BITS && !z->bad; l++) {
        code = code << 1 | read_bits(z, 1);
        if (code < lowest + p->many[l])
            return p->symbols[before + code - lowest];
        before += p->many[l];
        lowest = (lowest + p->many[l]) * 2;
    }
    z->bad = true;
    return 0;
}

static void read_code_lengths(struct second_lzx *z, uint8_t *length, unsigned n)
{
    uint8_t own[PRETREE];
    struct huffman p;
    for (unsigned i = 0; i < PRETREE; i++)
        own[i] = (uint8_t)read_bits(z, 4);
    build_code(z, &p, own, PRETREE);
    for (unsigned i = 0; i < n && !z->bad;) {
        unsigned code = read_symbol(z, &p);
        unsigned many = 1;
        if (code == 17 || code == 18) {
            many = code == 17 ? read_bits(z, 4) + 4 : read_bits(z, 5) + 20;
            code = length[i]; /* this delta gives a length of 0 */
        } else if (code == 19) {
            many = read_bits(z, 1) + 4;
            code = read_symbol(z, &p);
        }
        if (many > n - i || code > BITS) {
            z->bad = true;
            return;
        }
        const int now = length[i] - (int)code;
        memset(length + i, now < 0 ? now + 17 : now, many);
        i += many;
    }
}

static void open_block(struct second_lzx *z)
{
    uint8_t low[8];
    z->kind = read_bits(z, 3);
    z->length = z->rest = read_bits(z, 24);
    if (z->kind == 3) {
        z->bit = (z->bit / 16 + 1) * 16;
        z->bad = z->bad || z->bit / 8 + 12 > z->n;
        if (z->bad)
            return;
        const uint8_t *r = z->in + z->bit / 8;
        z->r0 = (uint32_t)second_read_le(r, 4);
        z->r1 = (uint32_t)second_read_le(r + 4, 4);
        z->r2 = (uint32_t)second_read_le(r + 8, 4);
        z->bit += 96;
        return;
    }
    z->bad = z->bad || z->kind == 0 || z->kind > 3;
    for (unsigned i = 0; z->kind == 2 && i < 8; i++)
        low[i] = (uint8_t)read_bits(z, 3);
    if (z->kind == 2)
        build_code(z, &z->by_low, low, 8);
    read_code_lengths(z, z->main, 256);
    read_code_lengths(z, z->main + 256, 8 * z->slots);
    build_code(z, &z->by_main, z->main, 256 + 8 * z->slots);
    read_code_lengths(z, z->lengths, MAX_LENGTH);
    build_code(z, &z->by_length, z->lengths, MAX_LENGTH);
}

static void emit_byte(struct second_lzx *z, uint8_t byte)
{
    z->ring[z->total++ % z->size] = byte;
    z->rest--;
}

static uint32_t distance(struct second_lzx *z, unsigned slot)
{
    uint32_t d = 0;
    if (slot == 0)
        return z->r0;
    if (slot == 1) {
        d = z->r1;
        z->r1 = z->r0;
    } else if (slot == 2) {
        d = z->r2;
        z->r2 = z->r0;
    } else {
        const unsigned extra = z->extra[slot];
        const bool split = z->kind == 2 && extra >= 3;
        d = z->base[slot] - 2 + (split ? read_bits(z, extra - 3) * 8 : read_bits(z, extra));
        d += split ? read_symbol(z, &z->by_low) : 0;
        z->r2 = z->r1;
        z->r1 = z->r0;
    }
    z->r0 = d;
    return d;
}

/* Decodes one literal or one match, which may produce at most 'most' bytes. */
static void decode_token(struct second_lzx *z, uint64_t most)
{
    const unsigned symbol = read_symbol(z, &z->by_main);
    if (symbol < 256) {
        emit_byte(z, (uint8_t)symbol);
        return;
    }
    unsigned n = (symbol - 256) % 8 + 2;
    n += n == 9 ? read_symbol(z, &z->by_length) : 0;
    const uint32_t d = distance(z, (symbol - 256) / 8);
    if (z->bad || d == 0 || d > z->total || d > z->size || n > most || n > z->rest) {
        z->bad = true;
        return;
    }
    while (n-- > 0)
        emit_byte(z, z->ring[(z->total - d) % z->size]);
}

static void copy_bytes(struct second_lzx *z, uint64_t end)
{
    while (z->rest > 0 && z->total < end && !z->bad) {
        z->bad = z->bit / 8 >= z->n;
        if (!z->bad)
            emit_byte(z, z->in[z->bit / 8]);
        z->bit += 8;
    }
    if (z->rest == 0 && z->length % 2 != 0 && z->bit / 8 < z->n)
        z->bit += 8;
}

/* Reverses the E8 translation, by which the compressor made x86 call targets absolute. */
static void untranslate(const struct second_lzx *z, uint8_t *p, size_t n, uint64_t at)
{
    if (z->translated == 0 || at >= (uint64_t)FRAME * FRAME || n <= 10)
        return;
    for (size_t i = 0; i < n - 10; i++) {
        if (p[i] != 0xe8)
            continue;
        const int64_t v = (int32_t)second_read_le(p + i + 1, 4);
        const int64_t here = (int64_t)(at + i);
        const int64_t to = v >= 0 ? v - here : v + z->translated;
        for (unsigned k = 0; v >= -here && v < z->translated && k < 4; k++)
            p[i + 1 + k] = (uint8_t)((uint64_t)to >> 8 * k);
        i += 4;
    }
}

bool second_lzx_block(struct second_lzx *z, const uint8_t *in, size_t n, uint8_t *out, size_t size)
{
    const uint64_t from = z->total;
    z->in = in;
    z->n = n;
    z->bit = 0;
    if (from == 0 && read_bits(z, 1) != 0)
        z->translated = (int32_t)read_bits(z, 32);
    while (z->total < from + size && !z->bad) {
        if (z->rest == 0)
            open_block(z);
        if (z->kind == 3)
            copy_bytes(z, from + size);
        while (z->kind != 3 && z->rest > 0 && z->total < from + size && !z->bad)
            decode_token(z, from + size - z->total);
    }
    if (z->bad || (z->bit + 15) / 16 != (n + 1) / 2)
        return false;
    for (size_t i = 0; i < size; i++)
        out[i] = z->ring[(from + i) % z->size];
    untranslate(z, out, size, from);
    return true;
}
