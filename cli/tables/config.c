/* Defines the commands and options of ../config.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "client/http.h"
#include "tables/admin.h"

#define PENDING_FLAG                                                                               \
    {                                                                                              \
        "timeout", CLI_VALUE, NULL, "60",                                                          \
            "How long to wait for changes that the gateway took while Kafka is away: seconds, or " \
            "90s, 30m, 24h. They are made later all the same."                                     \
    }

static const struct cli_flag diff_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"exit-code", CLI_SWITCH, NULL, NULL,
     "Exit status 1 when there is a difference, as diff has it."},
    CLI_FLAGS_END};
static const struct cli_flag export_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"out", CLI_VALUE, NULL, NULL, "The file; standard output without it."},
    CLI_FLAGS_END};
static const struct cli_flag submit_flags[] = {CLI_GATEWAY_FLAGS, PENDING_FLAG, CLI_FLAGS_END};
static const struct cli_flag apply_flags[] = {
    CLI_GATEWAY_FLAGS,
    PENDING_FLAG,
    {"key", CLI_VALUE, "COUNTERSIGN_ADMIN_KEY", NULL,
     "An administrator's key, who signs the revisions of signing policies: a file, or "
     "pkcs11:token=LABEL;object=LABEL."},
    {"export", CLI_VALUE, NULL, NULL,
     "Write the changes to this file instead of making them, so that others can sign."},
    {"tokens-directory", CLI_VALUE, NULL, NULL, "Where the secrets of new tokens are written."},
    {"renew-policies", CLI_SWITCH, NULL, NULL,
     "New revisions of all signing policies, changed or not: to be signed anew, once a floor asks "
     "for more."},
    {"prune", CLI_SWITCH, NULL, NULL, "Remove what the file does not name."},
    {"dry-run", CLI_SWITCH, NULL, NULL, "Say what would change; change nothing."},
    CLI_FLAGS_END};

const struct cli_command cli_config[] = {
    {"config apply",
     "Makes the organisation what the file says: users, tokens, certificates, projects, policies.",
     "FILE", apply_flags, CLI_ADMIN_RUN(config_run_apply)},
    {"config submit", "Makes the changes of a file that config apply --export wrote.", "FILE",
     submit_flags, CLI_ADMIN_RUN(config_run_submit)},
    {"config diff", "Says what config apply would change, field by field.", "FILE", diff_flags,
     CLI_ADMIN_RUN(config_run_diff)},
    {"config export", "Writes the organisation as it is now, as a file for config apply.", "",
     export_flags, CLI_ADMIN_RUN(config_run_export)},
    {NULL, NULL, NULL, NULL, NULL}};
