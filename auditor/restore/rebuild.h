/* Rebuilds the log from cs.audit, byte for byte. The target directory may be empty, outdated, or
 * a copy whose files are inconsistent.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "log/store.h"
#include "topic_leaves.h"
#include "trust/trust.h"

/* The inputs of a rebuild. */
struct rebuild {
    const struct leaves_bus *bus;
    struct store *store;               /* opened with store_open_anew() */
    const struct store_claims *claims; /* what the directory's files state about the log */
    const struct cs_trust *trust;      /* decides which checkpoint signatures are valid */
    void *self;                        /* passed to 'blob' */
    /* Called for each blob that a leaf refers to. */
    enum cs_rc (*blob)(void *self, const char *name, struct cs_err *err);
};

/* The result of a rebuild. */
struct rebuild_result {
    uint64_t size;        /* leaves in the rebuilt log */
    uint64_t from_audit;  /* leaves from cs.audit; the rest came from the directory */
    uint64_t signed_size; /* size of the newest verified checkpoint, or 0 */
    uint64_t dropped;     /* unpublished leaves of the directory that were discarded */
};

/* Rebuilds the log in two passes. The first checks that cs.audit, its checkpoints and the
 * directory's checkpoints agree; the second writes. Returns CS_FATAL without writing anything if
 * they diverge ("auditor.forked") or a leaf is missing everywhere ("auditor.lost"); the message
 * names the leaf. Returns CS_RETRY if Kafka is unavailable. */
enum cs_rc rebuild(const struct rebuild *r, struct rebuild_result *out,
                   struct cs_err *err) CS_MUST_CHECK;
