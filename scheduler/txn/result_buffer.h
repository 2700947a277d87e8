/* Buffers signers' results briefly so that several share one database transaction. A transaction
 * costs about as much as ten records in it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "port/bus.h"

/* The buffer's capacity, the normal delay, and the size of its arena. */
enum { RESULT_BUFFER_RECORDS = 16, RESULT_BUFFER_MS = 40, RESULT_BUFFER_ARENA = 2 << 20 };

/* Zero the struct, then set 'a' to an arena of RESULT_BUFFER_ARENA bytes. */
struct result_buffer {
    struct cs_arena *a;
    struct cs_record records[RESULT_BUFFER_RECORDS]; /* in order of arrival */
    size_t n;
    int64_t due_ms;
};

/* Copies the n records into the buffer. Returns false and adds none if they do not all fit. */
bool result_buffer_add(struct result_buffer *h, const struct cs_record *records, size_t n,
                       int64_t now_ms);
/* Returns the time until the buffered records are due, capped at 'most_ms'. Returns 'most_ms' if
 * the buffer is empty. */
int result_buffer_left_ms(const struct result_buffer *h, int64_t now_ms, int most_ms);
/* Returns whether the oldest buffered record has waited twice RESULT_BUFFER_MS. */
bool result_buffer_is_late(const struct result_buffer *h, int64_t now_ms);
/* Moves the records of 'topic' to the end of the array, keeping the order within both groups.
 * Returns the number of other records. */
size_t result_buffer_move_last(struct cs_record *records, size_t n, const char *topic);
/* Empties the buffer by inserting its records before the n in 'records', which must have room
 * for RESULT_BUFFER_RECORDS more. Returns the new count. The inserted records stay valid until
 * the next result_buffer_add. */
size_t result_buffer_release(struct result_buffer *h, struct cs_record *records, size_t n);
