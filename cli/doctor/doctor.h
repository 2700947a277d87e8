/* The command `countersign doctor`, which collects the results of each daemon's own doctor command.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

/* Runs the command. Returns 0 if no check failed, 1 if one did, and otherwise the status of
 * cli_fail. */
int doctor_run(const struct cli_args *args);
