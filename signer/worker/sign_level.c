/* Signs one level of an artifact on several threads. Each thread takes a batch of items, has
 * keyd sign it and then gets its timestamps. So the HSM signs one batch while the TSA handles
 * another.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sign_batch.h"

enum { TIMESTAMP_THREADS = 2, MAX_THREADS = 18 };

/* The state that the threads share. s->lock guards it. */
struct level {
    struct signing *s;
    unsigned number;
    size_t next;          /* the item index at which the next batch starts */
    size_t keys;          /* number of keyd processes, and so the limit for 'signing' */
    size_t signing;       /* batches that are being signed */
    pthread_cond_t ended; /* signaled when a batch has been signed */
    enum cs_rc rc;        /* the first failure; no batch starts after it */
    struct cs_err err;
};

static bool next_batch(struct level *l, struct sign_batch *t)
{
    if (l->rc != CS_OK)
        return false;
    t->n = cs_authorized_together(l->s->authorized, l->number, l->next, t->at);
    if (t->n > 0)
        l->next = t->at[t->n - 1] + 1;
    return t->n > 0;
}

static enum cs_rc sign_and_stamp(struct level *l, const struct sign_batch *t, struct cs_err *err)
{
    struct signing *s = l->s;
    while (l->signing == l->keys && l->rc == CS_OK)
        pthread_cond_wait(&l->ended, &s->lock);
    if (l->rc != CS_OK)
        return l->rc;
    l->signing++;
    const enum cs_rc rc = sign_batch_sign(s, t, err);
    l->signing--;
    pthread_cond_broadcast(&l->ended);
    CS_TRY(rc);
    return s->artifact >= 0 ? sign_batch_timestamp(s, t, err) : CS_OK;
}

static void *level_thread(void *ctx)
{
    struct level *l = ctx;
    struct sign_batch t;
    pthread_mutex_lock(&l->s->lock);
    while (next_batch(l, &t)) {
        struct cs_err err = {0};
        const enum cs_rc rc = sign_and_stamp(l, &t, &err);
        if (rc == CS_OK || l->rc != CS_OK)
            continue;
        l->rc = rc; /* set before unlocking, so that waiting threads see the failure */
        l->err = err;
    }
    pthread_mutex_unlock(&l->s->lock);
    return NULL;
}

/* Starts at most one thread per batch. The calling thread is one of them, and does all the work
 * if no other thread starts. */
static void run_threads(struct level *l)
{
    pthread_t threads[MAX_THREADS];
    struct sign_batch t;
    size_t n = 0;
    size_t from = 0;
    while (n < l->keys + TIMESTAMP_THREADS && n <= MAX_THREADS) {
        t.n = cs_authorized_together(l->s->authorized, l->number, from, t.at);
        if (t.n == 0)
            break;
        from = t.at[t.n - 1] + 1;
        if (n > 0 && pthread_create(&threads[n - 1], NULL, level_thread, l) != 0)
            break;
        n++;
    }
    level_thread(l);
    while (n > 1)
        pthread_join(threads[--n - 1], NULL);
}

enum cs_rc made_level(struct signing *s, unsigned level, struct cs_err *err)
{
    struct level l = {.s = s, .number = level, .keys = keyd_client_count(s->h->w->keyd)};
    pthread_cond_init(&l.ended, NULL);
    s->below = s->n_envelopes;
    run_threads(&l);
    pthread_cond_destroy(&l.ended);
    if (l.rc != CS_OK) {
        *err = l.err;
        return l.rc;
    }
    for (size_t i = 0; i < s->n; i++) {
        if (s->items[i].level == level)
            s->made[i] = s->made[s->items[i].same_as];
    }
    return CS_OK;
}
