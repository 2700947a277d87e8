/* Defines the commands and options of ../reports/audit.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "connection_options.h"
#include "tables/admin.h"

#define KEY_PROSE                                                                                  \
    "The audit log's verifier key, or a file that contains it. By default, the auditor keys in "   \
    "the trust registry are used."

#define LOG_FLAGS LOG_FLAGS_WITH(KEY_PROSE)
#define LOG_FLAGS_WITH(key_prose)                                                                  \
    {"log", CLI_VALUE, "COUNTERSIGN_LOG_URL", NULL, "URL or directory of the audit log."},         \
        {"key", CLI_VALUE, "COUNTERSIGN_LOG_KEY", NULL, key_prose},                                \
        {"trust", CLI_VALUE, "COUNTERSIGN_TRUST", NULL, "The trust root file (root.pub)."},        \
        {"registry", CLI_VALUE, NULL, NULL,                                                        \
         "An additional root-signed trust registry, besides those in the log."},                   \
        {"ca-file", CLI_VALUE, "COUNTERSIGN_TLS_CA_FILE", NULL,                                    \
         "PEM file of the CAs to trust for an https log URL."},                                    \
    {                                                                                              \
        "json", CLI_SWITCH, NULL, NULL, "Print the result as JSON."                                \
    }

#define WITNESS_FLAGS                                                                              \
    {"witness", CLI_LIST, NULL, NULL,                                                              \
     "Require a cosignature by this witness: its verifier key, or a file that contains it."},      \
    {                                                                                              \
        "witness-quorum", CLI_VALUE, NULL, NULL,                                                   \
            "Number of witnesses that must have cosigned. By default, all must."                   \
    }

static const struct cli_flag verify_flags[] = {
    LOG_FLAGS,
    {"request", CLI_VALUE, NULL, NULL, "Also check that this request's final state is in the log."},
    {"wait", CLI_VALUE, NULL, "10", "Seconds to wait for --request to appear in the log."},
    {"since", CLI_VALUE, NULL, NULL,
     "A checkpoint file saved from an earlier run. The log must still contain everything that it "
     "covers."},
    {"full", CLI_SWITCH, NULL, NULL,
     "Verify the whole log, not only the entries added since the last successful run."},
    WITNESS_FLAGS,
    CLI_FLAGS_END};

static const struct cli_flag replay_flags[] = {LOG_FLAGS, CLI_KAFKA_OPTIONS, CLI_FLAGS_END};

#define WHOLE_FLAG                                                                                 \
    {                                                                                              \
        "whole", CLI_SWITCH, NULL, NULL,                                                           \
            "Read the whole log instead of trusting its index to be complete."                     \
    }

static const struct cli_flag show_flags[] = {LOG_FLAGS, WHOLE_FLAG, CLI_FLAGS_END};

static const struct cli_flag prove_flags[] = {
    LOG_FLAGS,
    WITNESS_FLAGS,
    {"output", CLI_VALUE, NULL, NULL, "Write the proof to this file."},
    CLI_FLAGS_END};

static const struct cli_flag check_flags[] = {
    {"key", CLI_VALUE, "COUNTERSIGN_LOG_KEY", NULL,
     "The audit log's verifier key, or a file that contains it. By default, the auditor keys in "
     "the proof's trust registry are used."},
    {"trust", CLI_VALUE, "COUNTERSIGN_TRUST", NULL, "The trust root file (root.pub)."},
    {"registry", CLI_VALUE, NULL, NULL,
     "A root-signed trust registry, for a proof that contains none."},
    {"json", CLI_SWITCH, NULL, NULL, "Print the result as JSON."},
    WITNESS_FLAGS,
    CLI_FLAGS_END};

static const struct cli_flag list_flags[] = {
    LOG_FLAGS_WITH(KEY_PROSE
                   " A value of 40 or 64 hexadecimal digits is treated as --fingerprint."),
    {"certificate", CLI_VALUE, NULL, NULL,
     "Only signatures made with this certificate (slug or ID)."},
    {"since", CLI_VALUE, NULL, NULL,
     "Only entries from this date (2026-01-31, UTC) or time (2026-01-31T12:00+01:00) onward."},
    {"until", CLI_VALUE, NULL, NULL,
     "Only entries up to this time, or up to the end of this date."},
    {"project", CLI_VALUE, NULL, NULL, "Only signatures of this project (slug or ID)."},
    {"policy", CLI_VALUE, NULL, NULL,
     "Only signatures under this signing policy (slug, PROJECT/SLUG or ID)."},
    {"fingerprint", CLI_VALUE, NULL, NULL,
     "Only signatures made with this key. Give the SHA-256 of its public key or certificate, or "
     "the certificate's SHA-1 (the thumbprint that Windows shows)."},
    {"serial", CLI_VALUE, NULL, NULL,
     "Only signatures whose certificate has this serial number (hexadecimal or decimal)."},
    {"sha256", CLI_VALUE, NULL, NULL,
     "Only artifacts that are or contain the file with this SHA-256, before or after signing."},
    {"changes", CLI_SWITCH, NULL, NULL,
     "List configuration changes instead of signatures, with the user and the old and new values."},
    {"csv", CLI_SWITCH, NULL, NULL, "Print the result as CSV with a header row."},
    WHOLE_FLAG,
    CLI_FLAGS_END};

const struct cli_command cli_audit[] = {
    {.name = "audit verify",
     .summary = "Verify the audit log",
     .description =
         "Checks that the log is intact and complete, and that every signature was authorized. It "
         "needs only the log and the trust root, and prints PASS if all checks succeed.",
     .examples = "countersign audit verify --log https://audit.example.com --trust root.pub\n",
     .words = "",
     .flags = verify_flags,
     .run = CLI_ADMIN_RUN(audit_run_verify)},
    {.name = "audit replay",
     .summary = "Compare the audit log with Kafka",
     .description = "Rebuilds the log's Merkle tree from the topic cs.audit, and compares each "
                    "record with its source topic.",
     .examples = "countersign audit replay --log https://audit.example.com --trust root.pub \\\n"
                 "  --kafka kafka1.example.com:9093 --kafka-ca-file ca.pem\n",
     .words = "",
     .flags = replay_flags,
     .run = CLI_ADMIN_RUN(audit_run_replay)},
    {.name = "audit show",
     .summary = "Show the history of a request or configured object",
     .description =
         "REQUEST is the ID of a signing request, or the slug or ID of a configured "
         "object. Write a signing policy as PROJECT/POLICY. REQUEST may also be the path of "
         "a file; the command then shows the request that signed or received the file.",
     .examples = "countersign audit show \"$REQUEST_ID\" --log https://audit.example.com \\\n"
                 "  --trust root.pub\n",
     .words = "REQUEST",
     .flags = show_flags,
     .run = CLI_ADMIN_RUN(audit_run_show)},
    {.name = "audit prove",
     .summary = "Export a proof for a request",
     .description = "Writes all evidence for the request's signatures into one file, which `audit "
                    "check` can verify offline.",
     .examples = "countersign audit prove \"$REQUEST_ID\" --log https://audit.example.com \\\n"
                 "  --trust root.pub -o proof.json\n",
     .words = "REQUEST",
     .flags = prove_flags,
     .run = CLI_ADMIN_RUN(audit_run_prove)},
    {.name = "audit check",
     .summary = "Verify a proof or receipt offline",
     .description =
         "Verifies a file from `audit prove`, `verify --proof`, `receipt` or the web application. "
         "It needs only the trust root. For a complete proof, it also prints the files, the "
         "certificate, the policy, the submitter, the build and the approvers.",
     .examples = "countersign audit check proof.json --trust root.pub\n",
     .words = "FILE",
     .flags = check_flags,
     .run = CLI_ADMIN_RUN(audit_run_check)},
    {.name = "audit list",
     .summary = "List signatures or configuration changes",
     .description = "Lists what was signed, oldest first. With --changes, it lists configuration "
                    "changes instead.",
     .examples = "# Find what a certificate has signed since a date\n"
                 "countersign audit list --certificate release --since 2026-12-20 \\\n"
                 "  --log https://audit.example.com --trust root.pub\n",
     .words = "",
     .flags = list_flags,
     .run = CLI_ADMIN_RUN(audit_run_list)},
    {.name = NULL}};
