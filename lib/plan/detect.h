/* Detects the files in an artifact that has no artifact configuration yet, and proposes an action
 * for each. Private to lib/plan.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "suggest.h"

/* The proposed action for a file. */
enum glance_fate {
    GLANCE_STAYS,   /* not a format that we can sign */
    GLANCE_SIGN,    /* can be signed, and is unsigned */
    GLANCE_VERIFY,  /* already signed */
    GLANCE_LEAVE,   /* should be left out; 'note' gives the reason */
    GLANCE_ARCHIVE, /* contains such files, but has no signature of its own */
    GLANCE_FATES
};

/* A detected file, with the files in it. */
struct glance {
    const char *path;    /* path in its container; for the artifact, its file name */
    const char *element; /* configuration element, such as "pe-file"; "" for DETECT_IGNORE */
    enum glance_fate fate;
    const char *note;     /* the signer, the reason for leaving it out, or "" */
    struct glance *files; /* the files in it, in container order */
    size_t n_files;
};

/* Examines s->artifact, including nested archives and installers, and builds the tree *out in 'a'.
 * Returns CS_INVALID ("suggest.format") if the artifact has no known format, or the format's error
 * if it is an archive that cannot be read. */
enum cs_rc glance_make(const struct cs_suggest *s, struct cs_arena *a, struct glance *out,
                       struct cs_err *err) CS_MUST_CHECK;
/* Returns how many files in the tree 'f', including 'f' itself, have this action. */
size_t glance_count(const struct glance *f, enum glance_fate fate);
/* Returns true if 'f' contains a file to sign, verify or leave out, and so needs its own element
 * with children in the configuration. */
bool glance_holds(const struct glance *f);
