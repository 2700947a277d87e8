/* Prints the command table as --help text and as the Markdown reference.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "cli.h"

#include <stdio.h>

/* Prints the usage and options of one command. */
void help_one(FILE *to, const struct cli_command *c);
/* Prints the list of commands and the exit statuses. */
void help_all(FILE *to);
/* Prints the body of docs/reference/cli.md to stdout. */
void help_markdown(void);

/* An exit status and its meaning. The Markdown reference and the man pages share this and the
 * texts below, which mark `code` as Markdown does. */
struct help_status {
    int status;
    const char *meaning; /* NULL ends the list */
};
extern const struct help_status help_statuses[];
extern const char help_audit_statuses[];
extern const char help_json[];
extern const char help_needs_admin[];
/* Returns the text that follows an option's name in a usage line, such as " VALUE". */
const char *help_value(const struct cli_flag *f);
