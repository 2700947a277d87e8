/* Provides condition variables that use the monotonic clock, so that setting the wall clock neither
 * shortens nor extends a wait.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

/* Initializes a condition variable for use with cs_cond_wait(). */
void cs_cond_init(pthread_cond_t *c);
/* Waits on 'c'; the caller holds 'lock'. Returns false once cs_monotonic_ms() has reached
 * 'until_ms', and true after a wakeup, which may be spurious. */
bool cs_cond_wait(pthread_cond_t *c, pthread_mutex_t *lock, int64_t until_ms);
