/* Sorts the records that an audit must match up at its end, such as a write-ahead record and its
 * signature, or evidence and its events.
 *
 * The caller adds fixed-size marks and later visits them grouped by key. Large sets are sorted
 * on disk, so memory use is nearly independent of the size of the log.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_report.h"
#include "audit_resume_file.h"

enum { AUDIT_DISK_SORT_KEY = 32 };

/* One record to sort. Marks with the same key belong together. */
struct audit_mark {
    uint8_t key[AUDIT_DISK_SORT_KEY];
    uint64_t leaf;
    int64_t offset;
    int64_t at_ms;
    uint64_t detail;
    int32_t partition;
    uint16_t topic; /* index into the sorter's topic names */
    uint8_t kind;   /* defined by the caller */
};

struct audit_disk_sort;

/* Returns an empty sorter, or NULL without memory. Its temporary files are created in TMPDIR and
 * unlinked at once. */
struct audit_disk_sort *audit_disk_sort_new(void);
/* Frees the sorter. Accepts NULL. */
void audit_disk_sort_free(struct audit_disk_sort *l);

/* Adds a copy of the mark. The caller sets key, kind, detail and at_ms; the other members are
 * filled from 'where'. Returns CS_NOMEM, or CS_RETRY if the temporary file cannot be written. */
enum cs_rc audit_disk_sort_add(struct audit_disk_sort *l, const struct audit_mark *mark,
                               const struct audit_place *where, struct cs_err *err) CS_MUST_CHECK;
/* Derives a key from text with SHA-256. */
void audit_disk_sort_key(const char *text, uint8_t out[AUDIT_DISK_SORT_KEY]);
/* Returns an eight-byte hash of the text, for a mark's 'detail'. */
uint64_t audit_disk_sort_detail(const char *text);
/* Returns the mark's position in the log. The topic name is borrowed from the sorter. */
struct audit_place audit_disk_sort_place(const struct audit_disk_sort *l,
                                         const struct audit_mark *m);

/* Calls fn once for each mark, ordered by key and then by leaf. 'last' is true for the final
 * mark of a key. */
enum cs_rc audit_disk_sort_each(struct audit_disk_sort *l,
                                void (*fn)(void *ctx, const struct audit_mark *m, bool last),
                                void *ctx, struct cs_err *err) CS_MUST_CHECK;

/* --- resuming in a later audit ---------------------------------------------------------------- */

/* Enables audit_disk_sort_keep and audit_disk_sort_close. Call it before audit_disk_sort_each. */
void audit_disk_sort_enable_resume(struct audit_disk_sort *l);
/* Saves the mark, so that the next audit visits it again. Call it from the callback of
 * audit_disk_sort_each, in the order of the visits. */
void audit_disk_sort_keep(struct audit_disk_sort *l, const struct audit_mark *m);
/* Saves one summary mark in place of all marks with this key. The summary has m's detail, the
 * kind passed to audit_disk_sort_state, and no time or position. */
void audit_disk_sort_close(struct audit_disk_sort *l, const struct audit_mark *m);
/* Writes the kept and closed marks, or restores them into an empty sorter. 'closed' is the kind
 * that summary marks get. */
void audit_disk_sort_state(struct audit_disk_sort *l, struct audit_resume_file *s, uint8_t closed);
/* Returns whether an earlier audit closed this key. */
bool audit_disk_sort_closed(const struct audit_disk_sort *l,
                            const uint8_t key[AUDIT_DISK_SORT_KEY]);
