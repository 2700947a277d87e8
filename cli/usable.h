/* Whether the files that a command names will do, before anything is sent.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

/* A file that is to be sent. CS_INVALID: it cannot be read; usage: it is a directory, and then
 * 'advice' says what to do. */
enum cs_rc usable_input(const char *path, const char *advice, struct cs_err *err) CS_MUST_CHECK;

/* The file of the option 'flag', where that is given, could be written now; nothing stays of the
 * try. Failures are those of base/output.h, and usage for an empty name. */
enum cs_rc usable_output(const struct cli_args *a, const char *flag,
                         struct cs_err *err) CS_MUST_CHECK;
