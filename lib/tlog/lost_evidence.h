/* Defines the text that declares evidence as permanently lost: a list of SHA-256 digests. It is
 * signed as a note with an auditor's key and published as the value of a record on cs.quarantine,
 * with the reader "auditor" and the code CS_LOST_EVIDENCE.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"
#include "crypto/hash.h"

#define CS_LOST_EVIDENCE "audit.evidence_lost"

/* The digest of one lost piece of evidence, in lowercase hexadecimal. */
struct cs_lost_evidence {
    char sha256[2 * CS_SHA256_SIZE + 1];
};

/* Appends a line for one digest to 'text', after the header line if the buffer is empty. */
enum cs_rc cs_lost_evidence_add(struct cs_buf *text, const struct cs_lost_evidence *m,
                                struct cs_err *err) CS_MUST_CHECK;
/* Advances *text past the header line. Returns CS_INVALID "missing.malformed" for any other kind of
 * text. */
enum cs_rc cs_lost_evidence_begin(struct cs_bytes *text, struct cs_err *err) CS_MUST_CHECK;
/* Parses the next digest and advances *text, which must not be empty. Returns CS_INVALID for a
 * malformed line. Safe for untrusted input. */
enum cs_rc cs_lost_evidence_next(struct cs_bytes *text, struct cs_lost_evidence *out,
                                 struct cs_err *err) CS_MUST_CHECK;
