/* Defines the figures that the dashboard shows of finished requests. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "proto/store.pb-c.h"

#include <stdint.h>

enum { HOUR_MS = 3600000, DAY_HOURS = 24, APPROVAL_BUCKETS = 5 };

/* The figures, in the order of the columns of the table request_totals. */
enum total {
    TOTAL_COMPLETED,
    TOTAL_FAILED,
    TOTAL_DENIED,
    TOTAL_CANCELED, /* includes expired requests */
    TOTAL_APPROVED, /* the first of APPROVAL_BUCKETS counts, by time to approval */
    TOTAL_APPROVAL_MS = TOTAL_APPROVED + APPROVAL_BUCKETS,
    TOTALS
};

struct request_totals {
    int64_t of[TOTALS];
};

/* Returns the longest time to approval in a bucket, or 0 for the last bucket, which has no limit.
 * Stored totals depend on these limits. */
int64_t request_totals_bucket_ms(int bucket);

/* Adds a finished request to *totals. If it received all required approvals, its time to approval
 * runs from its submission to the last of them. */
void request_totals_add(struct request_totals *totals, const Cs__Store__RequestRecord *r);
