/* What decides the result of a submission, as one digest: who sends the same finds the first
 * request. Pure. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/hash.h"

#include "proto/common.pb-c.h"

enum { FINGERPRINT_PAIRS = 64 }; /* parameters, or lines of the origin: more are not accepted */

/* Something configured, as it was when the submission came. */
struct fingerprint_entity {
    const char *id;
    uint64_t revision;
};

/* Texts may be NULL, which is the same as empty. */
struct fingerprint_parts {
    const char *organization;
    const char *user_id;
    const char *project_id;
    struct fingerprint_entity policy;
    struct fingerprint_entity certificate;
    struct fingerprint_entity configuration; /* of artifacts */
    const char *description;
    const char *file_name;
    struct cs_bytes sha256;              /* of the artifact */
    const Cs__Common__HashPayload *hash; /* instead of an artifact */
    const char *settings_name;           /* of the build settings file */
    struct cs_bytes settings_sha256;
    Cs__Common__KeyValue *const *parameters;
    size_t n_parameters;
    Cs__Common__KeyValue *const *origin;
    size_t n_origin;
    const char *verified_by; /* who vouches for it */
    uint32_t cancellation_timeout_s;
    const char *original; /* the request that this one repeats on purpose */
};

/* Everything. The order of parameters does not count, that of two with one name does. */
void fingerprint_make(const struct fingerprint_parts *f, uint8_t out[CS_SHA256_SIZE]);
/* Without revisions and certificate: under an Idempotency-Key the body alone must be the same. */
void fingerprint_body(const struct fingerprint_parts *f, uint8_t out[CS_SHA256_SIZE]);
/* As gateways of the first version made it, without names, description and revisions: what they
 * stored under an Idempotency-Key is recognised by it. */
void fingerprint_former(const struct fingerprint_parts *f, uint8_t out[CS_SHA256_SIZE]);
