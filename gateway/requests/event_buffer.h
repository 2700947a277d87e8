/* Buffers the most recent request state changes from cs.events. A client can resume from its
 * position at any gateway, and learns if that position is too old. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"

#include <stdbool.h>
#include <stdint.h>

enum {
    EVENT_BUFFER_PARTITIONS = 64,
    EVENT_BUFFER_TAIL = 1000
}; /* the tail is the records per partition that are loaded at startup */

/* One state change, and its position in cs.events. */
struct event_buffer_item {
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
struct event_position {
    int64_t next[EVENT_BUFFER_PARTITIONS];
    int n;
    uint64_t at; /* index in this gateway's buffer; 0 if not known yet */
};
enum { EVENT_POSITION_TEXT = EVENT_BUFFER_PARTITIONS * 21 };
/* Parses a position such as "17.0.4093", which is valid at every gateway. Returns false for
 * malformed text. */
bool event_position_parse(const char *text, struct event_position *out);
/* Writes a position as text. */
void event_position_format(const struct event_position *p, char out[EVENT_POSITION_TEXT]);

struct event_buffer;

/* Returns an empty buffer, or NULL without memory. */
struct event_buffer *event_buffer_new(void);
/* Frees the buffer. Accepts NULL. */
void event_buffer_free(struct event_buffer *n);
/* Wakes all readers and makes event_buffer_next return EVENT_BUFFER_CLOSED. */
void event_buffer_close(struct event_buffer *n);

/* Sets the offset at which reading of a partition starts. Only the consumer thread calls it. */
void event_buffer_begin(struct event_buffer *n, int partition, int64_t offset);
/* Adds a record. The consumer thread calls it for every record, in order. 'item' is NULL if the
 * record is not a state change. */
void event_buffer_add(struct event_buffer *n, int partition, int64_t offset,
                      const struct event_buffer_item *item);

/* Stores the position after the newest record in *out. */
void event_buffer_position(struct event_buffer *n, struct event_position *out);
/* The result of a read: an event, a timeout, a gap, or shutdown. */
enum event_buffer_result {
    EVENT_BUFFER_ITEM,
    EVENT_BUFFER_TIMEOUT,
    EVENT_BUFFER_MISSED,
    EVENT_BUFFER_CLOSED
};
/* Waits up to 'timeout_ms' for the next event after *p, copies it to *out and advances *p.
 * EVENT_BUFFER_MISSED means that events after *p were already dropped; *p is then moved past the
 * gap. */
enum event_buffer_result event_buffer_next(struct event_buffer *n, struct event_position *p,
                                           int timeout_ms, struct event_buffer_item *out);
