/* Implements port/cache.h in memory for tests. Setting 'away' simulates an outage.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/cache.h"

#include <stdbool.h>

enum { CACHE_FAKE_ENTRIES = 256 };

struct cache_fake {
    struct cs_cache port;
    bool away;
    size_t n;
    struct {
        char key[CS_CACHE_KEY + 1];
        uint8_t value[CS_CACHE_VALUE];
        size_t len;
        int64_t n;
        int64_t ends_ms; /* monotonic */
    } entries[CACHE_FAKE_ENTRIES];
};

/* Initializes 'f' as an empty cache. The fake is not thread-safe. */
void cache_fake_init(struct cache_fake *f);
