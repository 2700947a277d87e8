/* Runs a program that prints a JSON document, possibly as another user.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <jansson.h>
#include <pwd.h>

struct doctor_process {
    pid_t pid;
    int output;
    int errors;
};

/* Starts argv[0], which is a path. If 'user' is not NULL, the program runs as that user with the
 * user's groups, without a terminal and without 'environment', as a service does.
 * Returns CS_RETRY if no process can be created. */
enum cs_rc doctor_process_start(const char *const argv[], char *const environment[],
                                const struct passwd *user, struct doctor_process *out,
                                struct cs_err *err) CS_MUST_CHECK;

/* Waits for the program, and returns its output, which the caller releases. Returns NULL if the
 * output is not a JSON object; *err then holds what the program wrote to standard error. */
json_t *doctor_process_finish(struct doctor_process *p, struct cs_err *err);
