/* Reads the entry bundles of an audit log ahead of the verifier.
 *
 * Worker threads fetch the bundles, hash and parse their leaves, and do any other work that does
 * not depend on order. The caller receives the bundles in log order, on one thread.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/logsource/logsource.h"
#include "audit/audit_report.h"
#include "base/arena.h"
#include "codec/merkle.h"
#include "tlog/tile.h"

struct Cs__Audit__LogEntry;

/* One parsed leaf. It is valid only during the call that receives it. */
struct audit_leaf {
    uint64_t index;
    struct cs_bytes bytes;
    /* NULL if the leaf holds no log entry; a finding reports that */
    const struct Cs__Audit__LogEntry *entry;
    struct audit_place place;
    struct cs_arena *arena; /* reset after each leaf */
    const void *prepared;   /* result of the audit_prepare callback */
};

/* The resources that belong to one thread. */
struct audit_thread_context {
    struct cs_log_source *source;
    struct cs_arena *scratch; /* reset after each leaf */
};

/* Does the work on a leaf that does not depend on order. Returns a result allocated in l->arena,
 * which lives until the leaf has been passed to the caller. Several threads call this at once. */
typedef const void *audit_prepare(void *self, const struct audit_thread_context *hand,
                                  const struct audit_leaf *l);

/* Describes what to read. */
struct audit_prefetch_plan {
    struct cs_log_source *source;
    uint64_t size;  /* number of leaves in the log */
    uint64_t first; /* index of the first leaf to process */
    bool tiles;     /* also fetch the hash tile of each bundle */
    void *self;
    audit_prepare *prepare; /* optional; receives 'self' */
};

/* One fetched bundle, with its leaf hashes and, if requested, its hash tile. */
struct audit_bundle {
    uint64_t index;
    enum cs_rc rc; /* result of fetching the bundle */
    struct cs_err err;
    struct cs_buf bytes;
    unsigned width; /* number of entries expected */
    unsigned n;     /* number of entries found */
    struct audit_leaf leaves[CS_TLOG_TILE];
    struct cs_hash hashes[CS_TLOG_TILE];
    bool ready[CS_TLOG_TILE]; /* already parsed and prepared; if not, audit_prefetch_leaf does it */
    struct cs_arena *kept;
    enum cs_rc tile_rc;
    struct cs_err tile_err;
    struct cs_buf tile;
};

struct audit_prefetch;

/* Starts the worker threads. The plan is copied; what it points to is borrowed. If no thread or
 * no second connection to the source is available, the caller's thread does the work. Returns
 * CS_NOMEM without memory. */
enum cs_rc audit_prefetch_start(const struct audit_prefetch_plan *plan, struct audit_prefetch **out,
                                struct cs_err *err) CS_MUST_CHECK;
/* Stops the threads and frees the prefetcher. Accepts NULL. */
void audit_prefetch_stop(struct audit_prefetch *a);

/* Waits for the next bundle and returns it. It is valid until the next call. Check its 'rc', and
 * do not call this again after the last bundle. */
struct audit_bundle *audit_prefetch_next(struct audit_prefetch *a);
/* Returns leaf 'i' of the bundle. The leaf's arena is empty and free for the caller to use. */
struct audit_leaf *audit_prefetch_leaf(struct audit_prefetch *a, struct audit_bundle *b,
                                       unsigned i);
