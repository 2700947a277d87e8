/* How long a queue will take, judged by what it took lately. Pure.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { PACE_SAMPLES = 1000 };

/* How many samples a forecast for that place wants: it looks about as far back as ahead, so that a
 * quick queue is not judged by its last moment. */
int64_t pace_samples_for(int64_t place);

/* A request that was signed. */
struct pace_sample {
    int64_t queued_at_ms;
    int64_t finished_at_ms;
};

/* Seconds until the 'place'-th request (1: the next) is finished: place x the mean time that one
 * takes. While a queue is busy that is the time between two ends; a request that found no queue
 * took what it took. False (and *seconds untouched) when fewer than 3 requests ended within the
 * last hour: then nobody knows. 'samples' newest first. */
bool pace_eta(const struct pace_sample *samples, size_t n, int64_t place, int64_t now_ms,
              int64_t *seconds);
