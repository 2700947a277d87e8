/* Finds a small set of path patterns that covers many files. Private to lib/plan.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "detect.h"

/* One pattern. 'note' is the note of the first file that it matches. */
struct group {
    const char *pattern;
    size_t n; /* number of files that it matches */
    const char *note;
};

/* Selects the files with one element and one action. */
struct group_filter {
    const char *element;
    enum detect_action fate;
    bool holds; /* required result of detect_has_content() */
};
/* Returns in *out, allocated in 'a', *n patterns that match each file selected by 'of' exactly once
 * and no other file of 'archive'. Patterns use folder and extension where possible, have "*" for
 * version numbers, and are in archive order. Returns CS_LIMIT ("suggest.path") if a path is too
 * long. */
enum cs_rc group_files(const struct detected_file *archive, const struct group_filter *of,
                       struct cs_arena *a, struct group **out, size_t *n,
                       struct cs_err *err) CS_MUST_CHECK;
/* Returns in *out a pattern that matches only file i of 'archive'. Fails like group_files(). */
enum cs_rc group_name(const struct detected_file *archive, size_t i, struct cs_arena *a,
                      const char **out, struct cs_err *err) CS_MUST_CHECK;
