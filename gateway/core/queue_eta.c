/* Estimates waiting times from the mean time between completions; see queue_eta.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "queue_eta.h"

#include <stdlib.h>

enum { RECENT_MS = 3600 * 1000, MIN_COMPLETED = 3, MIN_SAMPLES = 20 };

int64_t queue_eta_sample_count(int64_t place)
{
    return place < MIN_SAMPLES         ? MIN_SAMPLES
           : place < QUEUE_ETA_SAMPLES ? place
                                       : QUEUE_ETA_SAMPLES;
}

static int later_first(const void *a, const void *b)
{
    const struct queue_eta_sample *x = a;
    const struct queue_eta_sample *y = b;
    return (x->finished_at_ms < y->finished_at_ms) - (x->finished_at_ms > y->finished_at_ms);
}

bool queue_eta(const struct queue_eta_sample *samples, size_t n, int64_t place, int64_t now_ms,
               int64_t *seconds)
{
    struct queue_eta_sample s[QUEUE_ETA_SAMPLES];
    size_t kept = 0;
    int64_t sum = 0;
    for (size_t i = 0; i < n && kept < QUEUE_ETA_SAMPLES; i++) {
        if (samples[i].finished_at_ms >= now_ms - RECENT_MS &&
            samples[i].finished_at_ms >= samples[i].queued_at_ms)
            s[kept++] = samples[i];
    }
    if (kept < MIN_COMPLETED)
        return false;
    qsort(s, kept, sizeof(s[0]), later_first);
    for (size_t i = 0; i + 1 < kept; i++) { /* the oldest sample only bounds the next one's gap */
        const int64_t took = s[i].finished_at_ms - s[i].queued_at_ms;
        const int64_t gap = s[i].finished_at_ms - s[i + 1].finished_at_ms;
        sum += gap < took ? gap : took;
    }
    *seconds = (sum * place / ((int64_t)kept - 1) + 999) / 1000;
    return true;
}
