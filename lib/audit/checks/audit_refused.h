/* Records that no reader may believe: expected when somebody quarantined them, else a finding.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_resume_file.h"
#include "audit/audit_table.h"
#include "audit/reading/audit_log.h"
#include "audit_declared_loss.h"

struct audit_refused {
    struct audit_report *report;
    /* By topic, partition, offset; what has found its counterpart is forgotten. */
    struct audit_table *refused; /* -> what is wrong */
    struct audit_table *quarantined;
    size_t set_aside;
    struct audit_declared_loss recovered;
};

enum cs_rc audit_refused_init(struct audit_refused *r, struct audit_report *report,
                              struct cs_err *err) CS_MUST_CHECK;
void audit_refused_done(struct audit_refused *r);
/* A record that did not open, and why. */
enum cs_rc audit_refused_add(struct audit_refused *r, const struct audit_leaf *l,
                             const struct cs_err *why, struct cs_err *err) CS_MUST_CHECK;
/* Whether a record of cs.quarantine declares evidence lost. */
bool audit_declares_evidence(const struct audit_leaf *l);
/* A record of cs.quarantine. */
enum cs_rc audit_refused_quarantine(struct audit_refused *r, const struct audit_leaf *l,
                                    struct cs_err *err) CS_MUST_CHECK;
void audit_refused_end(struct audit_refused *r);

/* Everything above, for an audit that goes on from here: written, or read into a new one. */
void audit_refused_state(struct audit_refused *r, struct audit_resume_file *s);
