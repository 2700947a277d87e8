/* Builds one page of activity from several tables. Each source adds its newest entries, and the
 * page keeps the newest of them all. A source that stops before its last row marks that position,
 * and the page then ends there, so that paging never skips an entry.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/query.h"

#include <jansson.h>
#include <stddef.h>

enum { ACTIVITY_PAGE_MAX = 200 };

/* One entry. The strings are borrowed. */
struct activity_entry {
    struct query_cursor position;
    json_t *json;
    const char *key; /* the Kafka key of its event; NULL if the event is not published yet */
    const char *event_id;
};

/* Set 'limit' and zero the other members. */
struct activity_page {
    size_t limit;                                         /* at most ACTIVITY_PAGE_MAX */
    struct activity_entry entries[ACTIVITY_PAGE_MAX + 1]; /* newest first */
    size_t n;
    bool more;                /* older entries may exist */
    struct query_cursor last; /* if 'more' is set, the next page starts after this position */
};

/* Returns the position of a row. */
struct query_cursor activity_position(int64_t at_ms, const char *id);
/* Returns whether an entry at this position would be on the page. */
bool activity_page_wants(const struct activity_page *p, const struct query_cursor *position);
/* Adds an entry and takes ownership of its JSON. Duplicates and entries that are too old are
 * released. */
void activity_page_add(struct activity_page *p, const struct activity_entry *entry);
/* Ends the page at this position, inclusive, because a source has not read its older rows. */
void activity_page_end_at(struct activity_page *p, const struct query_cursor *position);
/* Releases all entries. */
void activity_page_done(struct activity_page *p);
