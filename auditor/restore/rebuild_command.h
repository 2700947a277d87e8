/* Implements "countersign-auditor rebuild", which runs while the auditor is stopped.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/options.h"

/* Runs the subcommand given by the 'n' arguments in 'words'; this is the command hook of struct
 * cs_service. Returns the exit status: 0 on success, 1 on failure, 2 for a usage error. */
int auditor_command(const struct cs_options *o, const char *const *words, size_t n);
