/* Keeps copies of selected leaves until the audit has read enough to report on them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_log.h"

/* A copied leaf and its index in the log. */
struct audit_cached_leaf {
    uint64_t index;
    const struct Cs__Audit__LogEntry *entry;
};

/* The copied leaves, in the order in which they were added. */
struct audit_leaf_cache {
    struct cs_arena *a; /* holds the copies and anything derived from them */
    struct audit_cached_leaf *leaves;
    size_t n;
    size_t room;
};

/* Initializes an empty cache. Returns CS_NOMEM without memory. */
enum cs_rc audit_leaf_cache_init(struct audit_leaf_cache *k, struct cs_err *err) CS_MUST_CHECK;
/* Frees the cache's contents. */
void audit_leaf_cache_done(struct audit_leaf_cache *k);
/* Removes all leaves and resets the arena. */
void audit_leaf_cache_clear(struct audit_leaf_cache *k);
/* Adds a copy of the leaf, which must have an entry. Returns CS_LIMIT beyond 1 GiB. */
enum cs_rc audit_leaf_cache_add(struct audit_leaf_cache *k, const struct audit_leaf *l,
                                struct cs_err *err) CS_MUST_CHECK;
