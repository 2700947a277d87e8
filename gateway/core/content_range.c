/* Parses Content-Range headers; see content_range.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "content_range.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* Parses a number that must be followed by 'end'. Returns the text after that, or NULL. */
static const char *parse_number(const char *p, char end, uint64_t *out)
{
    char *after = NULL;
    if (*p < '0' || *p > '9')
        return NULL;
    errno = 0;
    *out = strtoull(p, &after, 10);
    return errno == 0 && *out != CONTENT_RANGE_UNKNOWN && *after == end ? after + (end != '\0')
                                                                        : NULL;
}

bool content_range_parse(const char *header, struct content_range *out)
{
    if (strncasecmp(header, "bytes ", 6) != 0)
        return false;
    const char *p = parse_number(header + 6 + strspn(header + 6, " "), '-', &out->first);
    p = p == NULL ? NULL : parse_number(p, '/', &out->last);
    if (p == NULL || out->last < out->first)
        return false;
    if (strcmp(p, "*") == 0) {
        out->total = CONTENT_RANGE_UNKNOWN;
        return true;
    }
    return parse_number(p, '\0', &out->total) != NULL && out->last < out->total;
}
