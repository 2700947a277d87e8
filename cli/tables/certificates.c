/* Defines the commands and options of ../certificates.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "client/http.h"
#include "tables/admin.h"

static const struct cli_flag csr_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"trust", CLI_VALUE, "COUNTERSIGN_TRUST", NULL, "The trust root file (root.pub)."},
    {"registry", CLI_VALUE, NULL, NULL, "The registry; registry.bin beside root.pub without it."},
    {"out", CLI_VALUE, NULL, NULL,
     "File for the certificate request (PEM); standard output without it."},
    CLI_FLAGS_END};

const struct cli_command cli_certificates[] = {
    {"certificates csr",
     "Writes the certificate request of a key that was made in a pool's token, after checking that "
     "the pool's key daemon signed it.",
     "KEY-ID|LABEL", csr_flags, CLI_ADMIN_RUN(certificates_run_csr)},
    {NULL, NULL, NULL, NULL, NULL}};
