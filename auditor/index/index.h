/* Maintains the data that the auditor derives from its log: final states for receipts, the key
 * index for searches, and key usage counts. It can be derived again, so it is stored beside the
 * log and not in it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "event_decode.h"
#include "final_states.h"
#include "key_index.h"
#include "log/store.h"
#include "usage/key_usage.h"

struct index;

/* The paths that index_open() needs. */
struct index_options {
    const char *directory;        /* the log directory */
    const char *root;             /* path of root.pub */
    const char *registry;         /* path of the trust registry */
    const struct cs_trust *newer; /* used if it is newer than that file; may be NULL */
};

/* Opens the index files and updates them from the part of the log that they do not cover yet. */
enum cs_rc index_open(const struct index_options *o, struct store *store, struct index **out,
                      struct cs_err *err) CS_MUST_CHECK;
/* Closes the indexes without saving. Accepts NULL. */
void index_close(struct index *x);

/* Adds a record that becomes leaf number 'leaf' to the indexes. */
enum cs_rc index_add(struct index *x, const struct cs_record *r, uint64_t leaf,
                     struct cs_err *err) CS_MUST_CHECK;
/* Writes the pending index entries. Call this once all leaves below 'size' are committed. */
enum cs_rc index_commit(struct index *x, uint64_t size, struct cs_err *err) CS_MUST_CHECK;
/* Saves the usage counts. Counts that were not saved are recomputed at the next start. */
enum cs_rc index_save(struct index *x, struct cs_err *err) CS_MUST_CHECK;

/* Returns the highest version among the root-signed registries in the records added since
 * index_open(), or 0 if there was none. */
uint64_t index_registry(const struct index *x);

/* Returns the index of final states, which 'x' owns. */
const struct final_states *index_finals(const struct index *x);
/* Returns the key index, which 'x' owns. */
const struct key_index *index_places(const struct index *x);
/* Returns the key usage counts, which 'x' owns. */
struct key_usage *index_uses(struct index *x);
