/* Records in a file which blobs a move has verified, so that a later run can skip them. A record
 * counts only while the blob has the recorded size and time in both stores.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/blobs.h"

struct journal;

/* Reads the journal at 'path'. With 'writable', a missing file is created. If 'path' is "", the
 * journal is empty and records nothing. Returns CS_INVALID if the file is not a journal. */
enum cs_rc journal_open(const char *path, bool writable, struct journal **out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Closes *journal, which may be NULL, for CS_AUTO. */
void journal_freep(struct journal **journal);

/* Lists 'target' to find the records that still count. Sets *n_blobs to the number of blobs there
 * that 'is_selected' accepts. */
enum cs_rc journal_compare(struct journal *journal, struct cs_blobs *target,
                           bool (*is_selected)(const char *name), uint64_t *n_blobs,
                           struct cs_err *err) CS_MUST_CHECK;
/* Returns true if the blob 'name' was verified and is unchanged. Call journal_compare first. */
bool journal_has(const struct journal *journal, const char *name,
                 const struct cs_blob_info *in_source);
/* Records that the blob 'name' has the same contents in both stores. Thread-safe. */
enum cs_rc journal_add(const struct journal *journal, const char *name,
                       const struct cs_blob_info *in_source, const struct cs_blob_info *in_target,
                       struct cs_err *err) CS_MUST_CHECK;
