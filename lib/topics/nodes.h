/* Declares the YAML helpers that the parsers of topics.yaml and acl.yaml share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"
#include "yaml/reader.h"

/* Parses 'text' into a YAML tree allocated in 'a'. Returns CS_INVALID with the line and column
 * of the first error. */
enum cs_rc nodes_load(struct cs_bytes text, struct cs_arena *a, const struct cs_yaml **out,
                      struct cs_err *err) CS_MUST_CHECK;
/* Sets *err to CS_INVALID with the line and column of 'n' and the message 'what', and returns
 * that. */
enum cs_rc nodes_invalid(const struct cs_yaml *n, const char *what, struct cs_err *err);
/* Calls 'each' once per pool in the comma-separated list 'pools', with POOL in 'name' replaced.
 * If 'name' has no POOL, calls it once with 'name'. The name passed to 'each' is allocated in
 * 'a', and is NULL if out of memory. */
enum cs_rc nodes_expand(const char *name, const char *pools, struct cs_arena *a,
                        enum cs_rc (*each)(void *ctx, const char *name, struct cs_err *err),
                        void *ctx, struct cs_err *err) CS_MUST_CHECK;
/* Returns a copy of 'text' in 'a' with its first POOL replaced by the 'n' bytes of 'pool'.
 * Returns NULL if out of memory. */
const char *nodes_for_pool(struct cs_arena *a, const char *text, const char *pool, size_t n);
