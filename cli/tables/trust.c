/* Defines the commands and options of ../admin/trust.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "connection_options.h"
#include "tables/admin.h"

#define TRUST_DIRECTORY_FLAG                                                                       \
    {                                                                                              \
        "directory", CLI_VALUE, "COUNTERSIGN_TRUST_DIRECTORY", NULL,                               \
            "The trust directory, which contains root.pub, registry.bin, services/ and "           \
            "optionally root.key."                                                                 \
    }
#define TRUST_ROOT_FLAG                                                                            \
    {                                                                                              \
        "root-key", CLI_VALUE, "COUNTERSIGN_ROOT_KEY", NULL,                                       \
            "The private root key: a file (default: root.key in the trust directory) or "          \
            "pkcs11:token=LABEL;object=LABEL. The passphrase comes from "                          \
            "COUNTERSIGN_ROOT_PASSPHRASE[_FILE] or the terminal."                                  \
    }

#define TRUST_JSON_FLAG                                                                            \
    {                                                                                              \
        "json", CLI_SWITCH, NULL, NULL, "Print the resulting trust registry as JSON."              \
    }

static const struct cli_flag trust_add_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"role", CLI_VALUE, NULL, NULL,
     "Add a service key for this role: gateway, scheduler, signer, keyd, notifier or auditor."},
    {"pool", CLI_VALUE, NULL, NULL,
     "Signer pool of a signer or keyd key. By default, the pool `default`."},
    {"administrator", CLI_VALUE, NULL, NULL,
     "Add an administrator key for the person with this name. Keys with the same name count as one "
     "person."},
    {"organization", CLI_VALUE, NULL, NULL,
     "Limit the administrator key to the organization with this slug. By default, it is valid in "
     "all organizations."},
    {"key", CLI_VALUE, NULL, NULL,
     "The private key: a file, or pkcs11:token=LABEL;object=LABEL. A missing key file is "
     "generated."},
    {"public-key", CLI_VALUE, NULL, NULL,
     "The public key as `countersign policy key` prints it. Use it instead of --key, so that the "
     "private key stays with its owner."},
    CLI_FLAGS_END};
static const struct cli_flag trust_administrator_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"name", CLI_VALUE, NULL, NULL, "The administrator's name."},
    {"key", CLI_VALUE, "COUNTERSIGN_ADMIN_KEY", NULL,
     "The private key: a file, or pkcs11:token=LABEL;object=LABEL. A missing key file is "
     "generated."},
    {"public-key", CLI_VALUE, NULL, NULL,
     "The public key as `countersign policy key` prints it, instead of --key."},
    {"organization", CLI_VALUE, NULL, NULL,
     "Limit the administrator key to the organization with this slug. By default, it is valid in "
     "all organizations."},
    CLI_FLAGS_END};
static const struct cli_flag trust_revoke_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"from", CLI_VALUE, NULL, NULL,
     "Revoke as of this time (2026-01-31T12:00:00Z), such as the earliest time that the key may "
     "have been stolen. By default, now."},
    CLI_FLAGS_END};
static const struct cli_flag trust_rotate_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"pool", CLI_VALUE, NULL, NULL,
     "Signer pool of a signer or keyd key. By default, the pool `default`."},
    {"overlap", CLI_VALUE, NULL, "24h",
     "How long the old key stays valid, such as 90s, 30m, 24h or 7d."},
    {"key-file", CLI_VALUE, NULL, NULL,
     "Write the new private key to this file. By default, it replaces services/ROLE[-POOL].key."},
    CLI_FLAGS_END};
static const struct cli_flag init_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"plain-root-key", CLI_SWITCH, NULL, NULL,
     "Store the root key without a passphrase (for testing only)."},
    {"environment", CLI_VALUE, NULL, NULL,
     "Name of the installation, such as `production`. Daemons reject events from other "
     "environments."},
    {"pool", CLI_VALUE, NULL, "default", "Name of the first signer pool."},
    CLI_FLAGS_END};
static const struct cli_flag floor_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"pool", CLI_VALUE, NULL, NULL,
     "Set the minimum for all keys in this signer pool that have no minimum of their own."},
    {"certificate", CLI_VALUE, NULL, NULL,
     "Set the minimum for the key of this certificate (PEM file)."},
    {"organization", CLI_VALUE, NULL, NULL,
     "Slug of the only organization that may use the key. Optional if there is only one "
     "organization."},
    {"organization-id", CLI_VALUE, "COUNTERSIGN_ORGANIZATION_ID", NULL,
     "ID of that organization, instead of its slug."},
    {"quorum", CLI_VALUE, NULL, "1", "Minimum number of approvals."},
    {"assurance", CLI_VALUE, NULL, "email-token",
     "Minimum approval authentication: none, session, email-token, session+email-token or "
     "passkey."},
    {"hashes", CLI_VALUE, NULL, "refuse", "Whether the key may sign hashes: allow or refuse."},
    {"administrator-signatures", CLI_VALUE, NULL, "1",
     "Number of administrators who must sign each revision of a signing policy."},
    {"uses-per-hour", CLI_VALUE, NULL, "0",
     "Maximum number of signing operations per hour in the pool. 0 means no "
     "limit."},
    {"key", CLI_LIST, NULL, NULL,
     "An administrator key: a file, or pkcs11:token=LABEL;object=LABEL. Lowering a minimum that "
     "requires two administrators needs both of their keys."},
    CLI_FLAGS_END};
static const struct cli_flag protect_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_ROOT_FLAG,
    {"quorum", CLI_VALUE, NULL, "1",
     "Minimum number of approvals. A higher minimum of the key or the certificate is kept."},
    {"spki-sha256", CLI_VALUE, NULL, NULL,
     "The key's SHA-256, as the certificate's page shows it. With this option and "
     "--organization-id, the command also works without a connection to the gateway."},
    {"pool", CLI_VALUE, NULL, NULL,
     "The key's signer pool. Required only without a connection to the gateway, if there are "
     "several pools."},
    CLI_GATEWAY_OPTIONS,
    CLI_FLAGS_END};
static const struct cli_flag assign_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"certificate", CLI_VALUE, NULL, NULL, "PEM file with a certificate for the key."},
    {"spki-sha256", CLI_VALUE, NULL, NULL,
     "The key's SHA-256 as `countersign-keys list` prints it, for a key without a certificate."},
    {"organization", CLI_LIST, NULL, NULL,
     "Slug of an owner. Repeat the option to share the key. The list replaces all earlier owners."},
    {"organization-id", CLI_LIST, NULL, NULL, "ID of an owner, instead of its slug."},
    {"pool", CLI_VALUE, NULL, NULL,
     "The only signer pool that may use the key. By default the key keeps its pool."},
    {"key", CLI_LIST, NULL, NULL,
     "An administrator key: a file, or pkcs11:token=LABEL;object=LABEL. If the minimum key policy "
     "requires two or more administrators, that many must sign to add an owner."},
    CLI_FLAGS_END};
static const struct cli_flag restrict_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"pool", CLI_VALUE, NULL, NULL, "The signer pool."},
    {"organization", CLI_LIST, NULL, NULL,
     "Slug of an organization that may use the pool. Repeat the option for each one. The list "
     "replaces the earlier one."},
    {"organization-id", CLI_LIST, NULL, NULL, "ID of an organization, instead of its slug."},
    {"open", CLI_SWITCH, NULL, NULL, "Remove the restriction."},
    CLI_FLAGS_END};
static const struct cli_flag publish_flags[] = {
    TRUST_DIRECTORY_FLAG,
    {"config", CLI_VALUE, NULL, NULL,
     "Read the kafka.* options from this configuration file, such as "
     "/etc/countersign/operator.yaml. The --kafka options are then ignored."},
    {"wait", CLI_VALUE, NULL, "15",
     "Seconds to wait until a gateway has recorded the registry. After that, the command prints a "
     "warning and still succeeds."},
    {"json", CLI_SWITCH, NULL, NULL, "Print the result as JSON."},
    CLI_KAFKA_OPTIONS,
    CLI_FLAGS_END};
static const struct cli_flag show_flags[] = {TRUST_DIRECTORY_FLAG, TRUST_JSON_FLAG, CLI_FLAGS_END};

const struct cli_command cli_trust[] = {
    {.name = "trust init",
     .summary = "Create the root key and the trust registry",
     .description = "Generates the root key and the service keys of a new installation, and writes "
                    "the trust registry that lists them. The signing keys of the first pool are "
                    "Standard until you run `trust protect`.",
     .examples = "countersign trust init --directory trust --environment production\n",
     .words = CLI_ANY_WORDS,
     .flags = init_flags,
     .run = CLI_ADMIN_RUN(trust_run_init)},
    {.name = "trust add",
     .summary = "Add a service key or an administrator key",
     .description = "Adds the key to the trust registry. Use --role for a service key. Use "
                    "--administrator for a person who signs changes to signing policies.",
     .examples = "countersign trust add --directory trust --role signer --pool release \\\n"
                 "  --key signer-release.key\n"
                 "countersign trust add --directory trust --administrator \"Grace Hopper\" \\\n"
                 "  --organization acme --public-key \"$PUBLIC_KEY\"\n",
     .words = "",
     .flags = trust_add_flags,
     .run = CLI_ADMIN_RUN(trust_run_add)},
    {.name = "trust administrator add",
     .summary = "Add an administrator key",
     .description = "This is the same as `trust add --administrator NAME`.",
     .examples =
         "countersign trust administrator add --directory trust --name \"Grace Hopper\" \\\n"
         "  --key grace.key\n",
     .words = CLI_ANY_WORDS,
     .flags = trust_administrator_flags,
     .run = CLI_ADMIN_RUN(trust_run_administrator_add)},
    {.name = "trust administrator remove",
     .summary = "Revoke an administrator's keys",
     .description = "Revokes the keys now, or as of the time given with --from.",
     .examples = "countersign trust administrator remove \"Grace Hopper\" --directory trust\n",
     .words = "KEY-ID|NAME",
     .flags = trust_revoke_flags,
     .run = CLI_ADMIN_RUN(trust_run_administrator_remove)},
    {.name = "trust revoke",
     .summary = "Revoke a key in the trust registry",
     .description =
         "Revokes a key now, or as of the time given with --from. `trust show` lists the key IDs.",
     .examples = "countersign trust revoke \"$KEY_ID\" --directory trust \\\n"
                 "  --from 2026-12-20T18:00:00Z\n",
     .words = "KEY-ID",
     .flags = trust_revoke_flags,
     .run = CLI_ADMIN_RUN(trust_run_revoke)},
    {.name = "trust rotate",
     .summary = "Replace a service key",
     .description = "Generates a new key for the service ROLE. Both keys are valid during the "
                    "overlap, and the service switches to the new key automatically.",
     .examples = "countersign trust rotate gateway --directory trust --overlap 24h\n",
     .words = "ROLE",
     .flags = trust_rotate_flags,
     .run = CLI_ADMIN_RUN(trust_run_rotate)},
    {.name = "trust protect",
     .summary = "Turn a Standard key into a Protected key",
     .description = "The key of the certificate then requires an approval by e-mail code, signs no "
                    "hashes, and accepts only signing policies that an administrator signed. Two "
                    "administrators must be enrolled. The command lists the signing policies that "
                    "now need a signature, and never lowers a minimum.",
     .examples = "countersign trust protect release --directory trust\n",
     .words = "CERTIFICATE",
     .flags = protect_flags,
     .run = CLI_ADMIN_RUN(trust_run_protect)},
    {.name = "trust floor",
     .summary = "Set a key's minimum signing requirements",
     .description = "Sets the minimum key policy (floor) of one signing key, or of a signer pool. "
                    "The key cannot be used under a signing policy that requires less.",
     .examples = "# Require two approvals for the release key\n"
                 "countersign trust floor --directory trust --certificate release.pem \\\n"
                 "  --organization acme --quorum 2\n",
     .words = CLI_ANY_WORDS,
     .flags = floor_flags,
     .run = CLI_ADMIN_RUN(trust_run_floor)},
    {.name = "trust assign",
     .summary = "Assign a signing key to organizations",
     .description = "Only the listed organizations can sign with the key.",
     .examples = "countersign trust assign --directory trust --certificate release.pem \\\n"
                 "  --organization acme\n",
     .words = "",
     .flags = assign_flags,
     .run = CLI_ADMIN_RUN(trust_run_assign)},
    {.name = "trust restrict",
     .summary = "Restrict a signer pool to organizations",
     .description = "Only the listed organizations can use the pool.",
     .examples = "countersign trust restrict --directory trust --pool release \\\n"
                 "  --organization acme\n",
     .words = "",
     .flags = restrict_flags,
     .run = CLI_ADMIN_RUN(trust_run_restrict)},
    {.name = "trust publish",
     .summary = "Send the trust registry to all daemons",
     .description = "Sends registry.bin through Kafka. Each daemon verifies the root key's "
                    "signature and loads the registry without a restart. The command needs only "
                    "root.pub and registry.bin, and is safe to repeat.",
     .examples = "countersign trust publish --directory trust --kafka localhost:9092\n",
     .words = "",
     .flags = publish_flags,
     .run = CLI_ADMIN_RUN(trust_run_publish)},
    {.name = "trust show",
     .summary = "Show the trust registry",
     .description = "Lists the service keys, the administrator keys and the minimum key policies.",
     .examples = "countersign trust show --directory trust\n",
     .words = CLI_ANY_WORDS,
     .flags = show_flags,
     .run = CLI_ADMIN_RUN(trust_run_show)},
    {.name = NULL}};
