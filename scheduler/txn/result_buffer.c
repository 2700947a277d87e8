/* Buffers copies of a few Kafka records; see result_buffer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "result_buffer.h"

#include <string.h>

static bool copy(struct cs_arena *a, struct cs_bytes *b)
{
    if (b->len > 0)
        b->ptr = cs_arena_memdup(a, b->ptr, b->len);
    return b->len == 0 || b->ptr != NULL;
}

bool result_buffer_add(struct result_buffer *h, const struct cs_record *records, size_t n,
                       int64_t now_ms)
{
    if (h->n + n > RESULT_BUFFER_RECORDS)
        return false;
    if (h->n == 0) {
        cs_arena_reset(h->a);
        h->due_ms = now_ms + RESULT_BUFFER_MS;
    }
    for (size_t i = 0; i < n; i++) {
        struct cs_record *r = &h->records[h->n + i];
        *r = records[i];
        r->topic = cs_arena_strdup(h->a, r->topic);
        if (r->topic == NULL || !copy(h->a, &r->key) || !copy(h->a, &r->value))
            return false;
    }
    h->n += n;
    return true;
}

int result_buffer_left_ms(const struct result_buffer *h, int64_t now_ms, int most_ms)
{
    if (h->n == 0 || h->due_ms - now_ms > most_ms)
        return most_ms;
    return h->due_ms > now_ms ? (int)(h->due_ms - now_ms) : 0;
}

bool result_buffer_is_late(const struct result_buffer *h, int64_t now_ms)
{
    return h->n > 0 && now_ms >= h->due_ms + RESULT_BUFFER_MS;
}

size_t result_buffer_move_last(struct cs_record *records, size_t n, const char *topic)
{
    size_t others = 0;
    for (size_t i = 0; i < n; i++) {
        const struct cs_record r = records[i];
        if (strcmp(r.topic, topic) == 0)
            continue;
        memmove(records + others + 1, records + others, (i - others) * sizeof(*records));
        records[others++] = r;
    }
    return others;
}

size_t result_buffer_release(struct result_buffer *h, struct cs_record *records, size_t n)
{
    const size_t held = h->n;
    memmove(records + held, records, n * sizeof(*records));
    memcpy(records, h->records, held * sizeof(*records));
    h->n = 0;
    return held + n;
}
