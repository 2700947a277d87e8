/* Defines the commands and options of ../freeze.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "client/http.h"
#include "tables/admin.h"

#define KEY_FLAG                                                                                   \
    {                                                                                              \
        "key", CLI_LIST, NULL, NULL,                                                               \
            "Key of an administrator who signs the thaw (a file, or "                              \
            "pkcs11:token=LABEL;object=LABEL); two for a protected key."                           \
    }

static const struct cli_flag freeze_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"reason", CLI_VALUE, NULL, NULL,
     "Why: everybody whose request waits reads it. Nothing personal: it stays in the log."},
    CLI_FLAGS_END};
static const struct cli_flag list_flags[] = {CLI_GATEWAY_FLAGS, CLI_FLAGS_END};
static const struct cli_flag thaw_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"reason", CLI_VALUE, NULL, "", "Why it may go on."},
    KEY_FLAG,
    {"export", CLI_VALUE, NULL, NULL, "Write the thaw to this file instead of sending it."},
    CLI_FLAGS_END};
static const struct cli_flag sign_flags[] = {KEY_FLAG, CLI_FLAGS_END};

const struct cli_command cli_freeze[] = {
    {"freeze",
     "Stops signing: key CERTIFICATE, policy PROJECT/POLICY, project PROJECT, organization, or "
     "token USER/NAME. In force when it returns; requests wait.",
     "KIND [TARGET]", freeze_flags, CLI_ADMIN_RUN(freeze_run)},
    {"freezes", "What is or was frozen.", "", list_flags, CLI_ADMIN_RUN(freeze_run_list)},
    {"thaw",
     "Takes a freeze back. A protected key takes two administrators' own keys: --key for each, or "
     "--export and 'thaw sign'.",
     "KIND [TARGET]", thaw_flags, CLI_ADMIN_RUN(freeze_run_thaw)},
    {"thaw sign", "Adds an administrator's signature to an exported thaw.", "FILE", sign_flags,
     CLI_ADMIN_RUN(freeze_run_sign)},
    {"thaw submit", "Sends an exported thaw that has its signatures.", "FILE", list_flags,
     CLI_ADMIN_RUN(freeze_run_submit)},
    {NULL, NULL, NULL, NULL, NULL}};
