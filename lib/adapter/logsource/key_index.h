/* Finds the entry bundles of the audit log that hold the records with a given key. Uses the log's
 * own index, either by querying the auditor or by reading the index file of a copied log.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/logsource/logsource.h"
#include "tlog/tile.h"

/* Holds the result of the last lookup, and the state that later lookups reuse. */
struct cs_log_key_index {
    struct cs_log_source *source;
    uint64_t *bundles; /* the result: bundle numbers in ascending order */
    size_t n;
    bool has_file;       /* the source is a copy of the log, and 'index' holds its index file */
    struct cs_buf index; /* the index file, or the response to one query */
    struct cs_err failed;
};

/* Initializes 'p' for lookups in 'source', which must outlive it. */
void cs_log_key_index_init(struct cs_log_key_index *p, struct cs_log_source *source);

/* Frees the memory that 'p' holds. */
void cs_log_key_index_done(struct cs_log_key_index *p);

/* Sets p->bundles and p->n to every bundle that may hold records with 'key', in a log of 'size'
 * leaves. Bundles that the index does not cover yet are always included. Returns CS_NOT_FOUND if
 * the log has no usable index, or if the index ends more than 64 bundles before the log does.
 * The index is trusted: records that it omits go unnoticed. */
enum cs_rc cs_log_key_index_find(struct cs_log_key_index *p, const char *key, uint64_t size,
                                 struct cs_err *err) CS_MUST_CHECK;
