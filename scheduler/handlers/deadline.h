/* Applies the submitter's timeout (CancellationTimeoutInSeconds) to a request's deadlines.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Returns the time at which the submitter's timeout cancels the request, or INT64_MAX if there is
 * none. */
int64_t deadline_of_submitter(const struct request *q);
/* Returns the earlier of 'deadline_ms' and that time. */
int64_t deadline_capped(const struct request *q, int64_t deadline_ms);
