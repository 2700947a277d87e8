/* Defines the commands and options of ../admin/certificates.c and certificate_import.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "connection_options.h"
#include "tables/admin.h"

static const struct cli_flag csr_flags[] = {
    CLI_GATEWAY_OPTIONS,
    {"trust", CLI_VALUE, "COUNTERSIGN_TRUST", NULL, "The trust root file (root.pub)."},
    {"registry", CLI_VALUE, NULL, NULL,
     "The trust registry file. By default, registry.bin in the directory of root.pub."},
    {"out", CLI_VALUE, NULL, NULL, "Write the CSR (PEM) to this file instead of standard output."},
    CLI_FLAGS_END};

static const struct cli_flag import_flags[] = {
    CLI_GATEWAY_OPTIONS,
    {"slug", CLI_VALUE, NULL, NULL, "The new certificate's slug, which is also its HSM key label."},
    {"name", CLI_VALUE, NULL, NULL, "The certificate's display name. By default, its slug."},
    {"purpose", CLI_VALUE, NULL, "release", "The certificate's purpose: release or test."},
    {"pool", CLI_VALUE, NULL, "default", "The signer pool whose HSM receives the key."},
    {"password-file", CLI_VALUE, NULL, NULL,
     "Read the PFX password from this file instead of asking for it."},
    {"trust", CLI_VALUE, "COUNTERSIGN_TRUST", NULL,
     "The trust root file (root.pub). Without it, the gateway supplies the encryption keys."},
    {"registry", CLI_VALUE, NULL, NULL,
     "The trust registry file. By default, registry.bin in the directory of root.pub."},
    CLI_FLAGS_END};

const struct cli_command cli_certificates[] = {
    {.name = "certificates csr",
     .summary = "Download a certificate signing request (CSR)",
     .description = "Writes the CSR of a key that was generated in a signer pool's HSM. The "
                    "command first verifies that the pool's key daemon signed the CSR.",
     .examples = "countersign certificates csr release-2 --trust trust/root.pub \\\n"
                 "  --out release-2.csr\n",
     .words = "KEY-ID|LABEL",
     .flags = csr_flags,
     .run = CLI_ADMIN_RUN(certificates_run_csr)},
    {.name = "certificates import",
     .summary = "Import a PFX (PKCS #12) file",
     .description = "Encrypts the file and its password to a signer pool, which imports the key "
                    "into its HSM. Then adds the certificate. Use --trust for a key that you will "
                    "protect, so that a compromised gateway cannot obtain it.",
     .examples = "countersign certificates import release.pfx --slug release-2 \\\n"
                 "  --trust trust/root.pub\n",
     .words = "FILE",
     .flags = import_flags,
     .run = CLI_ADMIN_RUN(certificates_run_import)},
    {.name = NULL}};
