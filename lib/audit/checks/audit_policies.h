/* Checks that each request was authorized under a signing policy revision that was in force at
 * the time. The check runs at the end, when all revisions in the log are known.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_report.h"
#include "audit/audit_resume_file.h"
#include "audit/audit_table.h"
#include "audit/audit_trust.h"

/* The revisions and authorizations collected so far. */
struct audit_policies {
    struct audit_report *report;
    const struct audit_trust *trust;
    struct audit_table *revisions; /* (policy, revision) -> its time and whether it took effect */
    struct audit_table *rested;    /* (policy, revision) -> latest authorization under it */
};

/* Initializes the check. 'report' and 'trust' are borrowed. Returns CS_NOMEM without memory. */
enum cs_rc audit_policies_init(struct audit_policies *p, struct audit_report *report,
                               const struct audit_trust *trust, struct cs_err *err) CS_MUST_CHECK;
/* Frees the state of the check. */
void audit_policies_done(struct audit_policies *p);

/* Records signing policy revisions. Call it for every cs.config.ConfigChanged, in log order. */
enum cs_rc audit_policies_event(struct audit_policies *p, const struct cs_event *e,
                                struct cs_err *err) CS_MUST_CHECK;
/* An authorization under a policy revision, and its position in the log. */
struct audit_authorization {
    const struct audit_place *where;
    const char *policy;
    uint64_t revision;
    int64_t at_ms;
};
/* Records an authorization for the final check. Returns CS_NOMEM without memory. */
enum cs_rc audit_policies_add_authorization(struct audit_policies *p,
                                            const struct audit_authorization *r,
                                            struct cs_err *err) CS_MUST_CHECK;
/* Runs the check and reports "audit.policy_misplaced" and "audit.policy_superseded". */
void audit_policies_end(struct audit_policies *p);

/* Saves the state for a later audit, or restores it. */
void audit_policies_state(struct audit_policies *p, struct audit_resume_file *s);
