/* Creates and verifies witness cosignatures (C2SP tlog-cosignature, Ed25519). With a cosignature,
 * an independent witness confirms that it saw a checkpoint and that the log had only been appended
 * to.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "tlog/note.h"

/* Parses a witness's verifier key (type 4). Returns CS_INVALID if it is malformed. */
enum cs_rc cs_cosigner_parse(const char *text, struct cs_note_key *out,
                             struct cs_err *err) CS_MUST_CHECK;

/* Searches 'lines', the signature lines of a note or of a witness's response, for a cosignature by
 * the witness 'by', and verifies it. 'text' is the checkpoint's text and ends with a newline. Lines
 * of other keys are skipped. On success, appends the line to 'line' and stores the cosignature's
 * time in *at_s; both may be NULL.
 *
 * Returns CS_DENIED "cosignature.missing" or "cosignature.bad", or CS_INVALID "note.malformed".
 * Safe for untrusted input. */
enum cs_rc cs_cosignature_find(struct cs_bytes text, struct cs_bytes lines,
                               const struct cs_note_key *by, struct cs_buf *line, int64_t *at_s,
                               struct cs_err *err) CS_MUST_CHECK;
/* Like cs_cosignature_find(), but takes a complete signed note. */
enum cs_rc cs_cosignature_check(struct cs_bytes note, const struct cs_note_key *by, int64_t *at_s,
                                struct cs_err *err) CS_MUST_CHECK;

/* Cosigns 'text' as the witness 'name' at the time 'at_s', and appends the signature line to
 * 'out'. */
enum cs_rc cs_cosign(const char *name, const struct cs_signing_key *key, struct cs_bytes text,
                     int64_t at_s, struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
