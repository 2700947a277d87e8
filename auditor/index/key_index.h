/* Indexes which bundles of the log contain records with a given Kafka key, so that the history
 * of one request can be read without reading the whole log. The index is a file beside the log
 * and is derived from it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/bus.h"

struct key_index;

/* The file is synced after this many bundles. A start checks only what was written since then. */
enum { PLACES_SYNC_BUNDLES = 256 };

/* Opens or creates the file 'places' in the directory. 'size' is the log's leaf count. A
 * truncated last block is dropped, and a file that covers more leaves than the log has is reset.
 * The caller adds the missing leaves again. */
enum cs_rc key_index_open(const char *directory, uint64_t size, struct key_index **out,
                          struct cs_err *err) CS_MUST_CHECK;
/* Closes the index. Accepts NULL. */
void key_index_close(struct key_index *p);

/* Returns the number of leaves that are indexed. Only full bundles are counted. */
uint64_t key_index_through(const struct key_index *p);
/* Adds the record that is leaf number 'leaf'. The caller must add every leaf from
 * key_index_through() on, in order. */
enum cs_rc key_index_add(struct key_index *p, const struct cs_record *r, uint64_t leaf,
                         struct cs_err *err) CS_MUST_CHECK;
/* Writes the pending blocks. Call this once their leaves are committed to the log. It rarely
 * calls fsync, because blocks lost in a power failure are derived again. Returns CS_RETRY on an
 * I/O error. */
enum cs_rc key_index_commit(struct key_index *p, struct cs_err *err) CS_MUST_CHECK;

/* Appends lines of text to 'out': first the number of leaves that the index covers, then the
 * number of each bundle that may contain the key. The client must search later leaves itself.
 * Any thread may call this. Returns CS_LIMIT if 'out' is too small. */
enum cs_rc key_index_find(const struct key_index *p, const char *key, struct cs_buf *out,
                          struct cs_err *err) CS_MUST_CHECK;
