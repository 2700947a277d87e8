/* Implements condition variables that use the monotonic clock; see wait.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/wait.h"

#include <errno.h>
#include <time.h>

void cs_cond_init(pthread_cond_t *c)
{
    pthread_condattr_t monotonic;
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_cond_init(c, &monotonic);
    pthread_condattr_destroy(&monotonic);
}

bool cs_cond_wait(pthread_cond_t *c, pthread_mutex_t *lock, int64_t until_ms)
{
    const struct timespec t = {.tv_sec = until_ms / 1000,
                               .tv_nsec = (long)(until_ms % 1000) * 1000000L};
    return pthread_cond_timedwait(c, lock, &t) != ETIMEDOUT;
}
