/* Defines the commands and options of ../top.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "tables/admin.h"

static const struct cli_flag top_flags[] = {
    {"target", CLI_LIST, "COUNTERSIGN_METRICS", NULL,
     "host:port of a daemon's health.listen; in the environment all of them, separated by spaces."},
    {"interval", CLI_VALUE, NULL, "2", "Seconds between two looks."},
    {"once", CLI_SWITCH, NULL, NULL, "Print it once, over one interval."},
    {"json", CLI_SWITCH, NULL, NULL, "Print it once, as JSON."},
    CLI_FLAGS_END};

const struct cli_command cli_top[] = {
    {"top", "Show how the installation is doing: rates, waiting requests, lag, daemons.", "",
     top_flags, CLI_ADMIN_RUN(top_run)},
    {NULL, NULL, NULL, NULL, NULL}};
