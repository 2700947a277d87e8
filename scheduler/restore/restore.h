/* Declares the interface between restore.c and the rest of the scheduler. After a database
 * restore, restore.c replays the causes of the events on cs.events. The handlers use the
 * functions here to reach the published outcome again, and restore.c calls the handlers' steps.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* An event on cs.events that an earlier scheduler published for the cause being replayed. */
struct recorded {
    struct recorded *next;
    struct cs_event event;
};

/* Returns the request's last state change that was published for the cause being replayed.
 * Returns NULL if there is none or no replay is in progress. */
const struct Cs__Events__RequestStateChanged *restore_published(const struct batch *b,
                                                                const char *request_id);
/* Returns 1 + the job partition in the request's published RequestAuthorized event. Returns 0 if
 * there is no such event, or if the request was queued instead of dispatched. */
unsigned restore_job_partition(const struct batch *b, const char *request_id);
/* Returns the policy's revision in the published authorization bodies, or 0 if they name none. */
uint64_t restore_policy_revision(struct batch *b, const char *policy_id);

/* Returns CS_RETRY "restore.configuration" while the database lacks a revision of a signing
 * policy, certificate or artifact configuration that is on cs.config. A gateway copies those
 * back. Defined in config_lag.c. */
enum cs_rc config_lag_check(struct sched *s, struct cs_err *err) CS_MUST_CHECK;

/* Applies one record in the batch, as normal processing does. Defined in apply.c. */
enum cs_rc apply_event(struct batch *b, const struct cs_record *r,
                       struct cs_err *err) CS_MUST_CHECK;
/* Commits the batch's transaction if 'rc' is CS_OK, and rolls it back otherwise. Returns 'rc' or
 * the error of the commit. Defined in apply.c. */
enum cs_rc apply_commit(struct batch *b, enum cs_rc rc, struct cs_err *err) CS_MUST_CHECK;

/* Starts a new inspection for a request whose inspection had to wait. Defined in approval.c. */
enum cs_rc approval_again(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* Sends the request's inspection job again under the same job ID. Defined in approval.c. */
enum cs_rc approval_repeat(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;

/* Returns the number from which the cause ID of the request's next dispatch is derived. It
 * changes each time that a signer returns the job. Defined in dispatch.c. */
uint64_t dispatch_number(const Cs__Store__RequestRecord *r);
/* Dispatches the signing job of one queued request. Defined in dispatch.c. */
enum cs_rc dispatch_one(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* Sends the request's signing job again under the same job ID. Defined in dispatch.c. */
enum cs_rc dispatch_repeat(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
