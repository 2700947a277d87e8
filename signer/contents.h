/* What of an artifact signing must never change. Inside the worker only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include "proto/evidence.pb-c.h"

/* countersign-digest, as children.h wants it. */
struct contents_reader {
    const char *path;
    struct cs_nursery *nursery;
};

/* Fills content_sha256 of the manifest's items that are signed, or on the way there, and has their
 * digests confirmed. CS_INVALID "inspection.disagree", or the code of what the second
 * implementation does not take. */
enum cs_rc contents_add(const struct contents_reader *by, int artifact, int room,
                        const Cs__Evidence__Manifest *m, struct cs_arena *a,
                        struct cs_err *err) CS_MUST_CHECK;
