/* Converts characters to lowercase with a table; see casefold.h. The data is the "Simple Lowercase
 * Mapping" of UnicodeData.txt in Unicode 14.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/casefold.h"

#include "base/str.h"

#include <stddef.h>
#include <uninorm.h>

enum { FIRST_MARK = 0xcc /* first UTF-8 byte of U+0300, the first combining mark */ };

/* Ranges of uppercase letters, in ascending order. A 'step' of 2 means that uppercase and lowercase
 * letters alternate in the range. */
static const struct {
    uint16_t first;
    uint16_t last;
    int16_t to_small;
    uint8_t step;
} capitals[] = {
    {0x00c0, 0x00d6, 32, 1},    /* À */
    {0x00d8, 0x00de, 32, 1},    /* Ø */
    {0x0100, 0x012e, 1, 2},     /* Ā */
    {0x0132, 0x0136, 1, 2},     /* Ĳ */
    {0x0139, 0x0147, 1, 2},     /* Ĺ */
    {0x014a, 0x0176, 1, 2},     /* Ŋ */
    {0x0178, 0x0178, -121, 1},  /* Ÿ */
    {0x0179, 0x017d, 1, 2},     /* Ź */
    {0x018f, 0x018f, 202, 1},   /* Ə */
    {0x01a0, 0x01a4, 1, 2},     /* Ơ */
    {0x01af, 0x01af, 1, 1},     /* Ư */
    {0x01cd, 0x01db, 1, 2},     /* Ǎ */
    {0x01de, 0x01ee, 1, 2},     /* Ǟ */
    {0x01f8, 0x021e, 1, 2},     /* Ǹ */
    {0x0222, 0x0232, 1, 2},     /* Ȣ */
    {0x0386, 0x0386, 38, 1},    /* Ά */
    {0x0388, 0x038a, 37, 1},    /* Έ */
    {0x038c, 0x038c, 64, 1},    /* Ό */
    {0x038e, 0x038f, 63, 1},    /* Ύ */
    {0x0391, 0x03a1, 32, 1},    /* Α */
    {0x03a3, 0x03ab, 32, 1},    /* Σ */
    {0x0400, 0x040f, 80, 1},    /* Ѐ */
    {0x0410, 0x042f, 32, 1},    /* А */
    {0x0460, 0x0480, 1, 2},     /* Ѡ */
    {0x048a, 0x04be, 1, 2},     /* Ҋ */
    {0x04c0, 0x04c0, 15, 1},    /* Ӏ */
    {0x04c1, 0x04cd, 1, 2},     /* Ӂ */
    {0x04d0, 0x052e, 1, 2},     /* Ӑ */
    {0x0531, 0x0556, 48, 1},    /* Ա */
    {0x1e00, 0x1e94, 1, 2},     /* Ḁ */
    {0x1e9e, 0x1e9e, -7615, 1}, /* ẞ */
    {0x1ea0, 0x1efe, 1, 2},     /* Ạ */
    {0xff21, 0xff3a, 32, 1},    /* Ａ */
};

uint32_t cs_casefold(uint32_t c)
{
    if (c < 0x80)
        return c >= 'A' && c <= 'Z' ? c + 32 : c;
    for (size_t i = 0; i < sizeof(capitals) / sizeof(capitals[0]) && c >= capitals[i].first; i++) {
        if (c <= capitals[i].last && (c - capitals[i].first) % capitals[i].step == 0)
            return (uint32_t)((int32_t)c + capitals[i].to_small);
    }
    return c;
}

/* Composes 'c' with the combining marks at *s for as long as Unicode has a precomposed character,
 * and advances *s past those marks. */
static uint32_t compose(uint32_t c, const char **s, const char *end)
{
    while (*s < end && (unsigned char)**s >= FIRST_MARK) {
        uint32_t mark = 0;
        const size_t n = cs_utf8_next(*s, (size_t)(end - *s), &mark);
        const uint32_t both = n == 0 ? 0 : uc_composition(c, mark);
        if (both == 0)
            break;
        c = both;
        *s += n;
    }
    return c;
}

uint32_t cs_casefold_next(const char **s, const char *end)
{
    uint32_t c = 0;
    const size_t n = cs_utf8_next(*s, (size_t)(end - *s), &c);
    if (n == 0)
        c = CS_CASEFOLD_BYTE + (unsigned char)**s;
    *s += n == 0 ? 1 : n;
    return c == '\\' ? '/' : cs_casefold(n == 0 ? c : compose(c, s, end));
}
