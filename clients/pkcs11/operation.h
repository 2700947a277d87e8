/* One signature, from its mechanism and data to the verified result. Failures are said.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "link.h"
#include "objects.h"

/* It borrows nothing, so it outlives session and objects. One thread at a time. */
struct operation;

CK_RV operation_new(const CK_MECHANISM *m, const struct key *key, struct operation **out);
void operation_free(struct operation *op);
void operation_freep(struct operation **op);
/* Bytes of the signature; known from the beginning. */
size_t operation_size(const struct operation *op);
CK_RV operation_add(struct operation *op, struct cs_bytes data);
/* Makes the request, and waits; writes operation_size bytes, which the key's certificate
 * verifies. */
CK_RV operation_finish(struct operation *op, const struct link *l, uint8_t *signature);
