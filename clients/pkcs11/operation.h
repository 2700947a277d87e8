/* Performs one signing operation, from mechanism and data to a verified signature. The reason
 * for a rejection is printed to stderr.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "objects.h"
#include "settings.h"

/* An operation in progress. It owns all its data, so it can outlive its session and the objects.
 * Only one thread may use it at a time. */
struct operation;

/* Starts an operation. Fails if the mechanism or its parameters are unsupported or do not suit the
 * key. */
CK_RV operation_new(const CK_MECHANISM *m, const struct key *key, struct operation **out);
/* Frees the operation. Accepts NULL. */
void operation_free(struct operation *op);
/* Frees *op and sets it to NULL, for CS_AUTO. */
void operation_freep(struct operation **op);
/* Returns the signature's length in bytes, which is known from the start. */
size_t operation_size(const struct operation *op);
/* Appends data to sign: the message, or its hash if the mechanism does not hash. */
CK_RV operation_add(struct operation *op, struct cs_bytes data);
/* Submits the signing request and waits for it. Verifies the signature with the key's
 * certificate, then writes operation_size bytes to 'signature'. */
CK_RV operation_finish(struct operation *op, const struct gateway_settings *l, uint8_t *signature);
