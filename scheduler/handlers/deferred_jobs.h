/* Manages requests whose job a signer returned because something is missing, such as a key, the
 * right PIN or a TSA. These requests occupy no queue slot.
 *
 * Requests of one policy revision that wait for the same reason form a group. The scheduler
 * periodically retries one request of each group. When that succeeds, the whole group is
 * released (deferred_retry.h). All functions run in the batch's transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Returns whether the database has the tables of migration 002_waits.sql. Without them, waiting
 * jobs stay with their signers and keep their queue slots. */
bool deferred_jobs_enabled(struct batch *b);
/* Adds a request whose job was returned to the group for the reason 'why'. The caller changes
 * the request's state. */
enum cs_rc deferred_jobs_add(struct batch *b, struct request *q, const Cs__Common__Failure *why,
                             struct cs_err *err) CS_MUST_CHECK;
/* Records that a signer completed the request's job, and releases its group. Under an hourly
 * limit, only the next request of the group is retried. */
enum cs_rc deferred_jobs_release_group(struct batch *b, struct request *q,
                                       struct cs_err *err) CS_MUST_CHECK;
/* Removes a request that ends without a result, for example by cancellation or expiry. If it was
 * being retried, another request of its group takes over. */
enum cs_rc deferred_jobs_remove(struct batch *b, struct request *q,
                                struct cs_err *err) CS_MUST_CHECK;
/* Removes a request by its ID, for use when its record cannot be read. */
enum cs_rc deferred_jobs_remove_by_id(struct batch *b, const char *request_id,
                                      struct cs_err *err) CS_MUST_CHECK;
/* Makes every group of the pool due at once, after a correction. A NULL 'pool' means all pools. */
enum cs_rc deferred_jobs_retry(struct batch *b, const char *pool, struct cs_err *err) CS_MUST_CHECK;

/* Takes the request out of its group and clears its reason for waiting. The group stays as it is.
 */
enum cs_rc deferred_jobs_leave_group(struct batch *b, struct request *q,
                                     struct cs_err *err) CS_MUST_CHECK;
