/* Fuzzes pattern matching, with one pattern or path per line. Short inputs are also matched by an
 * exhaustive search that follows the definition of the pattern language. Run it with
 * tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "base/casefold.h"
#include "config/artifact/artifact.h"
#include "fuzz/fuzz.h"

#include <assert.h>

enum { SHORT = 14 };

/* [...] at p, behind the bracket; NULL: it has no end. */
static const char *class_end(const char *p, const char *end)
{
    p += *p == '!';
    for (p++; p < end && *p != ']'; p++)
        continue;
    return p < end ? p : NULL;
}

static bool class_has(const char *p, const char *end, uint32_t c)
{
    const bool negate = *p == '!';
    bool hit = false;
    p += negate;
    while (p < end) {
        const uint32_t from = cs_casefold_next(&p, end);
        uint32_t to = from;
        if (end - p >= 2 && *p == '-') {
            p++;
            to = cs_casefold_next(&p, end);
        }
        hit = hit || (c >= from && c <= to);
    }
    return hit != negate;
}

static bool name_by_definition(const char *p, const char *p_end, const char *s, const char *s_end)
{
    if (p == p_end)
        return s == s_end;
    if (*p == '*') {
        if (name_by_definition(p + 1, p_end, s, s_end))
            return true;
        if (s < s_end)
            cs_casefold_next(&s, s_end);
        else
            return false;
        return name_by_definition(p, p_end, s, s_end);
    }
    if (s == s_end)
        return false;
    const uint32_t c = cs_casefold_next(&s, s_end);
    const char *end = *p == '[' && p + 1 < p_end ? class_end(p + 1, p_end) : NULL;
    if (end != NULL)
        return class_has(p + 1, end, c) && name_by_definition(end + 1, p_end, s, s_end);
    if (*p == '?')
        return name_by_definition(p + 1, p_end, s, s_end);
    return cs_casefold_next(&p, p_end) == c && name_by_definition(p, p_end, s, s_end);
}

/* NULL: there is no name any more. */
static const char *behind(const char *end)
{
    return *end == '\0' ? NULL : end + 1;
}

static bool path_by_definition(const char *p, const char *s)
{
    if (p == NULL || s == NULL)
        return p == s;
    const char *p_end = p + strcspn(p, "/\\");
    const char *s_end = s + strcspn(s, "/\\");
    if (p_end - p == 2 && memcmp(p, "**", 2) == 0)
        return behind(p_end) == NULL || path_by_definition(behind(p_end), s) ||
               path_by_definition(p, behind(s_end));
    return name_by_definition(p, p_end, s, s_end) &&
           path_by_definition(behind(p_end), behind(s_end));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_bytes in = cs_bytes(data, size);
    char *pattern = fuzz_line(&in);
    char *path = fuzz_line(&in);
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    const bool matches = cs_artifact_matches(pattern, path);
    char *p = cs_artifact_fold(pattern, strlen(pattern), a);
    char *s = cs_artifact_fold(path, strlen(path), a);
    if (p != NULL && s != NULL)
        assert(cs_artifact_matches(p, s) == matches);
    if (strlen(pattern) <= SHORT && strlen(path) <= SHORT)
        assert(path_by_definition(pattern, path) == matches);
    free(pattern);
    free(path);
    return 0;
}
