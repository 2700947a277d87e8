/* Emits keyd's write-ahead records and signature events for tests, with several signing
 * operations in one event.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "story.h"

struct cs_authorized;

/* Verifies the evidence, which must be valid, and returns what it authorizes. The caller frees
 * the result. */
struct cs_authorized *announced_authorized(const struct story *s, struct cs_bytes bundle,
                                           struct cs_bytes manifest);

/* One signing job and its evidence. */
struct announced_job {
    const struct story_request *r;
    const char *job_id;
    struct cs_bytes bundle;
    size_t carried; /* bytes of 'bundle' embedded in a hash's write-ahead record */
    struct cs_bytes manifest;
};

/* Emits the write-ahead records and signatures of up to four jobs together, level by level. The
 * evidence must be valid, because the signed data is derived from it as keyd does. Returns the
 * event that a SigningCompleted must embed, or empty bytes for archives. */
struct cs_bytes announced_uses(struct story *s, const struct announced_job *jobs, size_t n);
