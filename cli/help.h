/* The table of commands in words: --help, and the reference page.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "cli.h"

#include <stdio.h>

void help_one(FILE *to, const struct cli_command *c);
void help_all(FILE *to);
/* docs/reference/cli.md, on standard output. */
void help_markdown(void);

/* What the reference page and the manual both say, with `code` as in Markdown. */
struct help_status {
    int status;
    const char *meaning; /* NULL ends the list */
};
extern const struct help_status help_statuses[];
extern const char help_audit_statuses[];
extern const char help_json[];
extern const char help_needs_admin[];
/* What follows the name of an option in a usage line. */
const char *help_value(const struct cli_flag *f);
