/* Copies one blob between two stores and verifies the copy.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/blobs.h"

/* The two stores of a move. */
struct copy_route {
    struct cs_blobs *source;
    struct cs_blobs *target;
    bool dry_run; /* compare the blobs that the target has, and write nothing */
};

enum copy_outcome {
    COPY_COPIED,  /* in a dry run: the target lacks the blob */
    COPY_PRESENT, /* the target already had the same contents */
    COPY_GONE,    /* the source no longer has the blob */
    COPY_FOREIGN  /* the name cannot be a blob's */
};

struct copy_result {
    enum copy_outcome outcome;
    bool was_in_target; /* is also set after a failure */
    struct cs_blob_info in_source;
    struct cs_blob_info in_target;
};

/* Copies the blob 'name' unless the target has it, then reads it from the target and compares the
 * SHA-256 digests. Never replaces or deletes a blob. Returns CS_CONFLICT if the contents differ, or
 * if the source's contents do not match the digest in the name. Thread-safe. */
enum cs_rc copy_blob(const struct copy_route *route, const char *name, struct copy_result *out,
                     struct cs_err *err) CS_MUST_CHECK;
