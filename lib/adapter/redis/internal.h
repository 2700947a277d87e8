/* Declares what the cache and session parts of the Redis adapter share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/redis/redis.h"

#include <hiredis/hiredis.h>

enum { REDIS_ARGUMENTS = 12, REDIS_KEY = CS_CACHE_KEY + 128 };

/* Sends one command with 'n' binary-safe arguments, at most REDIS_ARGUMENTS. Concurrent calls
 * are serialized. The caller frees *out with freeReplyObject. Returns CS_RETRY if Redis is
 * unavailable or replies with an error. */
enum cs_rc redis_command(struct cs_redis *r, const struct cs_bytes *args, size_t n,
                         redisReply **out, struct cs_err *err) CS_MUST_CHECK;
/* Writes the installation's prefix, 'kind' and 'key' to 'out'. Returns CS_INVALID if 'key' is
 * longer than CS_CACHE_KEY. */
enum cs_rc redis_key(const struct cs_redis *r, const char *kind, const char *key,
                     char out[REDIS_KEY], struct cs_err *err) CS_MUST_CHECK;

/* Fills *port with the session functions, bound to 'r'. */
void redis_sessions_init(struct cs_redis *r, struct cs_sessions *port);
