/* Parses query string values: numbers, times and pagination cursors. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"

#include <stdbool.h>
#include <stdint.h>

/* The last row of a page. The next page starts with the rows that are older, or equally old with
 * a smaller id. */
struct query_cursor {
    int64_t at_ms;
    char id[CS_UUID_TEXT];
};
enum { QUERY_CURSOR_TEXT = 64 };

/* Parses a decimal number of at least 'low', and caps it at 'high'. A NULL 'text' yields
 * 'missing'. Returns false and leaves *out unchanged for anything else, such as "", "5x" or
 * "-1". */
bool query_number(const char *text, int64_t low, int64_t high, int64_t missing, int64_t *out);

/* Writes the cursor as text for the API. */
void query_cursor_format(const struct query_cursor *c, char out[QUERY_CURSOR_TEXT]);
/* Parses the output of query_cursor_format. Returns false for any other text. */
bool query_cursor_parse(const char *text, struct query_cursor *out);
/* Parses the older parameter 'before': either a cursor, or milliseconds since 1970. A time
 * excludes all rows of that millisecond. Returns false for anything else. */
bool query_before_parse(const char *text, struct query_cursor *out);
/* Returns the seconds to wait, from 0 to 'high'. Text that does not start with a number yields
 * 0, and text after the number ("20.0", "5s") is ignored. */
int64_t query_wait(const char *text, int64_t high);
/* Parses "2026-12-31T23:59:59Z", or a UTC day such as "2026-12-31", into milliseconds. A day
 * yields its first millisecond, or its last if 'end' is true. A NULL 'text' leaves *out
 * unchanged. Returns false for malformed text. */
bool query_time(const char *text, bool end, int64_t *out);
