/* Requests the list of keys and signatures from the gateway. Any thread may call these
 * functions, without holding the lock.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "settings.h"

#include <jansson.h>

/* Both functions are limited by the timeout in the settings. A thread that repeats a failed
 * request within DIAG_REPEAT_MS gets the same error, without a second request or wait. The
 * errors are those of call_gateway, and CS_INVALID for incomplete settings. */

/* Fetches Cryptoki/MySigningPolicies. The caller owns *out. */
enum cs_rc request_policies(const struct gateway_settings *l, json_t **out,
                            struct cs_err *err) CS_MUST_CHECK;

/* A hash to sign under a signing policy. */
struct hash_request {
    const char *policy_id;
    const char *algorithm; /* the API's name, such as "RsaPkcs1" */
    const char *hash_oid;
    struct cs_bytes hash;
};
/* Signs the hash and appends the signature to 'out' (for ECDSA, r followed by s). A request that
 * is not signed in time is canceled, because it would use up the rate limit for a signature that
 * is never collected. */
enum cs_rc request_signature(const struct gateway_settings *l, const struct hash_request *r,
                             struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
