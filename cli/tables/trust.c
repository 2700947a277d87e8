/* Defines the commands and options of ../trust.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "tables/admin.h"

#define TRUST_DIRECTORY_FLAG                                                                       \
    {                                                                                              \
        "directory", CLI_VALUE, "COUNTERSIGN_TRUST_DIRECTORY", NULL,                               \
            "The trust directory: root.pub, registry.bin, services/ (and root.key, if it is "      \
            "kept there)."                                                                         \
    }
#define TRUST_ROOT_FLAG                                                                            \
    {                                                                                              \
        "root-key", CLI_VALUE, "COUNTERSIGN_ROOT_KEY", NULL,                                       \
            "The root's private key: a file (passphrase from COUNTERSIGN_ROOT_PASSPHRASE, "        \
            "COUNTERSIGN_ROOT_PASSPHRASE_FILE or the terminal), or "                               \
            "pkcs11:token=LABEL;object=LABEL. Without it: root.key in the directory."              \
    }

#define TRUST_JSON_FLAG                                                                            \
    {                                                                                              \
        "json", CLI_SWITCH, NULL, NULL, "Answer with the registry as it is afterwards, in JSON."   \
    }

static const struct cli_flag trust_add_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"role", CLI_VALUE, NULL, NULL,
     "A service's key: gateway, scheduler, signer, keyd, notifier or auditor."},
    {"pool", CLI_VALUE, NULL, NULL, "Pool of a signer or keyd (default: default)."},
    {"administrator", CLI_VALUE, NULL, NULL,
     "An administrator's key: whose, for people. Several keys of one name count as one person."},
    {"organization", CLI_VALUE, NULL, NULL,
     "Slug: the administrator's key counts only there; without it everywhere."},
    {"key", CLI_VALUE, NULL, NULL,
     "Key file (made when it is not there), or pkcs11:token=LABEL;object=LABEL."},
    {"public-key", CLI_VALUE, NULL, NULL,
     "The public key alone, as `countersign policy key` prints it: the private one stays where it "
     "is."},
    CLI_FLAGS_END};
static const struct cli_flag trust_administrator_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"name", CLI_VALUE, NULL, NULL, "Whose key it is, for people."},
    {"key", CLI_VALUE, "COUNTERSIGN_ADMIN_KEY", NULL,
     "Key file (made when it is not there), or pkcs11:token=LABEL;object=LABEL."},
    {"public-key", CLI_VALUE, NULL, NULL, "The public key alone, instead of --key."},
    {"organization", CLI_VALUE, NULL, NULL, "Slug; without it the key counts everywhere."},
    CLI_FLAGS_END};
static const struct cli_flag trust_revoke_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"from", CLI_VALUE, NULL, NULL,
     "Since when nobody may believe the key (2026-01-31T12:00:00Z): when it may have been stolen. "
     "Without it: from now."},
    CLI_FLAGS_END};
static const struct cli_flag trust_rotate_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"pool", CLI_VALUE, NULL, NULL, "Pool of a signer or keyd (default: default)."},
    {"overlap", CLI_VALUE, NULL, "24h", "How long the former key still counts: 90s, 30m, 24h, 7d."},
    {"key-file", CLI_VALUE, NULL, NULL,
     "Where the new private key is written. Without it: over services/ROLE[-POOL].key."},
    CLI_FLAGS_END};
static const struct cli_flag init_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"plain-root-key", CLI_SWITCH, NULL, NULL, "For trials: the root key file gets no passphrase."},
    {"environment", CLI_VALUE, NULL, NULL, "Name of the installation; no event crosses it."},
    {"pool", CLI_VALUE, NULL, "default", "The first signer pool."},
    CLI_FLAGS_END};
static const struct cli_flag floor_flags[] = {
    TRUST_DIRECTORY_FLAG,
    TRUST_JSON_FLAG,
    TRUST_ROOT_FLAG,
    {"pool", CLI_VALUE, NULL, NULL, "Floor of every key of this pool that has none of its own."},
    {"certificate", CLI_VALUE, NULL, NULL, "PEM file: floor of this certificate's key."},
    {"organization", CLI_VALUE, NULL, NULL,
     "Slug of the only organisation that may use the key. Not needed where there is one."},
    {"organization-id", CLI_VALUE, "COUNTERSIGN_ORGANIZATION_ID", NULL, "The same, by its id."},
    {"quorum", CLI_VALUE, NULL, "1", "Least number of approvals."},
    {"assurance", CLI_VALUE, NULL, "email-token",
     "Least assurance: none, session, email-token, session+email-token, passkey."},
    {"hashes", CLI_VALUE, NULL, "refuse", "allow or refuse: signing of bare hashes."},
    {"administrator-signatures", CLI_VALUE, NULL, "1",
     "How many administrators' keys must have signed a policy revision."},
    {"uses-per-hour", CLI_VALUE, NULL, "0",
     "How often an hour keyd uses the key at most, whatever it is asked; 0: no limit."},
    {"key", CLI_LIST, NULL, NULL,
     "An administrator's own key: a file, or pkcs11:... Lowering a floor that asks for two takes "
     "both."},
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
     "An administrator's key: a file, or pkcs11:... If the key's floor requires two or more "
     "administrators, that many must sign to add an owner."},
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
static const struct cli_flag show_flags[] = {TRUST_DIRECTORY_FLAG, TRUST_JSON_FLAG, CLI_FLAGS_END};

const struct cli_command cli_trust[] = {
    {"trust init", "Makes a root key, the services' keys and the registry that names them.",
     CLI_ANY_WORDS, init_flags, CLI_ADMIN_RUN(trust_run_init)},
    {"trust add",
     "Adds a service's key, or an administrator's, who may then sign policy revisions.", "",
     trust_add_flags, CLI_ADMIN_RUN(trust_run_add)},
    {"trust administrator add", "The same as trust add --administrator NAME.", CLI_ANY_WORDS,
     trust_administrator_flags, CLI_ADMIN_RUN(trust_run_administrator_add)},
    {"trust administrator remove",
     "Lets an administrator's keys count no longer, from now or from a stated time on.",
     "KEY-ID|NAME", trust_revoke_flags, CLI_ADMIN_RUN(trust_run_administrator_remove)},
    {"trust revoke", "Lets a key count no longer, from now or from a stated time on.", "KEY-ID",
     trust_revoke_flags, CLI_ADMIN_RUN(trust_run_revoke)},
    {"trust rotate",
     "Gives a service a new key; both count for a while, and it changes over by itself.", "ROLE",
     trust_rotate_flags, CLI_ADMIN_RUN(trust_run_rotate)},
    {"trust floor", "Sets the least that a key, or every key of a pool, asks for.", CLI_ANY_WORDS,
     floor_flags, CLI_ADMIN_RUN(trust_run_floor)},
    {"trust assign", "Assign a signing key to one or more organizations.", "", assign_flags,
     CLI_ADMIN_RUN(trust_run_assign)},
    {"trust restrict", "Restrict a signer pool to the listed organizations.", "", restrict_flags,
     CLI_ADMIN_RUN(trust_run_restrict)},
    {"trust show", "Shows who is trusted with what.", CLI_ANY_WORDS, show_flags,
     CLI_ADMIN_RUN(trust_run_show)},
    {NULL, NULL, NULL, NULL, NULL}};
