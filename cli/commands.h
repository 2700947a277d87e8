/* All commands as one table: what is run, and what help, manual and completion are made of.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "cli.h"

/* In the order of the help; NULL past the end. */
const struct cli_command *commands_at(size_t i);
/* The command with the longest name that argv begins with, and how many words that has; NULL: none.
 */
const struct cli_command *commands_find(int argc, char **argv, int *words);
/* What stands behind its name in a usage line; "" for nothing. */
const char *commands_words(const struct cli_command *c);
