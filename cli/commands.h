/* Lists all commands. Dispatch, help, man pages and shell completion use this one table.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "cli.h"

/* Returns command 'i' in the order of the help text, or NULL past the end. */
const struct cli_command *commands_at(size_t i);
/* Returns the command with the longest name that matches the start of argv, or NULL. *words
 * receives the number of words in that name. */
const struct cli_command *commands_find(int argc, char **argv, int *words);
/* Returns the operands that follow the command's name in its usage line, or "". */
const char *commands_operands(const struct cli_command *c);
