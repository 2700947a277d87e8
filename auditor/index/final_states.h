/* Indexes the leaf that holds each request's final state, so that a receipt can be served
 * without reading the log. The index is one file beside the log and is derived from it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "trust/opener.h"

struct final_states;

/* Opens or creates the file 'finals' in the directory. 'size' is the log's leaf count. A file
 * that covers more leaves is reset, because the log may have grown differently since. */
enum cs_rc final_states_open(const char *directory, uint64_t size, struct final_states **out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Closes the index. Accepts NULL. */
void final_states_close(struct final_states *f);

/* Returns the number of leaves that the file is certain to cover. Later leaves may be added
 * again. */
uint64_t final_states_through(const struct final_states *f);
/* Buffers an entry for the leaf if the event is a request's final state. */
enum cs_rc final_states_add(struct final_states *f, const struct cs_event *e, uint64_t leaf,
                            struct cs_err *err) CS_MUST_CHECK;
/* Writes the buffered entries and records that all leaves below 'through' are covered. Does not
 * call fsync, because entries lost in a power failure are derived again. Returns CS_RETRY on an
 * I/O error. */
enum cs_rc final_states_commit(struct final_states *f, uint64_t through,
                               struct cs_err *err) CS_MUST_CHECK;

/* Finds the leaf with the final state of the request (a UUID). Returns false if there is none.
 * Any thread may call this. */
bool final_states_find(const struct final_states *f, const char *request_id, uint64_t *leaf);
