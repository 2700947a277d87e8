/* Builds a small test archive with four programs. Two of them are identical. Another is in a
 * nested archive and also gets a detached signature.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include "proto/evidence.pb-c.h"

/* The indexes of the items in the manifest. */
enum { ARCHIVE, README, A, B, AGAIN, MORE, PLUGIN, TEXT, BESIDE };

/* The contents of the files that get no signature. */
struct suite_contents {
    const char *readme;
    const char *text; /* in the inner archive */
};
/* The contents as submitted. */
extern const struct suite_contents suite_submitted;
/* Writes the archive with these contents to 'out'. */
void suite_zip(const struct suite_contents *c, struct cs_buf *out);
/* Returns the correct manifest for such an archive, in the arena. */
Cs__Evidence__Manifest *suite_inspect(struct cs_arena *a, int fd);

/* Builds an archive of n distinct programs, numbered from 'first', and returns its manifest. The
 * caller closes *fd. */
Cs__Evidence__Manifest *suite_programs(struct cs_arena *a, uint32_t first, size_t n, int *fd);
