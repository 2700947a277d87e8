/* Tracks data that was lost in a disaster.
 *
 * A loss declared in a note signed with an auditor's key is listed in every audit, but is not a
 * finding. Anything that is missing without a declaration is a finding.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_resume_file.h"
#include "audit/audit_table.h"
#include "audit/reading/audit_log.h"
#include "trust/trust.h"

struct audit_backdate;
struct lost_range;

/* The declarations and the gaps seen so far. */
struct audit_declared_loss {
    struct audit_report *report;
    /* Supplies the auditors' keys; borrowed; set it before the first leaf. */
    const struct cs_trust *trust;
    const struct audit_backdate
        *backdate;             /* tracks the newest registry published in the log so far */
    struct lost_range *ranges; /* Kafka offsets declared lost */
    size_t n_ranges;
    struct audit_kept_place *padding; /* leaves that hold only padding */
    size_t n_padding;
    struct audit_table *declared; /* digests of evidence declared lost */
    struct audit_table *missing;  /* digest of missing evidence -> position of its operation */
    int64_t at_ms;                /* time of the newest declaration of offsets */
};

/* Initializes the tracker. 'report' is borrowed. Returns CS_NOMEM without memory. */
enum cs_rc audit_declared_loss_init(struct audit_declared_loss *r, struct audit_report *report,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Frees the tracker's contents. */
void audit_declared_loss_done(struct audit_declared_loss *r);

/* Sets *is to whether the leaf is padding, and records padding for the final check. */
enum cs_rc audit_declared_loss_padding(struct audit_declared_loss *r, const struct audit_leaf *l,
                                       bool *is, struct cs_err *err) CS_MUST_CHECK;
/* Records, for the final check, a signing operation whose evidence or manifest with the digest
 * 'sha256' is missing. */
enum cs_rc audit_declared_loss_missing(struct audit_declared_loss *r,
                                       const struct audit_place *where, const char *sha256,
                                       struct cs_err *err) CS_MUST_CHECK;
/* Adds the declaration in the signed 'note', made at 'at_ms'. 'code' is CS_DECLARED_LOSS for
 * offsets or CS_LOST_EVIDENCE for evidence. Returns CS_DENIED if no auditor's key signed the note
 * or the key was already revoked, and CS_INVALID if the note is malformed. */
enum cs_rc audit_declared_loss_declare(struct audit_declared_loss *r, const char *code,
                                       struct cs_bytes note, int64_t at_ms,
                                       struct cs_err *err) CS_MUST_CHECK;

/* Prepares for the two functions below. Call it after the last leaf. */
void audit_declared_loss_settle(struct audit_declared_loss *r);
/* Returns whether a declared loss explains an event number that is missing between offset
 * 'first' and the record at 'before'. Each lost record explains only one number. */
bool audit_declared_loss_explain_number(struct audit_declared_loss *r,
                                        const struct audit_place *before, int64_t first);
/* Returns whether a declared loss explains a missing event of this type whose position is
 * unknown. Each lost record explains only one event. */
bool audit_declared_loss_explain_event(struct audit_declared_loss *r, const char *type);
/* Lists the declared losses in the report, and reports undeclared ones as findings. */
void audit_declared_loss_end(struct audit_declared_loss *r);

/* Saves the state for a later audit, or restores it into a newly initialized tracker. */
void audit_declared_loss_state(struct audit_declared_loss *r, struct audit_resume_file *s);
