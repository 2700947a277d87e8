/* What keyd says of the uses of a key for archives: one event for a group of them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "story.h"

struct cs_authorized;

/* What evidence that holds allows; the caller's. */
struct cs_authorized *announced_authorized(const struct story *s, struct cs_bytes bundle,
                                           struct cs_bytes manifest);

struct announced_job {
    const struct story_request *r;
    const char *job_id;
    struct cs_bytes bundle;
    size_t carried; /* of it, by the announcement of a hash */
    struct cs_bytes manifest;
};

/* Announces and makes the signatures of up to four jobs together, level by level. Their evidence
 * has to hold: what is signed is made of it, as keyd does it. Returns what a SigningCompleted has
 * to carry; empty for archives. */
struct cs_bytes announced_uses(struct story *s, const struct announced_job *jobs, size_t n);
