/* Extracts display names from certificate subjects. For example, the CN of "CN=Example\, Ltd,C=AT"
 * is "Example, Ltd".
 * SPDX-License-Identifier: Apache-2.0 */
#include "summary/internal.h"

#include <string.h>
#include <strings.h>

/* Returns the end of an attribute value. A separator that is escaped with a backslash does not end
 * it. */
static const char *value_end(const char *value)
{
    while (*value != '\0' && *value != ',' && *value != '+')
        value += value[0] == '\\' && value[1] != '\0' ? 2 : 1;
    return value;
}

static const char *unescape(const char *from, const char *end, struct cs_arena *a)
{
    char *out = cs_arena_alloc(a, (size_t)(end - from) + 1);
    for (char *p = out; out != NULL && from < end; from++) {
        from += *from == '\\' && from + 1 < end ? 1 : 0;
        *p++ = *from;
    }
    return out;
}

const char *survey_name_part(const char *name, const char *part, struct cs_arena *a)
{
    const size_t n = strlen(part);
    while (*name != '\0') {
        const char *end = value_end(name);
        if (strncasecmp(name, part, n) == 0 && name[n] == '=')
            return unescape(name + n + 1, end, a);
        name = *end == '\0' ? end : end + 1;
    }
    return NULL;
}
