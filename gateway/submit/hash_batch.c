/* Batches hash requests; see hash_batch.h. The first request of a batch is its leader: it waits for
 * the others and sends them all.
 * SPDX-License-Identifier: Apache-2.0 */
#include "hash_batch.h"

#include "base/clock.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "base/wait.h"

#include <pthread.h>
#include <semaphore.h>
#include <string.h>

/* A batch. It lives on its leader's stack. */
struct batch {
    void *entries[HASH_BATCH_MAX];
    sem_t *sent[HASH_BATCH_MAX]; /* on the followers' stacks */
    size_t n;
    pthread_cond_t ready;
};

struct hash_batch_queue {
    struct hash_batch_queue *next;
    struct hash_batcher *all;
    char policy_id[CS_UUID_TEXT];
    size_t requests;         /* being collected or in progress */
    struct batch *gathering; /* the open batch, or NULL */
    unsigned sending;        /* the number of batches being sent */
};

struct hash_batcher {
    pthread_mutex_t lock; /* guards the queues and their open batches */
    struct hash_batch_queue *queues;
    int gather_ms;
};

struct hash_batcher *hash_batch_new(int gather_ms)
{
    struct hash_batcher *w = cs_calloc(1, sizeof(*w));
    if (w != NULL) {
        pthread_mutex_init(&w->lock, NULL);
        w->gather_ms = gather_ms;
    }
    return w;
}

void hash_batch_free(struct hash_batcher *w)
{
    if (w != NULL)
        pthread_mutex_destroy(&w->lock);
    cs_free(w);
}

static struct hash_batch_queue **find_queue(struct hash_batcher *w, const char *policy_id)
{
    struct hash_batch_queue **at = &w->queues;
    while (*at != NULL && strcmp((*at)->policy_id, policy_id) != 0)
        at = &(*at)->next;
    return at;
}

struct hash_batch_queue *hash_batch_enter(struct hash_batcher *w, const char *policy_id)
{
    pthread_mutex_lock(&w->lock);
    struct hash_batch_queue **at = find_queue(w, policy_id);
    if (*at == NULL && (*at = cs_calloc(1, sizeof(**at))) != NULL) {
        (*at)->all = w;
        cs_str_cut((*at)->policy_id, sizeof((*at)->policy_id), policy_id);
    }
    struct hash_batch_queue *s = *at;
    if (s != NULL)
        s->requests++;
    pthread_mutex_unlock(&w->lock);
    return s;
}

/* A batch aims at a third of the requests in progress: one batch is being signed, one waits for
 * the key, and one is in transit. */
static bool is_ready(const struct hash_batch_queue *s)
{
    const size_t n = s->gathering->n;
    if (s->requests - n < HASH_BATCH_THRESHOLD && s->sending == 0)
        return true;
    return n == HASH_BATCH_MAX || (n >= HASH_BATCH_THRESHOLD && 3 * n >= s->requests);
}

static void wake_leader_if_ready(struct hash_batch_queue *s)
{
    if (s->gathering != NULL && is_ready(s))
        pthread_cond_signal(&s->gathering->ready);
}

void hash_batch_leave(struct hash_batch_queue *s)
{
    if (s == NULL)
        return;
    struct hash_batcher *w = s->all;
    pthread_mutex_lock(&w->lock);
    if (--s->requests > 0) {
        wake_leader_if_ready(s);
    } else {
        *find_queue(w, s->policy_id) = s->next;
        cs_free(s);
    }
    pthread_mutex_unlock(&w->lock);
}

static void close_batch(struct hash_batch_queue *s)
{
    s->gathering = NULL;
    s->sending++;
}

/* Opens a batch, waits for it to fill, and sends it. Called with the lock held; releases it. */
static void lead(struct hash_batch_queue *s, void *entry, hash_batch_sender *send)
{
    struct hash_batcher *w = s->all;
    struct batch mine = {.entries = {entry}, .n = 1};
    const int64_t until = cs_monotonic_ms() + w->gather_ms;
    cs_cond_init(&mine.ready);
    /* cppcheck-suppress autoVariables ; the batch is closed before this returns */
    s->gathering = &mine;
    while (s->gathering == &mine && !is_ready(s) && cs_cond_wait(&mine.ready, &w->lock, until))
        continue;
    if (s->gathering == &mine)
        close_batch(s);
    pthread_mutex_unlock(&w->lock);
    pthread_cond_destroy(&mine.ready);
    send(mine.entries, mine.n);
    for (size_t i = 1; i < mine.n; i++)
        sem_post(mine.sent[i]);
    pthread_mutex_lock(&w->lock);
    s->sending--;
    wake_leader_if_ready(s);
    pthread_mutex_unlock(&w->lock);
}

/* Joins the open batch and waits until it is sent. Called with the lock held; releases it. */
static void follow(struct hash_batch_queue *s, void *entry)
{
    struct batch *batch = s->gathering;
    sem_t sent;
    sem_init(&sent, 0, 0);
    batch->entries[batch->n] = entry;
    batch->sent[batch->n++] = &sent;
    wake_leader_if_ready(s);
    if (batch->n == HASH_BATCH_MAX)
        close_batch(s);
    pthread_mutex_unlock(&s->all->lock);
    while (sem_wait(&sent) != 0)
        continue; /* interrupted by a signal */
    sem_destroy(&sent);
}

void hash_batch_add(struct hash_batch_queue *s, void *entry, hash_batch_sender *send)
{
    pthread_mutex_lock(&s->all->lock);
    if (s->gathering == NULL)
        lead(s, entry, send);
    else
        follow(s, entry);
}
