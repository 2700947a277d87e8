/* Batches hash requests per signing policy. Thread-safe.
 *
 * Each later stage does about as much work for twenty requests as for one, and forwards a batch
 * as a batch. So while many requests are in progress, new ones are collected. Under low load a
 * request is sent at once.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>

/* The maximum size of a batch, and the number of requests in progress at which batching starts. */
enum { WAVE_MOST = 44, WAVE_FEW = 12 };

struct waves;
/* The queue in which one policy's batches form. */
struct shore;

/* Returns a batcher, or NULL without memory. 'gather_ms' is the longest that a request waits for
 * others. */
struct waves *waves_new(int gather_ms);
/* Frees the batcher. Accepts NULL. */
void waves_free(struct waves *w);

/* Registers a request as in progress and returns its policy's queue, or NULL without memory. */
struct shore *waves_enter(struct waves *w, const char *policy_id);
/* Unregisters a request once it has its response. This may free the queue. Accepts NULL. */
void waves_leave(struct shore *s);

/* Processes all 'n' entries of a batch. It runs on the thread of the first entry. */
typedef void wave_sender(void *const *entries, size_t n);
/* Adds 'entry' to the current batch, and returns after 'send' has processed that batch. */
void waves_ride(struct shore *s, void *entry, wave_sender *send);
