/* Indexes which bundles of the audit log contain records with a given key. For each key in a bundle
 * it stores a mark, the first four bytes of the key's SHA-256. The index is derived from the log
 * and stored next to it. It is only a hint, so callers must check the records that it points to.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "tlog/tile.h"

/* The file consists of this header and one block for each full bundle, in order. A block has the
 * number of marks (2 bytes), a checksum (4 bytes) and the marks (4 bytes each). All numbers are
 * little-endian. */
#define CS_KEY_INDEX_HEAD "CSPLACE1"
enum {
    CS_KEY_INDEX_HEAD_BYTES = 8,
    CS_KEY_INDEX_NAMES = 3, /* maximum number of keys per record */
    CS_KEY_INDEX_MARKS = CS_KEY_INDEX_NAMES * CS_TLOG_TILE
};

/* The marks of the bundle that is being filled. */
struct cs_key_index_marks {
    size_t n;
    uint32_t marks[CS_KEY_INDEX_MARKS];
};

/* Adds the mark of 'key' to 'm', unless it is already there. */
void cs_key_index_add_key(struct cs_key_index_marks *m, struct cs_bytes key);
/* Appends the block for the bundle with the index 'bundle' to 'out'. */
enum cs_rc cs_key_index_append_block(struct cs_buf *out, uint64_t bundle,
                                     const struct cs_key_index_marks *m,
                                     struct cs_err *err) CS_MUST_CHECK;

/* Returns the number of intact blocks at the start of the file, and stores their size including the
 * header in *bytes. Everything after them must be rebuilt. Both results are 0 if the header is
 * wrong. Safe for untrusted input. */
uint64_t cs_key_index_intact_blocks(struct cs_bytes file, size_t *bytes);
/* A block's number and its position in the file. */
struct cs_key_index_block {
    uint64_t bundle;
    uint64_t at;
};
/* Works like cs_key_index_intact_blocks, but trusts the blocks before 'from'. Checks the whole file
 * if 'from' does not name an intact block. Safe for untrusted input. */
uint64_t cs_key_index_whole_from(struct cs_bytes file, struct cs_key_index_block from,
                                 size_t *bytes);
/* Calls 'found' for each bundle that may contain records with 'key', in order. About one bundle in
 * several million is a false positive. Stops at a truncated block, and returns the number of
 * bundles that the file covers. Safe for untrusted input. */
uint64_t cs_key_index_find(struct cs_bytes file, struct cs_bytes key,
                           void (*found)(void *self, uint64_t bundle), void *self);
