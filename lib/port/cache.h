/* Defines the interface to a small, fast cache that several instances share. It may lose all its
 * data at any time, so only speed and the precision of limits may depend on it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdint.h>

/* Maximum sizes in bytes; longer keys and values give CS_INVALID. */
enum { CS_CACHE_KEY = 200, CS_CACHE_VALUE = 4096 };

/* One element of a claim_all() call. */
struct cs_cache_claim {
    const char *key;
    struct cs_bytes value;
    bool taken; /* output: the key already had a value, which was kept */
};

/* All operations are thread-safe. Any of them may return CS_RETRY if the cache is unavailable.
 * Detecting that takes at most a fraction of a second, and further calls during the outage fail
 * almost immediately. */
struct cs_cache {
    void *self;
    /* Appends the key's value to 'out'. Returns CS_NOT_FOUND if there is none. */
    enum cs_rc (*get)(void *self, const char *key, struct cs_buf *out, struct cs_err *err);
    /* Sets the key's value for ttl_ms, replacing any existing value. */
    enum cs_rc (*set)(void *self, const char *key, struct cs_bytes value, int64_t ttl_ms,
                      struct cs_err *err);
    /* Sets the key's value only if it has none. Otherwise appends the existing value to 'taken' and
     * returns CS_EXISTS. */
    enum cs_rc (*claim)(void *self, const char *key, struct cs_bytes value, int64_t ttl_ms,
                        struct cs_buf *taken, struct cs_err *err);
    /* Makes n claims in order, at about the cost of one call. */
    enum cs_rc (*claim_all)(void *self, struct cs_cache_claim *claims, size_t n, int64_t ttl_ms,
                            struct cs_err *err);
    /* Increments a counter and stores its new value in *n. The counter resets window_ms after its
     * first increment. */
    enum cs_rc (*count)(void *self, const char *key, int64_t window_ms, int64_t *n,
                        struct cs_err *err);
};
