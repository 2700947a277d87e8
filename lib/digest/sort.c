/* Sorts arrays of indexes and compares byte strings; see walk.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "walk.h"

#include <stdlib.h>
#include <string.h>

static int in_order(const void *a, const void *b, void *by)
{
    const struct second_order *o = by;
    return o->compare(o->ctx, *(const uint32_t *)a, *(const uint32_t *)b);
}

void second_sort(uint32_t *at, size_t n, struct second_order by)
{
    if (n > 1)
        qsort_r(at, n, sizeof(*at), in_order, &by);
}

int second_compare(struct cs_bytes a, struct cs_bytes b)
{
    const size_t n = a.len < b.len ? a.len : b.len;
    const int c = n == 0 ? 0 : memcmp(a.ptr, b.ptr, n);
    return c != 0 ? c : a.len < b.len ? -1 : a.len > b.len;
}
