/* Where the records of a key are: which bundles of a log hold some, in four bytes for each. Made
 * from the log and beside it; whoever uses it checks what he finds there.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "tlog/tile.h"

/* The file is this head and one block for each full bundle, in their order: the number of marks (2
 * bytes), a check of the block (4), the marks (4 each), least significant byte first. */
#define CS_PLACES_HEAD "CSPLACE1"
enum {
    CS_PLACES_HEAD_BYTES = 8,
    CS_PLACES_NAMES = 3, /* that one record may be found by */
    CS_PLACES_MARKS = CS_PLACES_NAMES * CS_TLOG_TILE
};

/* The marks of the bundle that is being filled. */
struct cs_places_marks {
    size_t n;
    uint32_t marks[CS_PLACES_MARKS];
};

/* Twice the same key is one mark. */
void cs_places_note(struct cs_places_marks *m, struct cs_bytes key);
/* Appends the block of the bundle with that index. */
enum cs_rc cs_places_add(struct cs_buf *out, uint64_t bundle, const struct cs_places_marks *m,
                         struct cs_err *err) CS_MUST_CHECK;

/* How many blocks, and bytes with the head, are whole: what stands behind them is to be made again.
 * Both 0 when it is no such file. Total on hostile input. */
uint64_t cs_places_whole(struct cs_bytes file, size_t *bytes);
/* A block's number and its position in the file. */
struct cs_places_block {
    uint64_t bundle;
    uint64_t at;
};
/* Works like cs_places_whole, but trusts the blocks before 'from'. Checks the whole file if 'from'
 * does not name an intact block. Total on hostile input. */
uint64_t cs_places_whole_from(struct cs_bytes file, struct cs_places_block from, size_t *bytes);
/* Tells each bundle that may hold records of the key, in order (one in millions does not), and
 * returns how many bundles the file speaks of. Stops at what is cut. Total on hostile input. */
uint64_t cs_places_find(struct cs_bytes file, struct cs_bytes key,
                        void (*found)(void *self, uint64_t bundle), void *self);
