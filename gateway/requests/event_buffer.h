/* Buffers the most recent request state changes from cs.events. A client can resume from its
 * position at any gateway, and learns if that position is too old. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"

#include <stdbool.h>
#include <stdint.h>

enum {
    NEWS_PARTITIONS = 64,
    NEWS_TAIL = 1000
}; /* the tail is the records per partition that are loaded at startup */

/* One state change, and its position in cs.events. */
struct news_item {
    int partition;
    int64_t offset;
    int64_t at_ms;
    int state; /* cs.events.State */
    char organization[CS_UUID_TEXT];
    char request[CS_UUID_TEXT];
    char project[CS_UUID_TEXT];
    char policy[CS_UUID_TEXT];
    char submitter[CS_UUID_TEXT];
};

/* A reader's position: the next offset in each partition. */
struct news_place {
    int64_t next[NEWS_PARTITIONS];
    int n;
    uint64_t at; /* index in this gateway's buffer; 0 if not known yet */
};
enum { NEWS_PLACE_TEXT = NEWS_PARTITIONS * 21 };
/* Parses a position such as "17.0.4093", which is valid at every gateway. Returns false for
 * malformed text. */
bool news_place_parse(const char *text, struct news_place *out);
/* Writes a position as text. */
void news_place_format(const struct news_place *p, char out[NEWS_PLACE_TEXT]);

struct news;

/* Returns an empty buffer, or NULL without memory. */
struct news *news_new(void);
/* Frees the buffer. Accepts NULL. */
void news_free(struct news *n);
/* Wakes all readers and makes event_buffer_next return EVENT_BUFFER_CLOSED. */
void news_end(struct news *n);

/* Sets the offset at which reading of a partition starts. Only the consumer thread calls it. */
void news_begin(struct news *n, int partition, int64_t offset);
/* Adds a record. The consumer thread calls it for every record, in order. 'item' is NULL if the
 * record is not a state change. */
void news_add(struct news *n, int partition, int64_t offset, const struct news_item *item);

/* Stores the position after the newest record in *out. */
void news_now(struct news *n, struct news_place *out);
/* The result of a read: an event, a timeout, a gap, or shutdown. */
enum news_answer { NEWS_ONE, NEWS_NONE, NEWS_MISSED, NEWS_OVER };
/* Waits up to 'timeout_ms' for the next event after *p, copies it to *out and advances *p.
 * EVENT_BUFFER_MISSED means that events after *p were already dropped; *p is then moved past the
 * gap. */
enum news_answer news_next(struct news *n, struct news_place *p, int timeout_ms,
                           struct news_item *out);
