/* Limits the calls per minute of a token, or of anything else with an id. Calls are counted both
 * in this process and in the cache that all gateways share. The stricter count applies, so an
 * unavailable or emptied cache does not loosen this gateway's limit. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/cache.h"

#include <stdbool.h>

struct rate_limit;

/* Returns a limiter, or NULL without memory. 'what' is the prefix of its cache keys. Both 'what'
 * and 'cache', which may be NULL, are borrowed. A limit of 0 means unlimited. */
struct rate_limit *rate_limit_new(const struct cs_cache *cache, const char *what, int64_t limit);
/* Frees the limiter. Accepts NULL. */
void rate_limit_free(struct rate_limit *l);

/* Counts one call for 'id' (a UUID). Returns false if that exceeds the limit; *wait_s is then
 * the number of seconds until calls are allowed again. */
bool rate_limit_allow(struct rate_limit *l, const char *id, int64_t *wait_s);
