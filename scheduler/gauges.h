/* Updates the gauges in /metrics that show how many requests are waiting and for how long.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "sched_context.h"

/* Recomputes the gauges if they are due, at most every five seconds. Only the scheduler that
 * owns partition 0 exports them. Call it on the main thread between batches, because it resets
 * the scheduler's arena. */
void gauges_update(struct sched *s);
