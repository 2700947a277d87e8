/* Inspects a signable file, checks it against the artifact configuration, and fills in its manifest
 * item. Private to lib/plan.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "items.h"
#include "match.h"
#include "plan.h"

/* The sizes of the two hash tables below. */
enum { CACHE_BUCKETS = 1024, STRING_SLOTS = 512 };

/* Caches inspection results by file hash, so that identical files are inspected once. */
struct inspect_cache {
    const struct cs_plan *plan;
    struct cs_arena *a;     /* for results */
    struct cs_arena *brief; /* scratch memory, reset for each file */
    struct inspection *seen[CACHE_BUCKETS];
    char
        *texts[STRING_SLOTS]; /* recent strings, shared because most files have the same metadata */
};

/* A file to inspect, with the configuration element that matched it. */
struct file {
    bool changes; /* files in it are signed first, which removes its existing signatures */
    const struct cs_file_slice *part;
    const char *name; /* file name without folders */
    struct match match;
    Item *item;
    const uint8_t *sha256; /* the hash already stored in 'item'; NULL if not yet computed */
};

/* Inspects 'f' as 'format' and fills in the size, hash, digests, version information, signers and
 * signing options of f->item. Enforces the element's restrictions ("restriction.mismatch") and
 * authenticode-verify ("signature.*"). Error messages do not name the file; the caller adds
 * that. */
enum cs_rc inspect_file(struct inspect_cache *l, const struct cs_format *format,
                        const struct file *f, struct cs_err *err) CS_MUST_CHECK;
