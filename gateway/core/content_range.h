/* Parses the Content-Range header of an upload (RFC 9110, section 14.4). Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stdint.h>

/* An inclusive range of bytes, and the size of the whole file. */
struct content_range {
    uint64_t first;
    uint64_t last;
    uint64_t total; /* CONTENT_RANGE_UNKNOWN for "*" */
};
#define CONTENT_RANGE_UNKNOWN UINT64_MAX

/* Parses a header such as "bytes 0-99/200". Returns false if it is malformed or inconsistent. */
bool content_range_parse(const char *header, struct content_range *out);
