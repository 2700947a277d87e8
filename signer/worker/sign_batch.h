/* Signs and timestamps a batch of items that belong to one level of an artifact. Only the worker
 * uses this module.
 *
 * The caller of either function holds s->lock. The function releases the lock while it waits for
 * keyd or a TSA. Results that an earlier attempt stored are reused.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "sign.h"

/* The items of one batch. */
struct sign_batch {
    size_t at[CS_SIGNED_TOGETHER]; /* indexes into s->items */
    size_t n;
};

/* Has keyd sign the batch and records the signatures in s->made. The signatures of a file
 * request are also written to the artifact store. Returns CS_DENIED "signature.changed" if a
 * stored signature is not the one that keyd made, or the error of keyd or the store. */
enum cs_rc sign_batch_sign(struct signing *s, const struct sign_batch *t,
                           struct cs_err *err) CS_MUST_CHECK;
/* Gets a timestamp token for each signature of the batch that needs one, and records it in
 * s->made. Returns the error of the TSA or the store. */
enum cs_rc sign_batch_timestamp(struct signing *s, const struct sign_batch *t,
                                struct cs_err *err) CS_MUST_CHECK;
