/* A polled batch, or what the clock says, as one transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "batch.h"

/* Applies all records or none. A record that can never be applied goes to quarantine in the same
 * transaction. CS_RETRY, CS_CONFLICT: try the same batch again. CS_FATAL: this scheduler is a
 * zombie. */
enum cs_rc apply_records(struct sched *s, const struct cs_record *records, size_t n,
                         struct cs_err *err) CS_MUST_CHECK;
/* Deadlines, reminders, changed policies, requests that wait for room. */
enum cs_rc apply_timers(struct sched *s, struct cs_err *err) CS_MUST_CHECK;
/* Some of what nobody needs any more (DESIGN.md, "What goes"): now and again, and soon after there
 * was more than one step takes. Nothing else waits for it. */
enum cs_rc apply_sweep(struct sched *s, struct cs_err *err) CS_MUST_CHECK;

/* apply_timers, unless it is known that nothing is due: then only the clocks are compared. */
enum cs_rc apply_when_due(struct sched *s, struct cs_err *err) CS_MUST_CHECK;
/* Whether none of them changes anything. They are worth no transaction then: their offsets go with
 * the next result, or with the timers. */
bool apply_pass_by(struct sched *s, const struct cs_record *records, size_t n);

/* Applies one record in the batch, as normal processing does. */
enum cs_rc apply_event(struct batch *b, const struct cs_record *r,
                       struct cs_err *err) CS_MUST_CHECK;
/* Commits the batch's transaction if 'rc' is CS_OK, and rolls it back otherwise. Returns 'rc' or
 * the error of the commit. */
enum cs_rc apply_commit(struct batch *b, enum cs_rc rc, struct cs_err *err) CS_MUST_CHECK;
