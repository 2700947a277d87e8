/* Decodes the text encodings of signatures: PEM (RFC 7468) and OpenPGP armor (RFC 9580, 6). The
 * result is encoded again and compared with the input, so that the formatting cannot hide any data.
 * SPDX-License-Identifier: Apache-2.0 */
#include "digest/signature.h"

#include "base/guard.h"
#include "base/hex.h"

#include <stdio.h>
#include <string.h>

enum { LINE = 48 /* bytes, 64 characters */, CRC24 = 0xb704ce, POLY = 0x864cfb };

static uint32_t crc24(struct cs_bytes b)
{
    uint32_t crc = CRC24;
    for (size_t i = 0; i < b.len; i++) {
        crc ^= (uint32_t)b.ptr[i] << 16;
        for (int bit = 0; bit < 8; bit++)
            crc = crc << 1 ^ ((crc & 0x800000) != 0 ? 0x1000000 | POLY : 0);
    }
    return crc & 0xffffff;
}

static enum cs_rc append_line(const uint8_t *p, size_t n, struct cs_buf *out)
{
    unsigned char line[LINE / 3 * 4 + 1];
    const int len = EVP_EncodeBlock(line, p, (int)n);
    CS_TRY(cs_buf_add(out, line, (size_t)len, NULL));
    return cs_buf_add_str(out, "\n", NULL);
}

static enum cs_rc encode(struct cs_bytes b, const char *label, bool sum, struct cs_buf *out)
{
    const uint32_t crc = crc24(b);
    const uint8_t bytes[] = {(uint8_t)(crc >> 16), (uint8_t)(crc >> 8), (uint8_t)crc};
    CS_TRY(cs_buf_addf(out, NULL, "-----BEGIN %s-----\n%s", label, sum ? "\n" : ""));
    for (size_t at = 0; at < b.len; at += LINE)
        CS_TRY(append_line(b.ptr + at, b.len - at < LINE ? b.len - at : LINE, out));
    if (sum) {
        CS_TRY(cs_buf_add_str(out, "=", NULL));
        CS_TRY(append_line(bytes, sizeof(bytes), out));
    }
    return cs_buf_addf(out, NULL, "-----END %s-----\n", label);
}

/* Decodes the base64 between the first line and the checksum or the last line. */
static enum cs_rc decode(struct cs_bytes text, struct cs_buf *out)
{
    CS_AUTO_BUF b = CS_BUF_INIT(text.len);
    const uint8_t *p = memchr(text.ptr, '\n', text.len);
    const uint8_t *end = text.ptr + text.len;
    while (p != NULL && p < end && *p != '-' && !(*p == '=' && p[-1] == '\n')) {
        if (*p != '\n')
            CS_TRY(cs_buf_add(&b, p, 1, NULL));
        p++;
    }
    return cs_base64_decode((const char *)b.ptr, b.len, out, NULL);
}

bool second_armor_read(struct cs_bytes text, const char *label, bool sum, struct cs_buf *out)
{
    CS_AUTO_BUF again = CS_BUF_INIT(2 * text.len + LINE);
    if (text.len == 0 || decode(text, out) != CS_OK || out->len == 0 ||
        encode(cs_buf_view(out), label, sum, &again) != CS_OK)
        return false;
    return !CS_GUARD("digest-output-text") || cs_bytes_eq(cs_buf_view(&again), text);
}
