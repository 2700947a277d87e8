/* Caches the most recent results of an expensive pure function, keyed by its input bytes. All
 * functions are thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "buf.h"

#include <pthread.h>

/* The number of results that a cache holds. */
enum { CS_MEMO_ENTRIES = 32 };

/* A cache of reference-counted values: 'hold' acquires a reference and 'drop' releases one.
 * Initialize 'lock' with PTHREAD_MUTEX_INITIALIZER and the remaining members with zeros. */
struct cs_memo {
    bool (*hold)(void *value);
    void (*drop)(void *value);
    pthread_mutex_t lock; /* guards everything below */
    size_t next;
    struct cs_memo_entry {
        void *value; /* NULL if the slot is empty */
        uint8_t *key;
        size_t n;
    } known[CS_MEMO_ENTRIES];
};

/* Returns the value for 'key' with a new reference, which the caller must release. Returns NULL if
 * it is not cached. */
void *cs_memo_find(struct cs_memo *r, struct cs_bytes key);
/* Adds a value, evicting the oldest if the cache is full. The cache copies the key and acquires its
 * own reference, so the caller keeps its reference. Does nothing if out of memory. */
void cs_memo_add(struct cs_memo *r, struct cs_bytes key, void *value);
