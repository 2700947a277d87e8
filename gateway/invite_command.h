/* Runs the gateway's commands that give users access. They need no permission other than read
 * access to the gateway's files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Returns whether 'name' is one of these commands: invite, setup-link, grant-instance-administrator
 * or remove-instance-administrator. If so, it runs the command and stores its exit status. */
bool account_command_run(const char *name, const struct cs_options *o, int *status);
