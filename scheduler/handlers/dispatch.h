/* Sends the jobs of authorized requests to the signers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Sends QUEUED requests to the signers, as the meter allows: those of this batch before they
 * are written, when nobody else waits; then those that the database has. */
enum cs_rc dispatch_new(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc dispatch_run(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
/* A hash that its submitter waits for has no time in the queue that anybody would hear of: when it
 * is authorized, and there is a place for it, it is SIGNING (q->begun says so). dispatch_begun
 * makes the jobs, once the authorizations of the batch have their one signature. */
enum cs_rc dispatch_at_once(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc dispatch_begun(struct batch *b, struct cs_err *err) CS_MUST_CHECK;

/* Returns the number from which the cause ID of the request's next dispatch is derived. It
 * changes each time that a signer returns the job. */
uint64_t dispatch_number(const Cs__Store__RequestRecord *r);
/* Dispatches the signing job of one queued request. */
enum cs_rc dispatch_one(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* Sends the request's signing job again under the same job ID. */
enum cs_rc dispatch_repeat(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
