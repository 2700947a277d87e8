/* Builds ZIP archives with control over their header fields, so that tests can try each way of
 * writing one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* One entry. Members that are zero select what most tools write. */
struct made_entry {
    const char *name;
    struct cs_bytes content;
    bool stored;
    bool described;      /* a data descriptor follows the data */
    bool unmarked;       /* the descriptor has no signature */
    bool wide;           /* zip64 in the local header */
    const char *comment; /* in the directory */
    struct cs_bytes extra;
    const char *behind; /* extra bytes after the compressed data */
    bool damaged;       /* both headers have a wrong CRC */
    size_t claimed;     /* the size in the headers; 0 for the true size */
};
struct made_zip {
    const struct made_entry *entries;
    size_t n;
    const char *comment;
    bool wide;     /* zip64 end records */
    bool reversed; /* the directory lists the last entry first */
};
/* Writes the archive to 'out', which must be empty. */
void made_zip_build(const struct made_zip *z, struct cs_buf *out);
