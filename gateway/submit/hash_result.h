/* Answers a waiting hash request from the signer's SigningCompleted event, one step before the
 * scheduler publishes the final state.
 *
 * This is safe because the scheduler also accepts the job's first result, and nothing else ends
 * such a request in the meantime. In any doubtful case the call waits for the scheduler.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/bus.h"
#include "requests/waiters.h"
#include "trust/opener.h"

#include "proto/config.pb-c.h"

/* Lets the waiter 'me' accept the signer's result. Call it before a new request is published.
 * 'policy' must outlive the waiter. 'timeout_s' is the submitter's timeout, or 0. */
void hash_result_expect(struct waiters *w, struct waiter *me,
                        const Cs__Config__SigningPolicy *policy, int64_t timeout_s);
/* Passes a result to the call that waits for it, if any. Call it for every record of cs.results,
 * in order. */
void hash_result_consume(struct waiters *w, struct cs_opener *opener, const struct cs_record *r,
                         struct cs_arena *a);
