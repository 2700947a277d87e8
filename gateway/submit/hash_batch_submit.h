/* Submits a batch of hash requests (hash_batch.h) with one duplicate check, one commit, one
 * signature and one Kafka partition. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "idempotency.h"
#include "requests/requests.h"

/* One hash request without an Idempotency-Key. It lives on the stack of its call's thread. */
struct hash_batch_entry {
    struct call *c;
    struct idempotency *repeat;        /* receives the request id */
    Cs__Commands__RequestSubmitted *m; /* its id points to repeat->request_id */
    struct submitted *out;             /* receives the waiter if 'taken' is set */
    bool taken;        /* if false, nothing was sent: a possible duplicate, or no database */
    struct cs_err err; /* if 'taken' is set, the result of publishing */
};

/* Submits 'n' entries of type struct hash_batch_entry. This is a hash_batch_sender. */
void hash_batch_submit(void *const *entries, size_t n);
