/* Looks up what an earlier scheduler published for the cause that a restore is replaying. The
 * handlers use these functions to reach the published outcome again.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Returns the request's last state change that was published for the cause being replayed.
 * Returns NULL if there is none or no replay is in progress. */
const struct Cs__Events__RequestStateChanged *restore_published(const struct batch *b,
                                                                const char *request_id);
/* Returns 1 + the job partition in the request's published RequestAuthorized event. Returns 0 if
 * there is no such event, or if the request was queued instead of dispatched. */
unsigned restore_job_partition(const struct batch *b, const char *request_id);
/* Returns the policy's revision in the published authorization bodies, or 0 if they name none. */
uint64_t restore_policy_revision(struct batch *b, const char *policy_id);
