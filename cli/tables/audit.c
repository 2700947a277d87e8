/* Defines the commands and options of ../audit.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "ops/kafka.h"
#include "tables/admin.h"

#define KEY_PROSE                                                                                  \
    "The log's verifier key, or a file with it; else the auditor keys of the registry."

#define LOG_FLAGS LOG_FLAGS_WITH(KEY_PROSE)
#define LOG_FLAGS_WITH(key_prose)                                                                  \
    {"log", CLI_VALUE, "COUNTERSIGN_LOG_URL", NULL, "The log: its URL, or its directory."},        \
        {"key", CLI_VALUE, "COUNTERSIGN_LOG_KEY", NULL, key_prose},                                \
        {"trust", CLI_VALUE, "COUNTERSIGN_TRUST", NULL, "The trust root file (root.pub)."},        \
        {"registry", CLI_VALUE, NULL, NULL,                                                        \
         "Another registry that the root signed, besides those in the log."},                      \
        {"ca-file", CLI_VALUE, "COUNTERSIGN_TLS_CA_FILE", NULL,                                    \
         "PEM file of the roots to trust when the log's URL is https."},                           \
    {                                                                                              \
        "json", CLI_SWITCH, NULL, NULL, "Machine-readable output."                                 \
    }

#define WITNESS_FLAGS                                                                              \
    {"witness", CLI_LIST, NULL, NULL,                                                              \
     "The verifier key of a witness that must have cosigned the log, or a file with it."},         \
    {                                                                                              \
        "witness-quorum", CLI_VALUE, NULL, NULL, "So many of them are enough; else all must."      \
    }

static const struct cli_flag verify_flags[] = {
    LOG_FLAGS,
    {"request", CLI_VALUE, NULL, NULL, "The end of this request must be in the log."},
    {"wait", CLI_VALUE, NULL, "10", "Seconds that the request may take to get there."},
    {"since", CLI_VALUE, NULL, NULL,
     "A checkpoint kept from an earlier run: the log must still have all of it."},
    {"full", CLI_SWITCH, NULL, NULL,
     "Verify everything again, not only what is new since the last run that passed."},
    WITNESS_FLAGS,
    CLI_FLAGS_END};

static const struct cli_flag replay_flags[] = {LOG_FLAGS, CLI_KAFKA_FLAGS, CLI_FLAGS_END};

#define WHOLE_FLAG                                                                                 \
    {                                                                                              \
        "whole", CLI_SWITCH, NULL, NULL,                                                           \
            "Read the whole log, instead of believing its index about what is not there."          \
    }

static const struct cli_flag show_flags[] = {LOG_FLAGS, WHOLE_FLAG, CLI_FLAGS_END};

static const struct cli_flag prove_flags[] = {
    LOG_FLAGS,
    WITNESS_FLAGS,
    {"output", CLI_VALUE, NULL, NULL, "(-o) Write the proof here."},
    CLI_FLAGS_END};

static const struct cli_flag check_flags[] = {
    {"key", CLI_VALUE, "COUNTERSIGN_LOG_KEY", NULL,
     "The log's verifier key, or a file with it; else the auditor keys of the registry in the "
     "proof."},
    {"trust", CLI_VALUE, "COUNTERSIGN_TRUST", NULL, "The trust root file (root.pub)."},
    {"json", CLI_SWITCH, NULL, NULL, "Machine-readable output."},
    WITNESS_FLAGS,
    CLI_FLAGS_END};

static const struct cli_flag list_flags[] = {
    LOG_FLAGS_WITH(KEY_PROSE " 40 or 64 hexadecimal digits are a fingerprint: as --fingerprint."),
    {"certificate", CLI_VALUE, NULL, NULL, "Only signatures with this certificate (slug or id)."},
    {"since", CLI_VALUE, NULL, NULL,
     "Only from this date on (2026-01-31, in UTC), or this time with its zone "
     "(2026-01-31T12:00+01:00)."},
    {"until", CLI_VALUE, NULL, NULL, "Only until the end of this date, or until this time."},
    {"project", CLI_VALUE, NULL, NULL, "Only signatures of this project (slug or id)."},
    {"policy", CLI_VALUE, NULL, NULL,
     "Only signatures under this signing policy (slug, PROJECT/SLUG or id)."},
    {"fingerprint", CLI_VALUE, NULL, NULL,
     "Only signatures by this key: SHA-256 of its public key or certificate, or the certificate's "
     "SHA-1 (the thumbprint that Windows shows)."},
    {"serial", CLI_VALUE, NULL, NULL,
     "Only signatures with certificates of this serial number, hexadecimal or decimal."},
    {"sha256", CLI_VALUE, NULL, NULL, "Only the file with this SHA-256, before or after signing."},
    {"changes", CLI_SWITCH, NULL, NULL,
     "List the changes of the configuration instead: who changed what, from which value to which."},
    {"csv", CLI_SWITCH, NULL, NULL, "Comma-separated values with a head line."},
    WHOLE_FLAG,
    CLI_FLAGS_END};

const struct cli_command cli_audit[] = {
    {"audit verify",
     "Prove integrity, completeness and authorization from the log and the trust root alone.", "",
     verify_flags, CLI_ADMIN_RUN(audit_run_verify)},
    {"audit replay",
     "Rebuild the tree from cs.audit and compare each record with its source topic.", "",
     replay_flags, CLI_ADMIN_RUN(audit_run_replay)},
    {"audit show",
     "Tell the story of one request, or of something configured (a slug, PROJECT/POLICY, an id).",
     "REQUEST", show_flags, CLI_ADMIN_RUN(audit_run_show)},
    {"audit prove", "Write everything that a request's signatures rest on into one file.",
     "REQUEST", prove_flags, CLI_ADMIN_RUN(audit_run_prove)},
    {"audit check", "Judge a proof file or a receipt, offline, by the trust root alone.", "FILE",
     check_flags, CLI_ADMIN_RUN(audit_run_check)},
    {"audit list", "List what was signed, or what was changed, oldest first.", "", list_flags,
     CLI_ADMIN_RUN(audit_run_list)},
    {NULL, NULL, NULL, NULL, NULL}};
