/* Detects the files in an artifact that has no artifact configuration yet, and proposes an action
 * for each. Private to lib/plan.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "suggest.h"

/* The proposed action for a file. */
enum detect_action {
    DETECT_IGNORE,  /* not a format that we can sign */
    DETECT_SIGN,    /* can be signed, and is unsigned */
    DETECT_VERIFY,  /* already signed */
    DETECT_LEAVE,   /* should be left out; 'note' gives the reason */
    DETECT_ARCHIVE, /* contains such files, but has no signature of its own */
    DETECT_ACTIONS
};

/* A detected file, with the files in it. */
struct detected_file {
    const char *path;    /* path in its container; for the artifact, its file name */
    const char *element; /* configuration element, such as "pe-file"; "" for DETECT_IGNORE */
    enum detect_action fate;
    const char *note;            /* the signer, the reason for leaving it out, or "" */
    struct detected_file *files; /* the files in it, in container order */
    size_t n_files;
};

/* Examines s->artifact, including nested archives and installers, and builds the tree *out in 'a'.
 * Returns CS_INVALID ("suggest.format") if the artifact has no known format, or the format's error
 * if it is an archive that cannot be read. */
enum cs_rc detect_artifact(const struct cs_suggest *s, struct cs_arena *a,
                           struct detected_file *out, struct cs_err *err) CS_MUST_CHECK;
/* Returns how many files in the tree 'f', including 'f' itself, have this action. */
size_t detect_count(const struct detected_file *f, enum detect_action fate);
/* Returns true if 'f' contains a file to sign, verify or leave out, and so needs its own element
 * with children in the configuration. */
bool detect_has_content(const struct detected_file *f);
