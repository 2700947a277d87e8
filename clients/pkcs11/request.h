/* What the module asks the gateway for: the keys, and a signature. Any thread, no lock.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "link.h"

#include <jansson.h>

/* Each of the two takes the link's timeout at most. A thread that asks for the same again right
 * after a failure gets that failure, and no second request or second wait (SAY_SAME_MS). The
 * errors are those of call_gateway, and CS_INVALID for an incomplete link. */

/* The answer of Cryptoki/MySigningPolicies; the caller's. */
enum cs_rc request_policies(const struct link *l, json_t **out, struct cs_err *err) CS_MUST_CHECK;

struct hash_request {
    const char *policy_id;
    const char *algorithm; /* as the API names it */
    const char *hash_oid;
    struct cs_bytes hash;
};
/* Appends the signature (of ECDSA: r and s, side by side). A request that is not signed in time is
 * canceled: it would use up the limit for a signature that nobody takes. */
enum cs_rc request_signature(const struct link *l, const struct hash_request *r, struct cs_buf *out,
                             struct cs_err *err) CS_MUST_CHECK;
