/* Reads, writes and verifies proof files. A proof file is self-contained JSON with audit log
 * entries, their inclusion proofs, the checkpoint and the other data needed to verify them. See
 * proto/INTERFACES.md, "Proof files".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "tlog/checkpoint.h"
#include "trust/trust.h"

/* The limits for one proof file. */
enum {
    CS_PROOF_LEAVES = 4096,
    CS_PROOF_BLOBS = 256,
    CS_PROOF_REGISTRIES = 256,
    CS_PROOF_MAX = 128 << 20 /* size of the file in bytes */
};

/* A receipt holds the record of a request's final state. A request proof holds all the evidence
 * that this state rests on. */
enum cs_proof_kind { CS_PROOF_RECEIPT, CS_PROOF_REQUEST };

/* One log entry with its index and inclusion proof. */
struct cs_proof_leaf {
    uint64_t index;
    struct cs_bytes entry; /* serialized cs.audit.LogEntry, exactly as it was hashed */
    struct cs_tlog_proof proof;
};

/* The contents of a proof file. */
struct cs_proof {
    enum cs_proof_kind kind;
    const char *request;
    struct cs_bytes checkpoint; /* the signed note, including cosignatures */
    struct cs_proof_leaf *leaves;
    size_t n_leaves;
    struct cs_bytes *blobs; /* evidence and manifests, looked up by their SHA-256 */
    size_t n_blobs;
    struct cs_bytes *registries; /* trust registry envelopes, signed by the root key */
    size_t n_registries;
};

/* Appends the proof's JSON text to 'out'. Returns CS_NOMEM or CS_LIMIT on failure. */
enum cs_rc cs_proof_format(const struct cs_proof *p, struct cs_buf *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Parses a proof file into memory from the arena. It checks only the syntax and verifies nothing.
 * Returns CS_INVALID "proof.malformed" or CS_LIMIT. Safe for untrusted input. */
enum cs_rc cs_proof_parse(struct cs_bytes text, struct cs_arena *a, struct cs_proof *out,
                          struct cs_err *err) CS_MUST_CHECK;

/* Returns whether the key may sign checkpoints, which requires an auditor's key that is not
 * revoked. Checkpoints carry no time, so a revoked key is valid for none of them: an attacker who
 * stole it could sign a different log. A rotated key stays valid, for copies of the log from its
 * time. */
bool cs_proof_signs_logs(const struct cs_trust_key *k);

/* Verifies that any kind of note is signed by a key that cs_proof_signs_logs() accepts, and points
 * *text at the text within 'note'. Returns CS_INVALID "note.malformed" or CS_DENIED
 * "note.unsigned". Safe for untrusted input. */
enum cs_rc cs_proof_note(struct cs_bytes note, const struct cs_trust *trust, struct cs_bytes *text,
                         struct cs_err *err) CS_MUST_CHECK;

/* Like cs_proof_note, but it also accepts a revoked auditor's key, and returns the key in *signer.
 * The caller must check that the note is older than the revocation. */
enum cs_rc cs_proof_note_signer(struct cs_bytes note, const struct cs_trust *trust,
                                struct cs_bytes *text, struct cs_trust_key *signer,
                                struct cs_err *err) CS_MUST_CHECK;

/* Verifies the leaf's inclusion proof against 'head'. Returns CS_DENIED "tlog.proof" if it
 * fails. */
enum cs_rc cs_proof_leaf_check(const struct cs_proof_leaf *l, const struct cs_tlog_head *head,
                               struct cs_err *err) CS_MUST_CHECK;
/* Parses a checkpoint and verifies it with the auditors' keys in the trust registry. If 'by' is not
 * NULL, it receives the key that signed. Returns CS_DENIED "note.unsigned" if none did, or
 * CS_INVALID if the checkpoint is malformed. */
enum cs_rc cs_proof_checkpoint(struct cs_bytes note, const struct cs_trust *trust,
                               struct cs_checkpoint *out, struct cs_note_key *by,
                               struct cs_err *err) CS_MUST_CHECK;
