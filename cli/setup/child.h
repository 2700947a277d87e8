/* Runs the programs to which `countersign setup` delegates work.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "settings.h"

/* One program to run. It inherits the environment except for the COUNTERSIGN_ variables, which
 * would override the installation's options. */
struct child {
    const char *const *argv;        /* ends with NULL; argv[0] is a path or is searched in PATH */
    const struct settings *options; /* if not NULL, passed as COUNTERSIGN_ variables */
    const char *user;               /* if not NULL, the program runs as this user */
    bool capture;                   /* collect standard output and standard error */
};

/* How a program ended. */
struct child_result {
    int status;         /* the exit status, or 128 plus the number of the signal */
    const char *output; /* with 'capture', in the arena; otherwise "" */
};

/* Runs a program and waits for it. An exit status other than 0 is not an error. */
enum cs_rc child_run(struct setup *s, const struct child *child, struct child_result *out,
                     struct cs_err *err) CS_MUST_CHECK;
/* Returns the path of one of Countersign's programs. Returns CS_NOT_FOUND, and names the package,
 * if it is not installed. */
enum cs_rc child_find(struct setup *s, const char *name, const char **path,
                      struct cs_err *err) CS_MUST_CHECK;
