/* What can be set on an auditor; docs/reference/configuration.md is printed from this.
 * SPDX-License-Identifier: Apache-2.0 */
#include "options.h"

static const struct cs_option own[] = {
    {"log.directory", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "Where the log lives: checkpoint, tiles, evidence, and the auditor's own state."},
    {"log.listen", CS_OPTION_TEXT, "127.0.0.1:0", 0, 0, 0,
     "Address and port that serve the log, read-only, over HTTP; port 0 serves nothing."},
    {"log.tls_certificate", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM certificate chain; with it the log is served over HTTPS. It is read again when it "
     "changes."},
    {"log.tls_key", CS_OPTION_PATH, NULL, 0, 0, 0, "PEM private key of it."},
    {"log.origin", CS_OPTION_TEXT, "", 0, 0, 0,
     "First line of every checkpoint and name of its key; countersign/ENVIRONMENT when empty. "
     "Never changes during a log's life."},
    {"auditor.witnesses", CS_OPTION_TEXT, "", 0, 0, 0,
     "Who cosigns the checkpoints: a witness's verifier key (type 4), a blank, its URL; several by "
     "commas. One that is away delays nothing."},
    {"auditor.witness_interval", CS_OPTION_DURATION, "1s", 0, 3600000, 0,
     "At least so long between two checkpoints that are submitted to witnesses."},
    {"auditor.witness_ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the roots to trust for witnesses with https; the system's without it."},
    {"auditor.use_counter", CS_OPTION_TEXT, "", 0, 0, 0,
     "A program (with arguments, divided by blanks; no shell) that prints how often the token's "
     "keys were used: one number for all, or lines with the digest of a key's "
     "SubjectPublicKeyInfo in hexadecimal and its number. A use that no event tells of is an "
     "alarm."},
    {"auditor.use_counter_interval", CS_OPTION_DURATION, "10s", 100, 3600000, 0,
     "How often the program is asked."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option *const auditor_options[] = {
    own, cs_options_common, cs_options_kafka, cs_options_topics, cs_options_trust, cs_options_blob,
    NULL};
