/* Who waits for the signature of a hash gets it from the signer's SigningCompleted, a step before
 * the scheduler says the same: it takes the first result of the job, too, and nothing else ends
 * such a request meanwhile. In every doubt the scheduler's word is waited for.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/bus.h"
#include "trust/opener.h"
#include "waiters.h"

#include "proto/config.pb-c.h"

/* Before a new request is published. The policy is borrowed for the waiter's life; 'timeout_s' is
 * the submitter's own, 0: none. */
void direct_expect(struct waiters *w, struct waiter *me, const Cs__Config__SigningPolicy *policy,
                   int64_t timeout_s);
/* Every record of cs.results, in order. */
void direct_take(struct waiters *w, struct cs_opener *opener, const struct cs_record *r,
                 struct cs_arena *a);
