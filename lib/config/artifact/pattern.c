/* Matches paths against wildcard patterns; see artifact.h. "*" and "**" each backtrack only to the
 * last wildcard of their kind, so the time is at most proportional to pattern length times path
 * length.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/artifact/artifact.h"

#include "base/casefold.h"
#include "base/str.h"

#include <string.h>

/* One folder or file name in a path. 'at' is NULL past the last segment. */
struct segment {
    const char *at;
    const char *end;
};

static struct segment segment_at(const char *s)
{
    return (struct segment){.at = s, .end = s + strcspn(s, "/\\")};
}

static struct segment next_segment(struct segment s)
{
    const struct segment none = {0};
    return *s.end == '\0' ? none : segment_at(s.end + 1);
}

/* Returns true if 'c' matches the character class whose contents start at *p. The class must
 * have a closing bracket. Advances *p past it. */
static bool in_class(const char **p, const char *end, uint32_t c)
{
    const char *s = *p;
    const bool negate = *s == '!';
    bool hit = false;
    if (negate)
        s++;
    for (bool first = true; *s != ']' || first; first = false) {
        const uint32_t from = cs_casefold_next(&s, end);
        uint32_t to = from;
        if (s[0] == '-' && s[1] != ']') {
            s++;
            to = cs_casefold_next(&s, end);
        }
        hit = hit || (c >= from && c <= to);
    }
    *p = s + 1;
    return hit != negate;
}

/* Matches the pattern's next item against the name's next character, and advances both. 'last'
 * is the pattern's last ']'. A '[' without a closing bracket is a literal. */
static bool match_one(const char **p, const char *p_end, const char *last, const char **s,
                      const char *s_end)
{
    const uint32_t c = cs_casefold_next(s, s_end);
    if (*p == p_end)
        return false;
    if (**p == '?') {
        (*p)++;
        return true;
    }
    if (**p == '[' && last != NULL && last > *p + 1 + ((*p)[1] == '!')) {
        (*p)++;
        return in_class(p, p_end, c);
    }
    return cs_casefold_next(p, p_end) == c;
}

static bool name_matches(struct segment pattern, struct segment name)
{
    const char *p = pattern.at;
    const char *s = name.at;
    const char *last = memrchr(p, ']', (size_t)(pattern.end - p));
    const char *star = NULL; /* the position after the last '*' */
    const char *retry = NULL;
    while (s < name.end) {
        if (p < pattern.end && *p == '*') {
            star = ++p;
            retry = s;
        } else if (!match_one(&p, pattern.end, last, &s, name.end)) {
            if (star == NULL)
                return false;
            cs_casefold_next(&retry, name.end);
            p = star;
            s = retry;
        }
    }
    while (p < pattern.end && *p == '*')
        p++;
    return p == pattern.end;
}

static bool is_double_star(struct segment p)
{
    return p.at != NULL && p.end - p.at == 2 && p.at[0] == '*' && p.at[1] == '*';
}

bool cs_artifact_matches(const char *pattern, const char *path)
{
    struct segment p = segment_at(pattern);
    struct segment s = segment_at(path);
    struct segment stars = {0}; /* the segment after the last "**" */
    struct segment retry = {0};
    while (s.at != NULL) {
        if (is_double_star(p)) {
            p = stars = next_segment(p);
            retry = s;
            if (p.at == NULL)
                return true;
        } else if (p.at != NULL && name_matches(p, s)) {
            p = next_segment(p);
            s = next_segment(s);
        } else if (stars.at == NULL) {
            return false;
        } else {
            retry = next_segment(retry);
            p = stars;
            s = retry;
        }
    }
    return p.at == NULL;
}

char *cs_artifact_fold(const char *path, size_t n, struct cs_arena *a)
{
    const char *end = path + n;
    char *out = cs_arena_alloc(a, n + 1);
    size_t at = 0;
    while (out != NULL && path < end) {
        const uint32_t c = cs_casefold_next(&path, end);
        if (c < CS_CASEFOLD_BYTE)
            at += cs_utf8_put(c, out + at);
        else
            out[at++] = (char)(c - CS_CASEFOLD_BYTE);
    }
    return out;
}
