/* Splits file names into search terms; see search_terms.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "search_terms.h"

#include "base/str.h"

#include <ctype.h>
#include <string.h>

/* Non-ASCII punctuation and spaces also separate terms. Every other non-ASCII character is a
 * letter. */
static int is_letter(uint32_t cp)
{
    if (cp < 0x80)
        return isalnum((int)cp);
    return cp >= 0xC0 && cp != 0xD7 && cp != 0xF7 && (cp < 0x2000 || cp > 0x2BFF) &&
           (cp < 0x3000 || cp > 0x3004) && (cp < 0xFF00 || cp > 0xFF0F);
}

static void add_term(const char *from, size_t len, char out[SEARCH_TERMS_MAX][SEARCH_TERM_SIZE],
                     size_t *n)
{
    if (*n == SEARCH_TERMS_MAX)
        return;
    const size_t kept = cs_utf8_fit(from, len, SEARCH_TERM_SIZE - 1);
    memcpy(out[*n], from, kept);
    out[*n][kept] = '\0';
    ++*n;
}

/* A run of letters, and the positions in it at which terms start. */
struct run {
    const char *starts[SEARCH_TERMS_MAX];
    size_t n;
    int was_small; /* the previous letter was lower case */
};

static void extend_run(struct run *r, const char *p, uint32_t cp, int parts)
{
    const int part = parts && r->was_small && cp < 0x80 && isupper((int)cp);
    if ((r->n == 0 || part) && r->n < SEARCH_TERMS_MAX)
        r->starts[r->n++] = p;
    r->was_small = cp < 0x80 && islower((int)cp);
}

static void end_run(struct run *r, const char *end, char out[SEARCH_TERMS_MAX][SEARCH_TERM_SIZE],
                    size_t *n)
{
    for (size_t i = 0; i < r->n; i++)
        add_term(r->starts[i], (size_t)(end - r->starts[i]), out, n);
    r->n = 0;
    r->was_small = 0;
}

size_t search_terms_split(const char *text, int parts, char out[SEARCH_TERMS_MAX][SEARCH_TERM_SIZE])
{
    struct run r = {.n = 0};
    const char *p = text;
    size_t n = 0;
    uint32_t cp = 0;
    for (size_t left = strlen(text), k = 0; left > 0; left -= k, p += k) {
        k = cs_utf8_next(p, left, &cp);
        if (k == 0)
            break;
        if (is_letter(cp))
            extend_run(&r, p, cp, parts);
        else
            end_run(&r, p, out, &n);
    }
    end_run(&r, p, out, &n);
    return n;
}

static uint32_t ascii_lower(uint32_t cp)
{
    return cp < 0x80 ? (uint32_t)tolower((int)cp) : cp;
}

/* Returns the next letter, skipping digits and lowering ASCII case. Returns 0 at the end. */
static uint32_t next_letter(const char **p, size_t *left)
{
    while (*left > 0) {
        uint32_t cp = 0;
        const size_t k = cs_utf8_next(*p, *left, &cp);
        if (k == 0)
            return 0;
        *p += k;
        *left -= k;
        if (is_letter(cp) && !(cp >= '0' && cp <= '9'))
            return ascii_lower(cp);
    }
    return 0;
}

bool search_terms_same_product(const char *a, const char *b)
{
    size_t left[2] = {strlen(a), strlen(b)};
    uint32_t letter = 1;
    while (letter != 0) {
        letter = next_letter(&a, &left[0]);
        if (letter != next_letter(&b, &left[1]))
            return false;
    }
    return true;
}
