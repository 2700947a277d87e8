/* Enforces the hourly limits of signing keys and signing policies for a whole pool. The counters
 * are in MariaDB, so all schedulers share them and a restart does not refill them. A request
 * without a limit causes no query. All functions run in the batch's transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Sets *out to whether the key or the policy of an authorized request has an hourly limit. */
enum cs_rc hourly_limits_apply(struct batch *b, const struct request *q, bool *out,
                               struct cs_err *err) CS_MUST_CHECK;

/* Deducts the request's signatures from its limits before a dispatch, unless an earlier dispatch
 * has paid for them. If a limit does not allow them yet, deducts nothing and sets *wait to the
 * reason "keys.rate_limited", in the batch's arena. Otherwise *wait is NULL. */
enum cs_rc hourly_limits_charge(struct batch *b, struct request *q, Cs__Common__Failure **wait,
                                struct cs_err *err) CS_MUST_CHECK;

/* Corrects the counters when 'event' happens to a request. A job that is returned or fails before
 * its key was used gets its signatures back. An archive that exceeds a limit and ends unsigned
 * leaves no debt. */
enum cs_rc hourly_limits_settle(struct batch *b, struct request *q, enum machine_event event,
                                struct cs_err *err) CS_MUST_CHECK;
