/* Sorts a batch of records by timestamp; see time_order.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "time_order.h"

#include <stdlib.h>
#include <string.h>

/* A record and its sort time. That time is never earlier than that of the previous record of the
 * same partition. */
struct timed_record {
    struct cs_record r;
    int64_t at_ms;
    size_t i;
};

static int compare(const void *a, const void *b)
{
    const struct timed_record *x = a;
    const struct timed_record *y = b;
    if (x->at_ms != y->at_ms)
        return x->at_ms < y->at_ms ? -1 : 1;
    return x->i < y->i ? -1 : 1;
}

/* Returns the previous record of the same partition, or NULL. It is usually the adjacent one. */
static const struct timed_record *previous_in_partition(const struct timed_record *all, size_t i)
{
    for (size_t k = i; k > 0; k--) {
        const struct timed_record *p = &all[k - 1];
        if (p->r.partition == all[i].r.partition && strcmp(p->r.topic, all[i].r.topic) == 0)
            return p;
    }
    return NULL;
}

void order_by_time(struct cs_record *records, size_t n)
{
    static struct timed_record all[ORDER_MOST]; /* only one thread calls this */
    if (n > ORDER_MOST)
        return;
    for (size_t i = 0; i < n; i++) {
        all[i] = (struct timed_record){.r = records[i], .at_ms = records[i].timestamp_ms, .i = i};
        const struct timed_record *p = previous_in_partition(all, i);
        if (p != NULL && p->at_ms > all[i].at_ms)
            all[i].at_ms = p->at_ms;
    }
    qsort(all, n, sizeof(all[0]), compare);
    for (size_t i = 0; i < n; i++)
        records[i] = all[i].r;
}
