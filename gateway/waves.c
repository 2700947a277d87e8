/* The first of a wave waits for the others, and works for all; see waves.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "waves.h"

#include "base/clock.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "base/wait.h"

#include <pthread.h>
#include <semaphore.h>
#include <string.h>

/* On the stack of its first rider. */
struct wave {
    void *riders[WAVE_MOST];
    sem_t *sent[WAVE_MOST]; /* on the stacks of the others */
    size_t n;
    pthread_cond_t ready;
};

struct shore {
    struct shore *next;
    struct waves *all;
    char policy_id[CS_UUID_TEXT];
    size_t requests;        /* gathering, or under way */
    struct wave *gathering; /* NULL: nobody is */
    unsigned sending;       /* waves */
};

struct waves {
    pthread_mutex_t lock; /* guards shores, and waves while they gather */
    struct shore *shores;
    int gather_ms;
};

struct waves *waves_new(int gather_ms)
{
    struct waves *w = cs_calloc(1, sizeof(*w));
    if (w != NULL) {
        pthread_mutex_init(&w->lock, NULL);
        w->gather_ms = gather_ms;
    }
    return w;
}

void waves_free(struct waves *w)
{
    if (w != NULL)
        pthread_mutex_destroy(&w->lock);
    cs_free(w);
}

static struct shore **place_of(struct waves *w, const char *policy_id)
{
    struct shore **at = &w->shores;
    while (*at != NULL && strcmp((*at)->policy_id, policy_id) != 0)
        at = &(*at)->next;
    return at;
}

struct shore *waves_enter(struct waves *w, const char *policy_id)
{
    pthread_mutex_lock(&w->lock);
    struct shore **at = place_of(w, policy_id);
    if (*at == NULL && (*at = cs_calloc(1, sizeof(**at))) != NULL) {
        (*at)->all = w;
        cs_str_cut((*at)->policy_id, sizeof((*at)->policy_id), policy_id);
    }
    struct shore *s = *at;
    if (s != NULL)
        s->requests++;
    pthread_mutex_unlock(&w->lock);
    return s;
}

/* With a third of all in each wave one is signed, one waits for the key, and one is on the way. */
static bool is_ready(const struct shore *s)
{
    const size_t n = s->gathering->n;
    if (s->requests - n < WAVE_FEW && s->sending == 0)
        return true;
    return n == WAVE_MOST || (n >= WAVE_FEW && 3 * n >= s->requests);
}

static void look(struct shore *s)
{
    if (s->gathering != NULL && is_ready(s))
        pthread_cond_signal(&s->gathering->ready);
}

void waves_leave(struct shore *s)
{
    if (s == NULL)
        return;
    struct waves *w = s->all;
    pthread_mutex_lock(&w->lock);
    if (--s->requests > 0) {
        look(s);
    } else {
        *place_of(w, s->policy_id) = s->next;
        cs_free(s);
    }
    pthread_mutex_unlock(&w->lock);
}

static void close_wave(struct shore *s)
{
    s->gathering = NULL;
    s->sending++;
}

/* Called under the lock, returns without it. */
static void lead(struct shore *s, void *rider, wave_sender *send)
{
    struct waves *w = s->all;
    struct wave mine = {.riders = {rider}, .n = 1};
    const int64_t until = cs_monotonic_ms() + w->gather_ms;
    cs_cond_init(&mine.ready);
    /* cppcheck-suppress autoVariables ; the wave is closed before this returns */
    s->gathering = &mine;
    while (s->gathering == &mine && !is_ready(s) && cs_cond_wait(&mine.ready, &w->lock, until))
        continue;
    if (s->gathering == &mine)
        close_wave(s);
    pthread_mutex_unlock(&w->lock);
    pthread_cond_destroy(&mine.ready);
    send(mine.riders, mine.n);
    for (size_t i = 1; i < mine.n; i++)
        sem_post(mine.sent[i]);
    pthread_mutex_lock(&w->lock);
    s->sending--;
    look(s);
    pthread_mutex_unlock(&w->lock);
}

/* Called under the lock, returns without it. */
static void follow(struct shore *s, void *rider)
{
    struct wave *wave = s->gathering;
    sem_t sent;
    sem_init(&sent, 0, 0);
    wave->riders[wave->n] = rider;
    wave->sent[wave->n++] = &sent;
    look(s);
    if (wave->n == WAVE_MOST)
        close_wave(s);
    pthread_mutex_unlock(&s->all->lock);
    while (sem_wait(&sent) != 0)
        continue; /* a signal */
    sem_destroy(&sent);
}

void waves_ride(struct shore *s, void *rider, wave_sender *send)
{
    pthread_mutex_lock(&s->all->lock);
    if (s->gathering == NULL)
        lead(s, rider, send);
    else
        follow(s, rider);
}
