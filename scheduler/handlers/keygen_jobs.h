/* Manages key generation jobs. The scheduler sends each job to the signers of the requested
 * pool, retries it when a signer returns it, and fails it at its deadline. These jobs are not
 * signing requests: a row in pool_keys is their only state.
 *
 * Each function runs in the batch's transaction and passes on the database's errors.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Handles KeyRequested: inserts the row and sends the job, or marks the row as failed if the
 * ownership check refuses it. A repeated key ID changes nothing. Returns CS_INVALID
 * "keys.malformed" for an invalid request, and "keys.off" if the database lacks the table. */
enum cs_rc keygen_jobs_requested(struct batch *b, const struct cs_event *e, int partition,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Handles KeyMade. It is accepted at any time, even after a failure, because the key exists. */
enum cs_rc keygen_jobs_completed(struct batch *b, const struct cs_event *e,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Handles KeyFailed. It has no effect on a key that has already been created. */
enum cs_rc keygen_jobs_failed(struct batch *b, const struct cs_event *e,
                              struct cs_err *err) CS_MUST_CHECK;
/* Handles JobDeferred: records the reason and, if the signer returned the job, schedules a
 * retry. Events about other kinds of jobs are ignored. */
enum cs_rc keygen_jobs_deferred(struct batch *b, const struct cs_event *e,
                                struct cs_err *err) CS_MUST_CHECK;
/* Makes the pool's waiting jobs due at once. Called after an operator has corrected the PIN. */
enum cs_rc keygen_jobs_retry(struct batch *b, const char *pool, struct cs_err *err) CS_MUST_CHECK;
/* Resends the jobs that are due and fails those that have reached their deadline. */
enum cs_rc keygen_jobs_run(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
