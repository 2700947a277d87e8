/* Checks that each key signed only for an organization that owns it (trust/ownership.h). The check
 * runs after the last leaf, because topics reach the log in any order.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_report.h"
#include "audit/audit_resume_file.h"
#include "audit/audit_trust.h"
#include "trust/ownership.h"

/* The ownership records and signing operations collected so far. */
struct audit_ownership {
    struct audit_report *report;
    const struct audit_trust *trust;
    struct cs_key_records records;
    struct cs_arena *scratch;
    struct audit_table *uses; /* groups of uses that have the same verdict */
};

/* One use of a key. All text is borrowed. */
struct audit_key_use {
    struct cs_key_access access; /* at_ms: when the request was authorized */
    const char *request_id;
    int64_t signed_at_ms;
    bool before_ownership; /* a version without key ownership allowed it */
};

/* Initializes the check. 'report' and 'trust' are borrowed. Returns CS_NOMEM without memory. */
enum cs_rc audit_ownership_init(struct audit_ownership *o, struct audit_report *report,
                                const struct audit_trust *trust, struct cs_err *err) CS_MUST_CHECK;
/* Frees the state of the check. */
void audit_ownership_done(struct audit_ownership *o);

/* Collects ownership records and CSRs. Call it for every verified event. Returns CS_NOMEM
 * without memory. */
enum cs_rc audit_ownership_event(struct audit_ownership *o, const struct audit_place *where,
                                 const struct cs_event *e, struct cs_err *err) CS_MUST_CHECK;
/* Collects a signing operation whose evidence is valid. Returns CS_NOMEM without memory. */
enum cs_rc audit_ownership_use(struct audit_ownership *o, const struct audit_place *where,
                               const struct audit_key_use *use, struct cs_err *err) CS_MUST_CHECK;
/* Reports "audit.foreign_key": as a warning if an older version allowed the use, and as an
 * unauthorized finding otherwise. A use after settled_ms whose key has no record yet is left for
 * the next audit. */
void audit_ownership_end(struct audit_ownership *o, int64_t settled_ms);

/* Saves or restores everything collected, for an audit that continues from here. */
void audit_ownership_state(struct audit_ownership *o, struct audit_resume_file *s);
