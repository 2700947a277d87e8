/* Keeps state changes in a ring buffer; see event_buffer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "event_buffer.h"

#include "base/clock.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/wait.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum { KEPT = 16384 };

struct event_buffer {
    pthread_mutex_t lock; /* guards everything */
    pthread_cond_t more;
    bool over;
    int partitions;
    int64_t from[EVENT_BUFFER_PARTITIONS]; /* the ring is complete from this offset on */
    int64_t next[EVENT_BUFFER_PARTITIONS];
    uint64_t count; /* items ever added; the ring holds the last KEPT */
    struct event_buffer_item ring[KEPT];
};

struct event_buffer *event_buffer_new(void)
{
    struct event_buffer *n = cs_calloc(1, sizeof(*n));
    if (n == NULL)
        return NULL;
    pthread_mutex_init(&n->lock, NULL);
    cs_cond_init(&n->more);
    return n;
}

void event_buffer_free(struct event_buffer *n)
{
    if (n == NULL)
        return;
    pthread_cond_destroy(&n->more);
    pthread_mutex_destroy(&n->lock);
    cs_free(n);
}

void event_buffer_close(struct event_buffer *n)
{
    pthread_mutex_lock(&n->lock);
    n->over = true;
    pthread_cond_broadcast(&n->more);
    pthread_mutex_unlock(&n->lock);
}

void event_buffer_begin(struct event_buffer *n, int partition, int64_t offset)
{
    if (partition < 0 || partition >= EVENT_BUFFER_PARTITIONS)
        return;
    pthread_mutex_lock(&n->lock);
    n->from[partition] = offset;
    n->next[partition] = offset;
    if (partition >= n->partitions)
        n->partitions = partition + 1;
    pthread_mutex_unlock(&n->lock);
}

void event_buffer_add(struct event_buffer *n, int partition, int64_t offset,
                      const struct event_buffer_item *item)
{
    if (partition < 0 || partition >= EVENT_BUFFER_PARTITIONS)
        return;
    pthread_mutex_lock(&n->lock);
    n->next[partition] = offset + 1;
    if (item != NULL) {
        struct event_buffer_item *place = &n->ring[n->count % KEPT];
        if (n->count >= KEPT) /* the oldest item is overwritten */
            n->from[place->partition] = place->offset + 1;
        *place = *item;
        n->count++;
        pthread_cond_broadcast(&n->more);
    }
    pthread_mutex_unlock(&n->lock);
}

void event_buffer_position(struct event_buffer *n, struct event_position *out)
{
    pthread_mutex_lock(&n->lock);
    out->n = n->partitions;
    memcpy(out->next, n->next, sizeof(out->next));
    out->at = n->count;
    pthread_mutex_unlock(&n->lock);
}

/* Moves the position past dropped events, and returns whether there were any. The caller holds
 * the lock. */
static bool skip_dropped(struct event_buffer *n, struct event_position *p)
{
    bool gone = false;
    for (int i = 0; i < n->partitions; i++) {
        if (i < p->n && p->next[i] >= n->from[i])
            continue;
        gone = gone || i < p->n; /* a partition that is new to the position has no gap */
        p->next[i] = n->from[i];
    }
    p->n = n->partitions;
    return gone;
}

/* Copies the next unread item to *out. The caller holds the lock. */
static bool read_next(struct event_buffer *n, struct event_position *p,
                      struct event_buffer_item *out)
{
    const uint64_t first = n->count > KEPT ? n->count - KEPT : 0;
    if (p->at < first)
        p->at = first;
    while (p->at < n->count) {
        const struct event_buffer_item *one = &n->ring[p->at++ % KEPT];
        if (one->offset < p->next[one->partition])
            continue;
        p->next[one->partition] = one->offset + 1;
        *out = *one;
        return true;
    }
    return false;
}

enum event_buffer_result event_buffer_next(struct event_buffer *n, struct event_position *p,
                                           int timeout_ms, struct event_buffer_item *out)
{
    const int64_t until_ms = cs_monotonic_ms() + timeout_ms;
    enum event_buffer_result answer = EVENT_BUFFER_TIMEOUT;
    pthread_mutex_lock(&n->lock);
    if (skip_dropped(n, p))
        answer = EVENT_BUFFER_MISSED;
    for (bool waits = true; waits && answer == EVENT_BUFFER_TIMEOUT;) {
        if (n->over)
            answer = EVENT_BUFFER_CLOSED;
        else if (read_next(n, p, out))
            answer = EVENT_BUFFER_ITEM;
        else
            waits = cs_cond_wait(&n->more, &n->lock, until_ms);
    }
    pthread_mutex_unlock(&n->lock);
    return answer;
}

bool event_position_parse(const char *text, struct event_position *out)
{
    *out = (struct event_position){.n = 0};
    while (*text >= '0' && *text <= '9' && out->n < EVENT_BUFFER_PARTITIONS) {
        char *end = NULL;
        out->next[out->n++] = strtoll(text, &end, 10);
        if (*end == '\0')
            return true;
        text = *end == '.' ? end + 1 : end;
        if (*end != '.')
            return false;
    }
    return false;
}

void event_position_format(const struct event_position *p, char out[EVENT_POSITION_TEXT])
{
    size_t len = 0;
    out[0] = '\0';
    for (int i = 0; i < p->n; i++) {
        cs_ignore(cs_strf(out + len, EVENT_POSITION_TEXT - len, NULL, "%s%lld", i == 0 ? "" : ".",
                          (long long)p->next[i]),
                  "there is room for all");
        len += strlen(out + len);
    }
}
