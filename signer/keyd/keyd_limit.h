/* Enforces the hourly signature limits of keys and signing policies, independently of the
 * scheduler. Each limit is a token bucket. The buckets are kept in a file, so a restart does not
 * refill them and all keyd processes on a machine share them. Only keyd's single thread uses
 * this module.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/evidence.h"

struct keyd_bucket {
    char id[72];       /* "key:" and a digest, or "policy:" and the policy's ID */
    double level;      /* signatures still allowed */
    int64_t filled_ms; /* when 'level' was computed; wall clock, because it outlives the process */
};

struct keyd_limits {
    const char *file; /* path of the bucket file; borrowed */
    int64_t since_ms; /* when counting began; a limit without a bucket was empty at that time */
    struct keyd_bucket *buckets; /* of the keys and policies that were used in the last hour */
    size_t n;
    size_t capacity;
};

/* Frees the buckets. The file stays. */
void keyd_limits_done(struct keyd_limits *l);

/* Creates the bucket file if it is missing or damaged. Every limit then starts empty and fills
 * over an hour. A new installation therefore waits for its first limited signature and has the
 * full allowance an hour later, and deleting the file gains no signatures. Returns CS_RETRY
 * "keys.limits" as keyd_limits_consume does. Signing without a limit does not need the file. */
enum cs_rc keyd_limits_begin(struct keyd_limits *l, int64_t now_ms,
                             struct cs_err *err) CS_MUST_CHECK;

/* Returns whether the key or the signing policy of 'use' has an hourly limit. */
bool keyd_limits_apply(const struct cs_authorized *use);

/* Deducts n signatures from both the key's and the policy's bucket. On any error it deducts
 * nothing.
 *
 * Returns CS_RETRY "keys.rate_limited" if a bucket holds too few; the message names the limit
 * and the time to wait. Returns CS_RETRY "keys.limits" if the file cannot be locked, read or
 * written, or has no room for another bucket. Returns CS_INVALID "keys.limit_too_low" if n
 * exceeds a limit, so that waiting cannot help. */
enum cs_rc keyd_limits_consume(struct keyd_limits *l, const struct cs_authorized *use, size_t n,
                               int64_t now_ms, struct cs_err *err) CS_MUST_CHECK;
