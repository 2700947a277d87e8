/* Signers' results that wait a moment for others, to share a transaction: one costs as much as ten
 * records in it. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "port/bus.h"

enum { HOLD_RECORDS = 16, HOLD_MS = 40, HOLD_ARENA = 2 << 20 };

/* Begins as zeros, with an arena of HOLD_ARENA bytes. */
struct hold {
    struct cs_arena *a;
    struct cs_record records[HOLD_RECORDS]; /* in their order */
    size_t n;
    int64_t due_ms;
};

/* Copies all of them, or none: false when there is no room. */
bool hold_add(struct hold *h, const struct cs_record *records, size_t n, int64_t now_ms);
/* How long its records may still wait, 'most_ms' at most. */
int hold_left_ms(const struct hold *h, int64_t now_ms, int most_ms);
/* Whether what it holds has waited twice its time. */
bool hold_is_late(const struct hold *h, int64_t now_ms);
/* Moves the records of that topic behind the others, each kind in its order. Returns how many the
 * others are. */
size_t hold_put_last(struct cs_record *records, size_t n, const char *topic);
/* Puts what it holds before the n records; there is room for HOLD_RECORDS more. Returns how many
 * they are then. They stay readable until the next hold_add. */
size_t hold_release(struct hold *h, struct cs_record *records, size_t n);
