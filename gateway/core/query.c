/* Parses query string values; see query.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "query.h"

#include "base/clock.h"
#include "base/str.h"

#include <stdlib.h>
#include <string.h>

/* Parses up to 18 digits. Unlike strtoll, it rejects signs and blanks. */
static bool parse_digits(const char *text, size_t n, int64_t *out)
{
    int64_t v = 0;
    if (n == 0 || n > 18)
        return false;
    for (size_t i = 0; i < n; i++) {
        if (text[i] < '0' || text[i] > '9')
            return false;
        v = v * 10 + (text[i] - '0');
    }
    *out = v;
    return true;
}

bool query_number(const char *text, int64_t low, int64_t high, int64_t missing, int64_t *out)
{
    int64_t v = missing;
    if (text != NULL && (!parse_digits(text, strlen(text), &v) || v < low))
        return false;
    *out = v > high ? high : v;
    return true;
}

void query_cursor_format(const struct query_cursor *c, char out[QUERY_CURSOR_TEXT])
{
    cs_ignore(cs_strf(out, QUERY_CURSOR_TEXT, NULL, "%lld.%s", (long long)c->at_ms, c->id),
              "it fits");
}

bool query_cursor_parse(const char *text, struct query_cursor *out)
{
    struct query_cursor c;
    const size_t n = strcspn(text, ".");
    if (!parse_digits(text, n, &c.at_ms) || text[n] != '.' ||
        cs_uuid_parse(text + n + 1, c.id, NULL) != CS_OK)
        return false;
    *out = c;
    return true;
}

bool query_before_parse(const char *text, struct query_cursor *out)
{
    int64_t at_ms = 0;
    if (query_cursor_parse(text, out))
        return true;
    if (!parse_digits(text, strlen(text), &at_ms))
        return false;
    *out = (struct query_cursor){.at_ms = at_ms}; /* the empty id sorts before all others */
    return true;
}

int64_t query_wait(const char *text, int64_t high)
{
    const long long n = text == NULL ? 0 : strtoll(text, NULL, 10);
    return n < 0 ? 0 : n > high ? high : n;
}

bool query_time(const char *text, bool end, int64_t *out)
{
    char full[CS_TIME_TEXT];
    const bool day = text != NULL && strlen(text) == strlen("2026-12-31");
    if (day && cs_strf(full, sizeof(full), NULL, "%sT%s", text,
                       end ? "23:59:59.999Z" : "00:00:00Z") != CS_OK)
        return false;
    return text == NULL || cs_time_parse(day ? full : text, out, NULL) == CS_OK;
}
