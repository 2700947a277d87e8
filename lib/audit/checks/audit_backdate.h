/* Detects backdated configuration changes.
 *
 * A change is backdated if its time precedes the revocation of its signer's key, although it
 * follows the revoking trust registry in cs.config. A signer can forge the time, but not the
 * order of the topic.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_report.h"
#include "audit/audit_resume_file.h"
#include "audit/audit_trust.h"

/* The state of the check. The caller sets 'report' and 'trust', which are borrowed. */
struct audit_backdate {
    struct audit_report *report;
    const struct audit_trust *trust;
    const struct audit_version *published; /* newest registry seen in cs.config so far */
    uint64_t leaf;                         /* the leaf that published it */
};

/* Checks one event and reports "audit.backdated". Call it for every verified event of cs.config,
 * in log order. */
void audit_backdate_event(struct audit_backdate *b, const struct audit_place *where,
                          const struct cs_event *e);

/* Saves the state for a later audit, or restores it. The registries must be loaded before
 * restoring. */
void audit_backdate_state(struct audit_backdate *b, struct audit_resume_file *s);
