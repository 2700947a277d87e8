/* Records the progress of `resign` in a file, so that an interrupted run can resume.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <jansson.h>
#include <stdbool.h>

/* An open journal. The file has one JSON object per line. The first line holds the selection's
 * options. Each later line holds the changed members of one item, identified by "original".
 * Every write is synced before the run continues. A partial last line, left by a killed process,
 * is removed on opening. */
struct resign_journal;

/* Opens and locks the journal. *items receives the saved items (original id -> members, in
 * order), or NULL if the file does not exist. Returns CS_CONFLICT if the journal is damaged,
 * belongs to another selection, or is in use. */
enum cs_rc resign_journal_open(const char *path, const json_t *selection,
                               struct resign_journal **out, json_t **items,
                               struct cs_err *err) CS_MUST_CHECK;
/* Atomically creates a journal with these items, and opens it. */
enum cs_rc resign_journal_begin(const char *path, const json_t *selection, json_t *items,
                                struct resign_journal **out, struct cs_err *err) CS_MUST_CHECK;
/* Sets members of an item, in memory and on disk. Takes ownership of 'members'. */
enum cs_rc resign_journal_set(struct resign_journal *j, json_t *item, json_t *members,
                              struct cs_err *err) CS_MUST_CHECK;
/* Unlocks and closes the journal. Accepts NULL. */
void resign_journal_close(struct resign_journal *j);
/* Closes *j and sets it to NULL, for CS_AUTO. */
void resign_journal_freep(struct resign_journal **j);

/* Formats a selection as its options, such as "--certificate release --since 2026-01-31". */
enum cs_rc resign_selection_text(const json_t *selection, char *out, size_t size,
                                 struct cs_err *err) CS_MUST_CHECK;
