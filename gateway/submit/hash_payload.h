/* Hashes to be signed: payload JSON in, the same with its signature out.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests/requests.h"

/* Reads the payload from the descriptor and submits it. A fast request waits for the signature and
 * answers with it; true when another one was accepted, and 'out' waits for its answer. */
bool hash_payload_answer(struct call *c, struct submission *s, int fd, struct submitted *out);
/* Whether the request has such a document: the payload as it came, or with its signature. */
bool hash_payload_has(const struct found_request *f, bool is_signed);
/* Answers with it. */
void hash_payload_send(struct call *c, const struct found_request *f, bool is_signed);
