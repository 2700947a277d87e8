/* A log made ready for reading: its source, the registries in it, a checkpoint whose signature was
 * checked. Shared by the audit commands. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_trust.h"
#include "audit/audit_verify.h"
#include "audit/checks/audit_witness.h"
#include "audit_log.h"

struct audit_opened {
    struct cs_log_source *source;
    struct audit_trust trust;
    struct cs_buf note; /* the checkpoint as the log gave it */
    struct cs_checkpoint checkpoint;
    struct cs_checkpoint earlier; /* with --since */
    bool has_earlier;
    struct audit_witnessed cosigned; /* with witnesses */
    bool evidence_lost;              /* some was declared lost in what was read */
};

/* Reads the log once: integrity findings go to the report, registries into opened->trust. CS_DENIED
 * and CS_INVALID became findings; what is returned is why it could not be done. */
enum cs_rc audit_open(const struct audit_question *q, struct audit_report *report,
                      struct audit_opened *out, struct cs_err *err) CS_MUST_CHECK;
/* Trust root, source and q->since, nothing of the log. */
enum cs_rc audit_open_begin(const struct audit_question *q, struct audit_opened *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* The same as audit_open for a log that was verified up to q->memory, whose registries are in
 * o->trust: only what is new is read. False, and nothing reported, unless the log is a good
 * continuation in every respect, without another registry or evidence that is lost: then everything
 * has to be read. */
bool audit_open_new(const struct audit_question *q, struct audit_report *report,
                    struct audit_opened *o);
/* Then: head, witnesses and signature, as audit_open reports them. */
enum cs_rc audit_open_tell(const struct audit_question *q, struct audit_report *report,
                           struct audit_opened *o, struct cs_err *err) CS_MUST_CHECK;
/* The checkpoint's head alone, its signature checked by the key that was given or by the registry
 * beside the trust root; the log is not read. A wrong signature is a finding. */
enum cs_rc audit_head(const struct audit_question *q, struct audit_report *report,
                      struct cs_tlog_head *out, struct cs_err *err) CS_MUST_CHECK;
/* Whether the checkpoint 'note' is signed, by the key that was given or by an auditor's key of
 * o->trust, and sets o->checkpoint; a wrong signature is a finding. CS_NOT_FOUND without a
 * registry. */
enum cs_rc audit_signature(struct audit_opened *o, const struct audit_question *q,
                           struct cs_bytes note, struct audit_report *report,
                           struct cs_err *err) CS_MUST_CHECK;
/* Takes the registry given, or the one that lies beside the trust root, into o->trust: the root
 * signed it, so nothing else has to be believed. */
enum cs_rc audit_registry(struct audit_opened *o, const struct audit_question *q,
                          struct cs_err *err) CS_MUST_CHECK;
void audit_opened_done(struct audit_opened *o);
