/* Plans which files `resign` submits, under which signing policy, and which it must refuse.
 * These functions do no I/O; they work on the gateway's responses.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <jansson.h>

/* Item states in addition to the gateway's request states. */
#define RESIGN_PLANNED "Planned"
#define RESIGN_NOT_SUBMITTED "NotSubmitted"

/* Converts rows of GET /SigningRequests to a new object of items: original id -> {original,
 * fileName, sha256, project, policy, signedAt, name, state}. Each file appears once per project,
 * with its most recent signing; *repeats counts the others. 'name' is a unique name for the
 * signed file. A request that was never signed, or that signed a bare hash, becomes
 * RESIGN_NOT_SUBMITTED with a 'code' and a 'message'. */
enum cs_rc resign_items(const json_t *rows, json_t **items, size_t *repeats,
                        struct cs_err *err) CS_MUST_CHECK;

/* Sets each item's 'policy' to 'to', or to its original policy if 'to' is NULL, and its
 * 'certificate' to the one that this policy uses now. 'policies' is the response of GET
 * /SigningPolicies. The whole plan fails with CS_INVALID if a policy still uses the certificate
 * 'former' (which may be NULL), uses a revoked one, or is frozen, and with CS_DENIED if the
 * caller may not submit to it. The message explains the remedy. */
enum cs_rc resign_targets(json_t *items, const json_t *policies, const char *to, const char *former,
                          struct cs_err *err) CS_MUST_CHECK;
/* Finds a policy in the response of GET /SigningPolicies. Returns NULL if it is absent. */
const json_t *resign_policy(const json_t *policies, const char *project, const char *slug);

/* Returns a new object with the members that mark an item as not submitted, and why. */
json_t *resign_refusal(const char *code, const char *message);

/* Describes the approvals that a policy requires, such as "1 approval, by Alice Approver or Bob
 * Approver". */
enum cs_rc resign_approvals(const json_t *policy, char *out, size_t size,
                            struct cs_err *err) CS_MUST_CHECK;

/* The buffer size for an idempotency key. */
enum { RESIGN_KEY = 65 };
/* Derives the idempotency key from the item's original request, policy and certificate and the
 * attempt number 'again'. Every run derives the same key, so the gateway detects duplicates. */
void resign_key(const json_t *item, unsigned again, char out[RESIGN_KEY]);
