/* Hash requests of one policy go on their way in waves. Every hop has about as much work with one
 * of them as with twenty, and hands on together what came together: so while many are under way,
 * new ones gather. While few are, nobody waits. Thread-safe. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>

enum { WAVE_MOST = 44, WAVE_FEW = 12 };

struct waves;
/* Where the waves of one policy gather. */
struct shore;

/* 'gather_ms': the longest that anybody waits for others. NULL without memory. */
struct waves *waves_new(int gather_ms);
void waves_free(struct waves *w);

/* For one request, until it has its answer. NULL without memory. */
struct shore *waves_enter(struct waves *w, const char *policy_id);
void waves_leave(struct shore *s);

/* Does what is to be done for all riders of a wave, on the thread of the first. */
typedef void wave_sender(void *const *riders, size_t n);
/* Returns when 'send' has been done for the wave that took this rider. */
void waves_ride(struct shore *s, void *rider, wave_sender *send);
