/* Copies the blobs of one store to another, several at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "copy.h"

enum { MOVE_MAX_THREADS = 64 };

struct move_plan {
    struct copy_route route;
    const char *journal_file; /* "": every blob is compared */
    const char *names_file;   /* one name per line; "": all blobs of the source */
    int threads;
};

/* Returns false for the temporary files of a store, which a move leaves out. */
bool move_is_selected(const char *name);

/* Runs the move. Prints a summary on standard output, and progress and each failure on standard
 * error. Continues after a failed blob, unless a store is unavailable. Returns CS_OK only if no
 * blob failed. */
enum cs_rc move_run(const struct move_plan *plan, struct cs_err *err) CS_MUST_CHECK;
