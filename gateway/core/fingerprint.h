/* Computes the fingerprint of a submission: a digest of everything that determines its result. A
 * duplicate submission has the same fingerprint as the original. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/hash.h"

#include "proto/common.pb-c.h"

enum { FINGERPRINT_PAIRS = 64 }; /* the maximum number of parameters, and of origin entries */

/* A configuration entity, with its revision at the time of submission. */
struct fingerprint_entity {
    const char *id;
    uint64_t revision;
};

/* The inputs of a fingerprint. A NULL string is treated as empty, except that a NULL
 * 'verified_by' or 'original' is left out. */
struct fingerprint_parts {
    const char *organization;
    const char *user_id;
    const char *project_id;
    struct fingerprint_entity policy;
    struct fingerprint_entity certificate;
    struct fingerprint_entity configuration; /* the artifact configuration */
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
    const char *verified_by; /* who verified the origin */
    uint32_t cancellation_timeout_s;
    const char *original; /* for a resubmission, the id of the original request */
};

/* Digests all parts. The order of parameters is ignored, except among parameters with the same
 * name. */
void fingerprint_make(const struct fingerprint_parts *f, uint8_t out[CS_SHA256_SIZE]);
/* Digests all parts except the revisions and the certificate. Under an Idempotency-Key, only the
 * request body must be the same. */
void fingerprint_body(const struct fingerprint_parts *f, uint8_t out[CS_SHA256_SIZE]);
/* Computes the digest of the first gateway version, which omits names, description and
 * revisions. It identifies submissions that this version stored under an Idempotency-Key. */
void fingerprint_v1(const struct fingerprint_parts *f, uint8_t out[CS_SHA256_SIZE]);
