/* Checks a command's input and output files before anything is sent to the gateway.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

/* Checks that the file can be read, and returns CS_INVALID if not. A directory is a usage error
 * whose message ends with 'advice'. */
enum cs_rc preflight_input(const char *path, const char *advice, struct cs_err *err) CS_MUST_CHECK;

/* Checks that the file named by the option 'flag', if given, can be written. The check leaves
 * nothing behind. Returns the errors of base/atomic_output.h, or a usage error for an empty name.
 */
enum cs_rc preflight_output(const struct cli_args *a, const char *flag,
                            struct cs_err *err) CS_MUST_CHECK;
