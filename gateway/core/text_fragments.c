/* Folds texts, and splits them into fragments and search terms; see text_fragments.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "text_fragments.h"

#include "base/str.h"

#include <string.h>

/* Both cases of these letters have the same length in UTF-8. */
static uint32_t lower_case(uint32_t cp)
{
    static const struct {
        uint32_t first;
        uint32_t last;
        uint32_t distance; /* 1 where upper and lower case alternate */
    } ranges[] = {{'A', 'Z', 32},     {0xC0, 0xD6, 32},   {0xD8, 0xDE, 32},  {0x100, 0x12E, 1},
                  {0x132, 0x136, 1},  {0x139, 0x147, 1},  {0x14A, 0x176, 1}, {0x179, 0x17D, 1},
                  {0x391, 0x3AB, 32}, {0x400, 0x40F, 80}, {0x410, 0x42F, 32}};
    for (size_t i = 0; i < sizeof(ranges) / sizeof(ranges[0]) && cp >= ranges[i].first; i++) {
        if (cp <= ranges[i].last && (ranges[i].distance > 1 || (cp - ranges[i].first) % 2 == 0))
            return cp + ranges[i].distance;
    }
    return cp < ' ' ? ' ' : cp;
}

void text_fold(char *text)
{
    for (size_t left = strlen(text); left > 0;) {
        uint32_t cp = 0;
        char encoded[8];
        const size_t n = cs_utf8_next(text, left, &cp);
        if (n > 0 && lower_case(cp) != cp)
            memcpy(text, encoded, cs_utf8_put(lower_case(cp), encoded));
        text += n == 0 ? 1 : n;
        left -= n == 0 ? 1 : n;
    }
}

static bool is_continuation(uint8_t byte)
{
    return (byte & 0xC0) == 0x80;
}

bool text_next_fragment(const char **position, struct cs_bytes *out)
{
    const char *p = *position;
    size_t n = 0;
    while (*p == ' ' || is_continuation((uint8_t)*p))
        p++;
    while (n < TEXT_FRAGMENT_BYTES && p[n] != '\0' && p[n] != ' ')
        n++;
    if (n == 0)
        return false;
    *out = cs_bytes(p, n);
    *position = p + 1;
    return true;
}

/* A long query has more fragments than are worth probing, so they are sampled evenly. The short
 * fragments at the end of a term are left out, because they are less selective. */
static void choose_probes(struct text_query *q)
{
    struct cs_bytes all[TEXT_QUERY_BYTES];
    struct cs_bytes fragment;
    size_t n = 0;
    for (const char *p = q->folded; text_next_fragment(&p, &fragment);) {
        const bool starts_term = p - 1 == q->folded || p[-2] == ' ';
        if (starts_term || fragment.len == TEXT_FRAGMENT_BYTES)
            all[n++] = fragment;
    }
    q->n_probes = n < TEXT_QUERY_PROBES ? n : TEXT_QUERY_PROBES;
    for (size_t i = 0; i < q->n_probes; i++)
        q->probes[i] = all[(i + 1) * n / q->n_probes - 1];
}

static void find_id_prefix(struct text_query *q)
{
    const struct cs_bytes term = q->terms[0];
    if (q->n_terms == 1 && term.len >= TEXT_ID_PREFIX_MIN && term.len < CS_UUID_TEXT &&
        strspn((const char *)term.ptr, "0123456789abcdef-") == term.len)
        memcpy(q->id_prefix, term.ptr, term.len);
}

bool text_query_parse(const char *text, struct text_query *out)
{
    const size_t length = strlen(text);
    *out = (struct text_query){.n_terms = 0};
    if (length > TEXT_QUERY_BYTES || !cs_utf8_valid(text, length))
        return false;
    memcpy(out->folded, text, length + 1);
    text_fold(out->folded);
    for (const char *p = out->folded + strspn(out->folded, " "); *p != '\0'; p += strspn(p, " ")) {
        if (out->n_terms == TEXT_QUERY_TERMS)
            return false;
        out->terms[out->n_terms++] = cs_bytes(p, strcspn(p, " "));
        p += strcspn(p, " ");
    }
    if (out->n_terms == 0)
        return false;
    choose_probes(out);
    find_id_prefix(out);
    return true;
}
