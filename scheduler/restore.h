/* What restore.c needs of the others: steps that are done again, and what is not sent again.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "batch.h"

/* An event of cs.events that an earlier scheduler sent for the same cause. */
struct recorded {
    struct recorded *next;
    struct cs_event event;
};

/* restore.c: what was published of a request for the cause that is applied again; NULL: nothing, or
 * nothing is applied again. */
const struct Cs__Events__RequestStateChanged *restore_published(const struct batch *b,
                                                                const char *request_id);
/* 1 + the partition that its authorization among those events names for its job; 0: it was queued.
 */
unsigned restore_job_place(const struct batch *b, const char *request_id);
/* The revision of this policy that those events bind to; 0: they name none. */
uint64_t restore_policy_revision(struct batch *b, const char *policy_id);

/* behind.c: CS_RETRY until the database has every revision that cs.config has: a gateway brings
 * them back. */
enum cs_rc behind_configuration(struct sched *s, struct cs_err *err) CS_MUST_CHECK;

/* apply.c, for restore.c: one event as it was applied before; the end of a transaction. */
enum cs_rc apply_event(struct batch *b, const struct cs_record *r,
                       struct cs_err *err) CS_MUST_CHECK;
enum cs_rc apply_commit(struct batch *b, enum cs_rc rc, struct cs_err *err) CS_MUST_CHECK;

/* approval.c: an inspection that missed something, anew; the job again, with the same id. */
enum cs_rc approval_again(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc approval_repeat(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;

/* dispatch.c: one request; its signing job again, with the same id. Each time that it is sent after
 * a signer gave it back has a number of its own. */
uint64_t dispatch_number(const Cs__Store__RequestRecord *r);
enum cs_rc dispatch_one(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc dispatch_repeat(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
