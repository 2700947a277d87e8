/* Provides a signal that wakes a thread waiting for work.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <pthread.h>
#include <stdbool.h>

struct bell {
    pthread_mutex_t lock; /* guards 'rung' */
    pthread_cond_t heard;
    bool rung;
};

/* Initializes the signal as not pending. */
void bell_init(struct bell *b);
/* Destroys the signal. No thread may be waiting on it. */
void bell_done(struct bell *b);
/* Wakes the waiting thread. If no thread is waiting, the next wait returns immediately. Any
 * thread may call this. */
void bell_ring(struct bell *b);
/* Waits until the signal is pending or timeout_ms has passed, then clears it. Only one thread
 * may wait. */
void bell_wait(struct bell *b, int timeout_ms);
