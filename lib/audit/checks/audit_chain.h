/* Was every use of a key allowed? Its evidence, verified as keyd verified it, and each event of
 * that evidence found in the log. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_disk_sort.h"
#include "audit/audit_report.h"
#include "audit/audit_trust.h"
#include "audit/reading/audit_prefetch.h"
#include "audit_declared_loss.h"
#include "audit_frozen.h"
#include "audit_ownership.h"
#include "audit_policies.h"

struct audit_chain {
    struct audit_report *report;
    struct cs_log_source *source;
    const struct audit_trust *trust;
    struct audit_disk_sort *events; /* payload digests: seen in the log, needed by a use */
    struct audit_policies policies;
    struct audit_frozen frozen;
    struct audit_table *announced;         /* see audit_released.h */
    struct audit_declared_loss *recovered; /* what is declared lost; NULL: nothing is */
    const char *request;                   /* the only one whose uses are judged; NULL: all */
    uint64_t verified;
    uint64_t pending;
    struct audit_ownership *ownership; /* NULL: the input has no ownership records (a proof file) */
};

/* All borrowed. */
enum cs_rc audit_chain_init(struct audit_chain *c, struct audit_report *report,
                            struct cs_log_source *source, const struct audit_trust *trust,
                            struct cs_err *err) CS_MUST_CHECK;
void audit_chain_done(struct audit_chain *c);

/* What is to be said of one use of a key without the rest of the log: whether its evidence allows
 * it, and which events have to be in the log for that. */
struct audit_weighed;

/* NULL when the event is no use of a key. The result lies in 'keep'. Several threads may ask at
 * once, each with a hand and an arena of its own. */
const struct audit_weighed *audit_chain_weigh(const struct audit_chain *c,
                                              const struct audit_thread_context *hand,
                                              const struct cs_event *e, struct cs_arena *keep);
/* Every event that opened, in the log's order, with what weighing it said. CS_RETRY when the log
 * did not answer. */
enum cs_rc audit_chain_take(struct audit_chain *c, const struct audit_place *where,
                            const struct cs_event *e, const struct audit_weighed *w,
                            struct cs_err *err) CS_MUST_CHECK;
/* Both. */
enum cs_rc audit_chain_event(struct audit_chain *c, const struct audit_place *where,
                             const struct cs_event *e, struct cs_arena *a,
                             struct cs_err *err) CS_MUST_CHECK;
/* See audit_uses_end. */
enum cs_rc audit_chain_end(struct audit_chain *c, int64_t settled_ms,
                           struct cs_err *err) CS_MUST_CHECK;

/* As audit_uses_remember and audit_uses_state. */
void audit_chain_remember(struct audit_chain *c);
void audit_chain_state(struct audit_chain *c, struct audit_resume_file *s);

/* Reads bundles/HEX and checks its digest. CS_NOT_FOUND, CS_INVALID ("audit.blob_differs"),
 * CS_RETRY. */
enum cs_rc audit_blob(struct cs_log_source *source, struct cs_bytes sha256, struct cs_buf *out,
                      struct cs_err *err) CS_MUST_CHECK;
