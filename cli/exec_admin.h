/* Passes a command on to countersign-admin.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* Replaces this process with countersign-admin, taken from this program's directory or else from
 * the PATH. Returns only if it is missing or cannot be started. *err then holds a usage error,
 * which names the command 'what' if the program is missing. */
void exec_admin(const char *what, char **argv, struct cs_err *err);
