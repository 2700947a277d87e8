/* Defines the command and options of ../doctor/doctor.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/doctor.h"
#include "cli.h"
#include "connection_options.h"

static const struct cli_flag doctor_flags[] = {
    {"directory", CLI_VALUE, "COUNTERSIGN_CONFIG_DIRECTORY", "/etc/countersign",
     "Directory of the daemons' configuration files."},
    {"current-user", CLI_SWITCH, NULL, NULL,
     "As root, do not switch to each daemon's user, such as countersign-gateway."},
    {"sign", CLI_SWITCH, NULL, NULL,
     "Also submit a sample file, and wait for the signed file. This creates a real signing request "
     "and needs an API token, --project and --policy."},
    {"project", CLI_VALUE, "COUNTERSIGN_PROJECT", NULL, "For --sign: slug of the project."},
    {"policy", CLI_VALUE, "COUNTERSIGN_POLICY", NULL, "For --sign: slug of the signing policy."},
    {"configuration", CLI_VALUE, NULL, NULL,
     "For --sign: slug of the artifact configuration. By default, the project's default one."},
    {"sample", CLI_VALUE, NULL, NULL,
     "For --sign: the file to submit. By default, a built-in Windows executable that does "
     "nothing."},
    {"timeout", CLI_VALUE, NULL, "120",
     "For --sign: how long to wait for approval and signing. The request is then canceled."},
    CLI_GATEWAY_OPTIONS,
    CLI_FLAGS_END};

const struct cli_command cli_doctor[] = {
    {.name = "doctor",
     .summary = "Check the dependencies of the daemons on this host",
     .description =
         "Checks keys, certificates, Kafka, MariaDB, the artifact store, the sandbox, the HSM "
         "token, timestamps and mail for every daemon that has a configuration file. Prints one "
         "line for each result, with the remedy. The daemons may be running. Exits with status 1 "
         "if a check fails.",
     .examples = "countersign doctor\n"
                 "# Also sign a sample file\n"
                 "countersign doctor --sign --project hello --policy test-signing\n",
     .words = "",
     .flags = doctor_flags,
     .run = doctor_run},
    {.name = NULL}};
