/* A cache that several instances share: quick, small, and allowed to forget everything at any time.
 * Nothing may depend on it but speed and the precision of limits.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdint.h>

enum { CS_CACHE_KEY = 200, CS_CACHE_VALUE = 4096 }; /* bytes; longer ones are CS_INVALID */

/* One of several claims. */
struct cs_cache_claim {
    const char *key;
    struct cs_bytes value;
    bool taken; /* out: something was there, and stays */
};

/* Thread-safe. Any call may answer CS_RETRY (the cache is away), quickly: a call costs at most a
 * fraction of a second once, and next to nothing while the cache stays away. */
struct cs_cache {
    void *self;
    /* Appends the value. CS_NOT_FOUND. */
    enum cs_rc (*get)(void *self, const char *key, struct cs_buf *out, struct cs_err *err);
    /* Whatever was there before. */
    enum cs_rc (*set)(void *self, const char *key, struct cs_bytes value, int64_t ttl_ms,
                      struct cs_err *err);
    /* Sets it unless something is there: CS_EXISTS, and what is there is appended to 'taken'. */
    enum cs_rc (*claim)(void *self, const char *key, struct cs_bytes value, int64_t ttl_ms,
                        struct cs_buf *taken, struct cs_err *err);
    /* Several, one after the other, for the price of one. */
    enum cs_rc (*claim_all)(void *self, struct cs_cache_claim *claims, size_t n, int64_t ttl_ms,
                            struct cs_err *err);
    /* Counts one more; the count begins anew window_ms after its first. */
    enum cs_rc (*count)(void *self, const char *key, int64_t window_ms, int64_t *n,
                        struct cs_err *err);
};
