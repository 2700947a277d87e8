/* Applies the submitter's timeout to deadlines; see deadline.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "deadline.h"

#include "base/guard.h"

int64_t deadline_of_submitter(const struct request *q)
{
    const uint32_t seconds = q->submitted->cancellation_timeout_s;
    return seconds == 0 || !CS_GUARD("scheduler-cancellation-timeout")
               ? INT64_MAX
               : q->r->submitted_at_ms + (int64_t)seconds * 1000;
}

int64_t deadline_capped(const struct request *q, int64_t deadline_ms)
{
    const int64_t canceled_ms = deadline_of_submitter(q);
    return canceled_ms < deadline_ms ? canceled_ms : deadline_ms;
}
