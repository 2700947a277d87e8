/* Counts finished requests by outcome and time to approval; see request_totals.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "request_totals.h"

int64_t request_totals_bucket_ms(int bucket)
{
    static const int64_t minutes[APPROVAL_BUCKETS] = {5, 60, 240, 1440, 0};
    return minutes[bucket] * 60000;
}

static enum total outcome(Cs__Events__State state)
{
    if (state == CS__EVENTS__STATE__STATE_COMPLETED)
        return TOTAL_COMPLETED;
    if (state == CS__EVENTS__STATE__STATE_FAILED)
        return TOTAL_FAILED;
    return state == CS__EVENTS__STATE__STATE_DENIED ? TOTAL_DENIED : TOTAL_CANCELED;
}

void request_totals_add(struct request_totals *totals, const Cs__Store__RequestRecord *r)
{
    uint32_t approvals = 0;
    int64_t waited_ms = 0;
    int bucket = 0;
    totals->of[outcome(r->state)]++;
    for (size_t i = 0; i < r->n_votes; i++) {
        if (r->votes[i]->decision != CS__COMMANDS__DECISION__DECISION_APPROVE)
            continue;
        approvals++;
        if (r->votes[i]->at_ms - r->submitted_at_ms > waited_ms)
            waited_ms = r->votes[i]->at_ms - r->submitted_at_ms;
    }
    if (approvals == 0 || approvals < r->quorum)
        return;
    while (bucket < APPROVAL_BUCKETS - 1 && waited_ms > request_totals_bucket_ms(bucket))
        bucket++;
    totals->of[TOTAL_APPROVED + bucket]++;
    totals->of[TOTAL_APPROVAL_MS] += waited_ms;
}
