/* Estimates the waiting time in a queue from recently completed requests. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { QUEUE_ETA_SAMPLES = 1000 };

/* Returns how many samples to use for this queue position. The estimate looks about as far back
 * as ahead, so that the last few moments do not dominate it in a fast queue. */
int64_t queue_eta_sample_count(int64_t place);

/* The times of one completed request. */
struct queue_eta_sample {
    int64_t queued_at_ms;
    int64_t finished_at_ms;
};

/* Estimates the seconds until the request at position 'place' (1 is next) completes, as the
 * position times the mean service time. In a busy queue, the service time is the gap between two
 * completions; otherwise it is the request's own duration. 'samples' are newest first. Returns
 * false and leaves *seconds unchanged if fewer than 3 requests completed in the last hour. */
bool queue_eta(const struct queue_eta_sample *samples, size_t n, int64_t place, int64_t now_ms,
               int64_t *seconds);
