/* Defines the commands and options of ../policy.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "client/http.h"
#include "tables/admin.h"

#define KEY_FLAG                                                                                   \
    {                                                                                              \
        "key", CLI_VALUE, "COUNTERSIGN_ADMIN_KEY", NULL,                                           \
            "Your own key: a file (passphrase from COUNTERSIGN_KEY_PASSPHRASE, "                   \
            "COUNTERSIGN_KEY_PASSPHRASE_FILE or the terminal), or "                                \
            "pkcs11:token=LABEL;object=LABEL."                                                     \
    }
static const struct cli_flag sign_flags[] = {
    CLI_GATEWAY_FLAGS,
    KEY_FLAG,
    {"draft", CLI_VALUE, NULL, NULL,
     "Instead of a file: what somebody prepared in the browser, by its id. With the last signature "
     "that was missing it is in force."},
    {"same-as", CLI_VALUE, NULL, NULL,
     "Your own organization.yaml: nothing is signed that it would make otherwise."},
    {"yes", CLI_SWITCH, NULL, NULL, "Do not ask before signing."},
    {"offline", CLI_SWITCH, NULL, NULL, "Do not ask the gateway what is in force now."},
    CLI_FLAGS_END};
static const struct cli_flag drafts_flags[] = {CLI_GATEWAY_FLAGS, CLI_FLAGS_END};
static const struct cli_flag key_flags[] = {KEY_FLAG, CLI_FLAGS_END};

const struct cli_command cli_policy[] = {
    {"policy sign",
     "Shows what a file of changes would do to signing policies, then signs their revisions.",
     "[CHANGES.json]", sign_flags, CLI_ADMIN_RUN(policy_run_sign)},
    {"policy drafts", "Lists what was prepared, and is not in force until administrators sign it.",
     "", drafts_flags, CLI_ADMIN_RUN(policy_run_drafts)},
    {"policy key",
     "Prints the public half of your key, for countersign trust add; makes the key if it is not "
     "there.",
     "", key_flags, CLI_ADMIN_RUN(policy_run_key)},
    {NULL, NULL, NULL, NULL, NULL}};
