/* Defines the commands and options of ../compare.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "tables/admin.h"

static const struct cli_flag flags[] = {
    {"certificate", CLI_LIST, NULL, NULL,
     "PEM or DER file with the certificate of whoever signed: raw and OpenPGP signatures do not "
     "name theirs."},
    {"json", CLI_SWITCH, NULL, NULL, "Answer in JSON."},
    CLI_FLAGS_END,
};

const struct cli_command cli_compare[] = {
    {"compare",
     "Shows what signing changed in a file: exit status 0 when only signatures are new, 1 when "
     "anything else differs.",
     "FILE SIGNED", flags, CLI_ADMIN_RUN(compare_run)},
    {NULL, NULL, NULL, NULL, NULL},
};
