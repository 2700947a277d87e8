/* What proves to keyd that a request may be signed, and how it gets there.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "batch.h"

/* The evidence as it stands, in the batch's arena; the authorization is in it once it is sealed. */
enum cs_rc evidence_bundle(struct batch *b, const struct request *q,
                           Cs__Evidence__EvidenceBundle **out, struct cs_err *err) CS_MUST_CHECK;

/* What a job says of it besides its digest; both empty when all of it is one blob. */
struct carried {
    struct cs_bytes own;
    struct cs_bytes shared_sha256;
};
/* Stores what the job does not carry, and notes the bundle's digest in the record. CS_RETRY when
 * the artifact store takes nothing. */
enum cs_rc evidence_store(struct batch *b, struct request *q, struct carried *out,
                          struct cs_err *err) CS_MUST_CHECK;
/* Whether evidence_store will need no artifact store for this request: what it shares with others
 * is there now. */
bool evidence_is_ready(struct batch *b, const struct request *q);
