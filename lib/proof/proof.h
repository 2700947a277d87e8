/* Proofs that travel: entries of the log with their inclusion proofs, the checkpoint, and what else
 * is needed to judge them, in one JSON file. proto/INTERFACES.md, "Proof files".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "tlog/checkpoint.h"
#include "trust/trust.h"

enum {
    CS_PROOF_LEAVES = 4096,
    CS_PROOF_BLOBS = 256,
    CS_PROOF_REGISTRIES = 256,
    CS_PROOF_MAX = 128 << 20 /* bytes of the file */
};

/* A "receipt" holds the record of a request's end; a "request" everything that it rests on. */
enum cs_proof_kind { CS_PROOF_RECEIPT, CS_PROOF_REQUEST };

struct cs_proof_leaf {
    uint64_t index;
    struct cs_bytes entry; /* serialized cs.audit.LogEntry: the very bytes that were hashed */
    struct cs_tlog_proof proof;
};

struct cs_proof {
    enum cs_proof_kind kind;
    const char *request;
    struct cs_bytes checkpoint; /* the signed note, cosignatures included */
    struct cs_proof_leaf *leaves;
    size_t n_leaves;
    struct cs_bytes *blobs; /* evidence and manifests; found by their SHA-256 */
    size_t n_blobs;
    struct cs_bytes *registries; /* envelopes that the root key signed */
    size_t n_registries;
};

/* Appends the file's text. CS_NOMEM, CS_LIMIT. */
enum cs_rc cs_proof_format(const struct cs_proof *p, struct cs_buf *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Everything lives in the arena. Nothing is believed yet. CS_INVALID ("proof.malformed"), CS_LIMIT.
 * Total on hostile input. */
enum cs_rc cs_proof_parse(struct cs_bytes text, struct cs_arena *a, struct cs_proof *out,
                          struct cs_err *err) CS_MUST_CHECK;

/* Whether this key may sign checkpoints. A checkpoint tells no time, so a revoked key counts for
 * none: whoever stole it could sign another log. A rotated one still does, for copies of the log
 * from its days. */
bool cs_proof_signs_logs(const struct cs_trust_key *k);

/* The text (a view) of a note that such a key signed, whatever it is about. CS_INVALID
 * ("note.malformed"), CS_DENIED ("note.unsigned"). Total on hostile input. */
enum cs_rc cs_proof_note(struct cs_bytes note, const struct cs_trust *trust, struct cs_bytes *text,
                         struct cs_err *err) CS_MUST_CHECK;

/* Like cs_proof_note, but it also accepts a revoked auditor's key, and returns the key in *signer.
 * The caller must check that the note is older than the revocation. */
enum cs_rc cs_proof_note_signer(struct cs_bytes note, const struct cs_trust *trust,
                                struct cs_bytes *text, struct cs_trust_key *signer,
                                struct cs_err *err) CS_MUST_CHECK;

/* Is the leaf where the proof says, under this head? CS_DENIED ("tlog.proof"). */
enum cs_rc cs_proof_leaf_check(const struct cs_proof_leaf *l, const struct cs_tlog_head *head,
                               struct cs_err *err) CS_MUST_CHECK;
/* Opens a checkpoint by the auditors' keys of a registry; *by (may be NULL) is the one that signed.
 * CS_DENIED ("note.unsigned") when none did; CS_INVALID. */
enum cs_rc cs_proof_checkpoint(struct cs_bytes note, const struct cs_trust *trust,
                               struct cs_checkpoint *out, struct cs_note_key *by,
                               struct cs_err *err) CS_MUST_CHECK;
