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
enum { HASH_BATCH_MAX = 44, HASH_BATCH_THRESHOLD = 12 };

struct hash_batcher;
/* The queue in which one policy's batches form. */
struct hash_batch_queue;

/* Returns a batcher, or NULL without memory. 'gather_ms' is the longest that a request waits for
 * others. */
struct hash_batcher *hash_batch_new(int gather_ms);
/* Frees the batcher. Accepts NULL. */
void hash_batch_free(struct hash_batcher *w);

/* Registers a request as in progress and returns its policy's queue, or NULL without memory. */
struct hash_batch_queue *hash_batch_enter(struct hash_batcher *w, const char *policy_id);
/* Unregisters a request once it has its response. This may free the queue. Accepts NULL. */
void hash_batch_leave(struct hash_batch_queue *s);

/* Processes all 'n' entries of a batch. It runs on the thread of the first entry. */
typedef void hash_batch_sender(void *const *entries, size_t n);
/* Adds 'entry' to the current batch, and returns after 'send' has processed that batch. */
void hash_batch_add(struct hash_batch_queue *s, void *entry, hash_batch_sender *send);
