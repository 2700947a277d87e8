/* Implements `countersign audit prove` and `audit check`. A proof file holds the complete
 * evidence for one request and can be verified offline years later.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_verify.h"

/* Reads and verifies the log, then appends a proof file to 'out'. The proof holds every record
 * of the request, the configuration revisions that it relies on, its evidence and manifest, the
 * registries, and the inclusion proofs. Returns CS_NOT_FOUND if the log does not have the
 * request or its final state yet. If the log has integrity findings, nothing is appended. */
enum cs_rc audit_prove(const struct audit_question *q, const char *request_id, struct cs_buf *out,
                       struct audit_report *report, struct cs_err *err) CS_MUST_CHECK;

/* Like audit_prove, for a member of the request's organization. It reads through the log's index,
 * and discloses nothing of other organizations or requests. If a trust registry names another
 * organization, the proof contains no registries. Returns CS_DENIED "proof.shared_record" for a
 * hash request that was signed in a batch. */
enum cs_rc audit_prove_for(const struct audit_question *q, const char *request_id,
                           const char *organization_id, struct cs_buf *out,
                           struct cs_err *err) CS_MUST_CHECK;

/* Verifies a proof file or a receipt using only the trust root; q->log is not used. Findings and
 * facts go to 'report'. Returns CS_INVALID ("proof.malformed") if the file cannot be parsed. */
enum cs_rc audit_check(const struct audit_question *q, struct cs_bytes file,
                       struct audit_report *report, struct cs_err *err) CS_MUST_CHECK;
