/* Builds and stores a request's evidence bundle, which proves to keyd that the request may be
 * signed.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Sets *out to the request's current evidence, in the batch's arena. The bundle includes the
 * authorization only after store_seal has sealed it. Fails only with CS_NOMEM. */
enum cs_rc evidence_bundle(struct batch *b, const struct request *q,
                           Cs__Evidence__EvidenceBundle **out, struct cs_err *err) CS_MUST_CHECK;

/* The evidence that the job of a hash request carries inline, and the digest of the blob that
 * holds its policy and certificate. Both are empty if the whole bundle is one blob. */
struct inline_evidence {
    struct cs_bytes own;
    struct cs_bytes shared_sha256;
};
/* Writes the evidence that the job does not carry to the artifact store, fills *out, and records
 * the bundle's digest in the request. Returns CS_RETRY if the artifact store cannot be written. */
enum cs_rc evidence_store(struct batch *b, struct request *q, struct inline_evidence *out,
                          struct cs_err *err) CS_MUST_CHECK;
/* Returns whether evidence_store can handle this request without the artifact store. That is
 * true if the job carries its own evidence and the shared blob is stored. It tries to store that
 * blob. */
bool evidence_is_ready(struct batch *b, const struct request *q);
