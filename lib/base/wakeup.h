/* Provides a signal that wakes a thread waiting for work.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <pthread.h>
#include <stdbool.h>

struct cs_wakeup {
    pthread_mutex_t lock; /* guards 'rung' */
    pthread_cond_t heard;
    bool rung;
};

/* Initializes the signal as not pending. */
void cs_wakeup_init(struct cs_wakeup *b);
/* Destroys the signal. No thread may be waiting on it. */
void cs_wakeup_destroy(struct cs_wakeup *b);
/* Wakes the waiting thread. If no thread is waiting, the next wait returns immediately. Any
 * thread may call this. */
void cs_wakeup_signal(struct cs_wakeup *b);
/* Waits until the signal is pending or timeout_ms has passed, then clears it. Only one thread
 * may wait. */
void cs_wakeup_wait(struct cs_wakeup *b, int timeout_ms);
