/* Merges the entries of several sources; see page.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "page.h"

#include <stdio.h>
#include <string.h>

/* Returns a positive number if 'a' is newer than 'b'. */
static int compare(const struct query_cursor *a, const struct query_cursor *b)
{
    if (a->at_ms != b->at_ms)
        return a->at_ms > b->at_ms ? 1 : -1;
    return strcmp(a->id, b->id);
}

struct query_cursor activity_position(int64_t at_ms, const char *id)
{
    struct query_cursor position = {.at_ms = at_ms};
    snprintf(position.id, sizeof(position.id), "%.36s", id);
    return position;
}

bool activity_page_wants(const struct activity_page *p, const struct query_cursor *position)
{
    return !p->more || compare(position, &p->last) >= 0;
}

void activity_page_end_at(struct activity_page *p, const struct query_cursor *position)
{
    if (!activity_page_wants(p, position))
        return;
    p->last = *position;
    p->more = true;
    while (p->n > 0 && compare(&p->entries[p->n - 1].position, &p->last) < 0)
        json_decref(p->entries[--p->n].json);
}

void activity_page_add(struct activity_page *p, const struct activity_entry *entry)
{
    size_t at = p->n;
    while (at > 0 && compare(&p->entries[at - 1].position, &entry->position) < 0)
        at--;
    if (!activity_page_wants(p, &entry->position) ||
        (at > 0 && compare(&p->entries[at - 1].position, &entry->position) == 0)) {
        json_decref(entry->json);
        return;
    }
    memmove(&p->entries[at + 1], &p->entries[at], (p->n - at) * sizeof(p->entries[0]));
    p->entries[at] = *entry;
    if (++p->n > p->limit)
        activity_page_end_at(p, &p->entries[p->limit - 1].position);
}

void activity_page_done(struct activity_page *p)
{
    while (p->n > 0)
        json_decref(p->entries[--p->n].json);
}
