/* Defines the commands and options of ../configuration.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "tables/admin.h"

static const struct cli_flag check_flags[] = {
    {"configuration", CLI_VALUE, NULL, NULL, "The artifact configuration: an XML file."},
    {"param", CLI_LIST, NULL, NULL, "NAME=VALUE, as a request would give it."},
    {"trusted-roots", CLI_VALUE, NULL, NULL,
     "Certificates (PEM) that signatures may lead to, where the configuration verifies them."},
    {"all", CLI_SWITCH, NULL, NULL, "A line for each file; folders are folded otherwise."},
    {"json", CLI_SWITCH, NULL, NULL, "Answer in JSON."},
    CLI_FLAGS_END};
static const struct cli_flag suggest_flags[] = {CLI_FLAGS_END};

const struct cli_command cli_configuration[] = {
    {"configuration check",
     "Says what an artifact configuration does with each file of an artifact; asks no server.",
     "FILE", check_flags, CLI_ADMIN_RUN(artifact_config_run_check)},
    {"configuration suggest",
     "Writes a first artifact configuration for a program or a ZIP archive; asks no server.",
     "FILE", suggest_flags, CLI_ADMIN_RUN(artifact_config_run_suggest)},
    {NULL, NULL, NULL, NULL, NULL}};
