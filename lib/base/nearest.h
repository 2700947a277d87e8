/* Suggests a correction for a mistyped name, for "Did you mean ...?" messages.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stddef.h>

/* The best match so far. Initialize it with {.typed = text}, then call cs_nearest_try() for each
 * candidate. */
struct cs_nearest {
    const char *typed;
    const char *name; /* the closest candidate (borrowed); NULL if none is close enough */
    size_t distance;
};
/* Makes 'candidate' the best match if it is close enough and closer than the current one. Each
 * inserted, missing, swapped or replaced letter is one edit; shorter text allows fewer edits. Case
 * is ignored, and '_' equals '-'. */
void cs_nearest_try(struct cs_nearest *n, const char *candidate);
