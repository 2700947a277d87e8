/* Reads a log in order, recomputing every tile and the root; memory does not grow with it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_prefetch.h"
#include "tlog/checkpoint.h"
#include "tlog/edge.h"

struct audit_walk {
    struct cs_log_source *source;
    struct cs_tlog_head head; /* what the checkpoint promises */
    /* Older heads that must be prefixes: one that was kept, one that is cosigned, one that was
     * verified; NULL: none. */
    const struct cs_tlog_head *earlier;
    const struct cs_tlog_head *cosigned;
    const struct cs_tlog_head *remembered;
    /* The tree of the leaves that are not read again: those behind it are. NULL: all are read. */
    const struct cs_tlog_edge *below;
    /* A second reading: hash tiles were compared, now the bytes must be the same as then. */
    bool again;
    struct audit_report *report;   /* NULL: nobody hears of findings (a second reading) */
    size_t *damages;               /* how many there were; NULL: nobody counts */
    struct audit_report *progress; /* NULL: nobody sees how far it is */
    const char *what;              /* for the progress line */
    void *self;
    audit_prepare *prepare; /* NULL: nothing can be done before a leaf's turn comes */
    enum cs_rc (*leaf)(void *self, const struct audit_leaf *l, struct cs_err *err);
    struct cs_tlog_edge *end; /* the tree that was read; NULL: nobody wants it */
};

/* CS_OK when everything was read, whatever the findings; else reading (or the callback) failed.
 * CS_INVALID "audit.changed" when a second reading saw other bytes than the first. */
enum cs_rc audit_walk(const struct audit_walk *w, struct cs_err *err) CS_MUST_CHECK;

/* Reads the checkpoint; with key NULL only its form is checked. */
enum cs_rc audit_checkpoint(struct cs_log_source *source, const struct cs_note_key *key,
                            struct cs_checkpoint *out, struct cs_err *err) CS_MUST_CHECK;
