/* Key uses within bounds (made <= used <= announced), results that rest on a use, one final state
 * for each request. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_disk_sort.h"
#include "audit/audit_report.h"
#include "audit_declared_loss.h"
#include "trust/opener.h"

struct audit_uses {
    struct audit_declared_loss *recovered; /* what is declared lost; NULL: nothing is */
    struct audit_report *report;
    const char *request; /* whose end is looked for; NULL: nobody's */
    bool finished;       /* it was found */
    bool some;           /* not every use is at hand: numbers may be missing (a proof file) */
    struct audit_disk_sort *uses;   /* key, keyd boot, number: announced, made */
    struct audit_disk_sort *jobs;   /* announced, completed */
    struct audit_disk_sort *finals; /* of requests */
    uint64_t announced;
    uint64_t made;
    uint64_t completed;
};

/* The report is borrowed. */
enum cs_rc audit_uses_init(struct audit_uses *u, struct audit_report *report,
                           struct cs_err *err) CS_MUST_CHECK;
void audit_uses_done(struct audit_uses *u);

/* Every event that opened; those that matter here are noted. */
enum cs_rc audit_uses_event(struct audit_uses *u, const struct audit_place *where,
                            const struct cs_event *e, struct cs_err *err) CS_MUST_CHECK;
/* 'settled_ms': what happened before it must be whole; what is younger may still be arriving.
 * CS_RETRY when the temporary files cannot be read. */
enum cs_rc audit_uses_end(struct audit_uses *u, int64_t settled_ms,
                          struct cs_err *err) CS_MUST_CHECK;

/* For an audit that goes on from here: asked for before audit_uses_end; then written, when that had
 * nothing to report; read into one that was just begun. */
void audit_uses_remember(struct audit_uses *u);
void audit_uses_state(struct audit_uses *u, struct audit_resume_file *s);
/* Whether an earlier audit saw the end of this request. */
bool audit_uses_ended(const struct audit_uses *u, const char *request);
