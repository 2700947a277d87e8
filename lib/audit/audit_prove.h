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

/* Verifies a proof file or a receipt using only the trust root; q->log is not used. Findings and
 * facts go to 'report'. Returns CS_INVALID ("proof.malformed") if the file cannot be parsed. */
enum cs_rc audit_check(const struct audit_question *q, struct cs_bytes file,
                       struct audit_report *report, struct cs_err *err) CS_MUST_CHECK;
