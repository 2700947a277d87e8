/* Provides a minimal archive format for the plan tests. Its entries are in the order in which the
 * test lists them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"
#include "plan/plan.h"

#include "proto/evidence.pb-c.h"

/* How a file is stored. A MADE_PACKED file must be unpacked before it can be read. */
enum made_how { MADE_PLAIN, MADE_PACKED, MADE_LINK };

/* One entry of a test archive. */
struct made_file {
    const char *path; /* a folder's path ends with '/' */
    struct cs_bytes bytes;
    unsigned how; /* enum made_how */
};

/* Appends an archive of the n files to 'out'. */
void archive_make(const struct made_file *files, size_t n, struct cs_buf *out);
/* Returns a descriptor of a file with these bytes. The caller closes it. */
int archive_file(struct cs_bytes bytes);
/* Builds the manifest for an archive of 'files', named "product.zip", under the configuration
 * 'xml'. 'how' supplies the limits and trust settings. */
enum cs_rc archive_plan(const struct cs_plan *how, const struct made_file *files, size_t n,
                        const char *xml, struct cs_arena *a, const Cs__Evidence__Manifest **out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Works like cs_format_find(), but maps "zip-file" to the test format. */
const struct cs_format *archive_formats(const char *name);
/* The number of PE inspections so far. */
extern unsigned archive_inspections;
