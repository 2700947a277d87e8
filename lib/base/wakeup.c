/* Implements the wakeup signal as a condition variable with a flag; see wakeup.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "wakeup.h"
#include "base/clock.h"
#include "base/wait.h"

void cs_wakeup_init(struct cs_wakeup *b)
{
    b->rung = false;
    pthread_mutex_init(&b->lock, NULL);
    cs_cond_init(&b->heard);
}

void cs_wakeup_destroy(struct cs_wakeup *b)
{
    pthread_cond_destroy(&b->heard);
    pthread_mutex_destroy(&b->lock);
}

void cs_wakeup_signal(struct cs_wakeup *b)
{
    pthread_mutex_lock(&b->lock);
    b->rung = true;
    pthread_cond_signal(&b->heard);
    pthread_mutex_unlock(&b->lock);
}

void cs_wakeup_wait(struct cs_wakeup *b, int timeout_ms)
{
    const int64_t until = cs_monotonic_ms() + timeout_ms;
    pthread_mutex_lock(&b->lock);
    while (!b->rung && cs_cond_wait(&b->heard, &b->lock, until))
        continue;
    b->rung = false;
    pthread_mutex_unlock(&b->lock);
}
