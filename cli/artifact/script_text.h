/* Normalizes a script's encoding and line endings, and removes old signatures, so that it can be
 * signed.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"
#include "format/script/kind.h"

/* Describes what the conversion found and what it wrote. */
struct script_change {
    char was[80];     /* such as "UTF-8 without byte order mark" */
    const char *is;   /* the encoding of the output */
    size_t line_ends; /* number of line endings that were not CRLF */
    size_t signatures;
};

/* Appends the converted script to 'out'. 'from' is the code page of a script without a byte
 * order mark, as an iconv name or a number; NULL detects the encoding. Returns CS_INVALID with
 * the code "usage", "script.encoding", "script.signature" or "script.empty". */
enum cs_rc script_convert(const struct cs_script_kind *k, struct cs_bytes in, const char *from,
                          struct cs_buf *out, struct script_change *change,
                          struct cs_err *err) CS_MUST_CHECK;
