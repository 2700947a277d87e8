/* This header has what fuzz targets share: the entry point, helpers that take fields from the
 * input, and helpers that change a valid input. The last are for formats that mutation from nothing
 * would never reach (signatures, hashes, DER). SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* The next line of the input as text of its own (free it); "" when nothing is left. */
static inline char *fuzz_line(struct cs_bytes *in)
{
    const uint8_t *end = in->len == 0 ? NULL : memchr(in->ptr, '\n', in->len);
    const size_t n = end == NULL ? in->len : (size_t)(end - in->ptr);
    char *out = malloc(n + 1);
    if (out == NULL)
        abort();
    if (n > 0)
        memcpy(out, in->ptr, n);
    out[n] = '\0';
    const size_t used = n + (end == NULL ? 0 : 1);
    *in = cs_bytes(in->ptr + used, in->len - used);
    return out;
}

/* A copy of 'good' (free it), changed as the input says in steps of four bytes: what, offset (two,
 * big endian), value. Sets, flips, adds, cuts, and copies a stretch over another. */
static inline uint8_t *fuzz_change(struct cs_bytes good, struct cs_bytes in, size_t *len)
{
    uint8_t *out = malloc(good.len + 1);
    size_t n = good.len;
    if (out == NULL)
        abort();
    memcpy(out, good.ptr, n);
    for (; in.len >= 4 && n > 0; in = cs_bytes(in.ptr + 4, in.len - 4)) {
        const size_t at = ((size_t)in.ptr[1] << 8 | in.ptr[2]) % n;
        const uint8_t value = in.ptr[3];
        switch (in.ptr[0] % 5) {
        case 0:
            out[at] = value;
            break;
        case 1:
            out[at] ^= (uint8_t)(1U << value % 8);
            break;
        case 2:
            out[at] = (uint8_t)(out[at] + value);
            break;
        case 3:
            n = n - at > value ? n - value % 16 : n;
            break;
        default:
            if (at + 2 * (size_t)value <= n)
                memmove(out + at, out + at + value, value);
        }
    }
    *len = n;
    return out;
}
