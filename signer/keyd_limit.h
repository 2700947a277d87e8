/* How often keys and policies may be used, whatever the scheduler says: a bucket for each, kept in
 * a file, so that a restart of keyd fills none and the keyds of one machine share them. Inside
 * keyd; one thread. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/evidence.h"

struct keyd_bucket {
    char id[72];       /* "key:" or "policy:" and its digest or id */
    double level;      /* uses that are left */
    int64_t filled_ms; /* when that was so; wall clock, because it outlives the process */
};

struct keyd_limits {
    const char *file; /* borrowed */
    int64_t since_ms; /* what was used before is not known: all of it, for who has no bucket */
    struct keyd_bucket *buckets; /* of the keys and policies that were used in the last hour */
    size_t n;
    size_t capacity;
};

/* Frees the buckets. The file stays. */
void keyd_limits_done(struct keyd_limits *l);

/* Begins the file where there is none, or none that is whole. From then on each limit fills, from
 * nothing: a new installation signs as soon as it has waited for its first signature, an hour later
 * at once, and whoever loses or deletes the file gains no signature by it. CS_RETRY "keys.limits"
 * as below; nothing that is not limited needs the file. */
enum cs_rc keyd_limits_begin(struct keyd_limits *l, int64_t now_ms,
                             struct cs_err *err) CS_MUST_CHECK;

/* Whether the key or the policy has one. */
bool keyd_limits_apply(const struct cs_authorized *use);

/* Takes n uses of the key and as many signatures under the policy, or says CS_RETRY
 * "keys.rate_limited" with what is exceeded and when there is room again, and takes nothing.
 * CS_RETRY "keys.limits" when the file can be neither read nor written: without it nothing that is
 * limited is signed. CS_INVALID "keys.limit_too_low": so many will never be allowed at once. */
enum cs_rc keyd_limits_take(struct keyd_limits *l, const struct cs_authorized *use, size_t n,
                            int64_t now_ms, struct cs_err *err) CS_MUST_CHECK;
