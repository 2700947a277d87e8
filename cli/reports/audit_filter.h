/* Defines the filters of `countersign audit list` and parses their values in the common
 * notations.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/certificate.h"

#include <stdbool.h>

/* Selects what to list. An entry must match every filter that is set. */
struct audit_filter {
    const char *certificate; /* slug or id; NULL matches all */
    const char *project;     /* slug or id; NULL matches all */
    const char *policy;      /* slug, id or "project/policy"; NULL matches all */
    /* Of a key or certificate: 64 or 40 lowercase hex digits; "" matches all. */
    char fingerprint[65];
    char serial[2][CS_SERIAL_TEXT]; /* read as hexadecimal and as decimal; "" matches all */
    char sha256[65];                /* of the unsigned or signed artifact; "" matches all */
    int64_t since_ms;               /* 0 for no lower bound */
    int64_t until_ms;               /* INT64_MAX for no upper bound */
};

/* A filter that matches everything. */
#define AUDIT_FILTER_ALL ((struct audit_filter){.until_ms = INT64_MAX})

/* Normalizes a hexadecimal digest to lowercase digits. Accepts either case, colons, spaces,
 * "0x", and the invisible mark that Windows dialogs copy in front. Returns CS_INVALID unless
 * there are exactly 'a' or 'b' digits. */
enum cs_rc audit_filter_digest(const char *text, size_t a, size_t b, char out[65],
                               struct cs_err *err) CS_MUST_CHECK;
/* Normalizes a serial number of any length, with the same separators. Input of only decimal
 * digits is ambiguous, so out[0] gets the hexadecimal reading and out[1] the decimal one,
 * converted to hexadecimal. Returns CS_INVALID for other text. */
enum cs_rc audit_filter_serial(const char *text, char out[2][CS_SERIAL_TEXT],
                               struct cs_err *err) CS_MUST_CHECK;
/* Parses a date or time. "2026-01-31" is that day in UTC and "2026-01-31+01:00" that day in the
 * given zone; a time of day requires a zone. With 'last', *ms is the end of that day or second.
 * Returns CS_INVALID for other text. */
enum cs_rc audit_filter_time(const char *text, bool last, int64_t *ms,
                             struct cs_err *err) CS_MUST_CHECK;

/* Removes leading zeros in place. Serial numbers are compared in this form. */
void audit_serial_trim(char *hex);
