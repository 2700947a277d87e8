/* Defines the commands and options of ../convert_script.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "tables/admin.h"

static const struct cli_flag flags[] = {
    {"out", CLI_VALUE, NULL, NULL, "The file to be written."},
    {"from", CLI_VALUE, NULL, NULL,
     "The code page in which the script was saved, such as `1252`; only needed if nothing in the "
     "script says so."},
    {"overwrite", CLI_SWITCH, NULL, NULL, "`--out` may be the script itself."},
    {"json", CLI_SWITCH, NULL, NULL, "Answer in JSON."},
    CLI_FLAGS_END,
};

const struct cli_command cli_convert_script[] = {
    {"convert-script",
     "Saves a script of PowerShell or Windows Script Host so that it can be signed: with byte "
     "order "
     "mark and line ends of Windows, without the signature that it has.",
     "FILE", flags, CLI_ADMIN_RUN(convert_script_run)},
    {NULL, NULL, NULL, NULL, NULL},
};
