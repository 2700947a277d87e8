/* Defines the commands and options of ../setup/steps.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "tables/admin.h"

#define DIRECTORY_FLAG                                                                             \
    {                                                                                              \
        "directory", CLI_VALUE, NULL, NULL,                                                        \
            "The setup directory, which keeps the installation's keys, certificates and bundles. " \
            "By default, /var/lib/countersign-setup."                                              \
    }
#define ROOT_KEY_FLAG                                                                              \
    {                                                                                              \
        "root-key", CLI_VALUE, "COUNTERSIGN_ROOT_KEY", NULL,                                       \
            "The root key, needed only to add keys: a file (default: trust/root.key in "           \
            "--directory) or pkcs11:token=LABEL;object=LABEL. Passphrase: "                        \
            "COUNTERSIGN_ROOT_PASSPHRASE[_FILE] or the terminal."                                  \
    }
#define DRY_RUN_FLAG                                                                               \
    {                                                                                              \
        "dry-run", CLI_SWITCH, NULL, NULL, "Print what would change, and change nothing."          \
    }
#define ROOT_FLAG                                                                                  \
    {                                                                                              \
        "root", CLI_VALUE, NULL, NULL,                                                             \
            "For trials and tests: use /etc, /run and /var below this directory. The "             \
            "configuration points there, the files belong to you, and systemd is not used."        \
    }
#define SYSTEMCTL_FLAG                                                                             \
    {                                                                                              \
        "systemctl", CLI_VALUE, NULL, NULL,                                                        \
            "Control the daemons with this program, which accepts the arguments of systemctl."     \
    }
#define TIMEOUT_FLAG                                                                               \
    {                                                                                              \
        "timeout", CLI_VALUE, NULL, "5m", "How long each daemon may take to become ready."         \
    }

static const struct cli_flag single_host_flags[] = {
    {"single-host", CLI_VALUE, NULL, NULL, "Install all roles of this site.yaml on this host."},
    DIRECTORY_FLAG,
    ROOT_KEY_FLAG,
    TIMEOUT_FLAG,
    DRY_RUN_FLAG,
    ROOT_FLAG,
    SYSTEMCTL_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag init_flags[] = {
    DIRECTORY_FLAG,
    {"kubernetes", CLI_SWITCH, NULL, NULL,
     "Also write kubernetes/secrets.yaml and the Helm chart's kubernetes/values.yaml."},
    ROOT_KEY_FLAG,
    DRY_RUN_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag servers_flags[] = {
    {"config", CLI_VALUE, NULL, "/etc/countersign/operator.yaml",
     "The operator's configuration file. It may still be in its bundle."},
    {"print", CLI_SWITCH, NULL, NULL,
     "Print the SQL and the Kafka commands for the servers' owners, and connect to nothing."},
    {"only", CLI_VALUE, NULL, NULL, "Handle only one server: mariadb or kafka."},
    DRY_RUN_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag install_flags[] = {
    {"replace-keys", CLI_SWITCH, NULL, NULL,
     "Replace installed keys and PINs that differ from the bundle's, such as after a rotation."},
    {"no-wait", CLI_SWITCH, NULL, NULL, "Do not wait until the daemons are ready."},
    TIMEOUT_FLAG,
    DRY_RUN_FLAG,
    ROOT_FLAG,
    SYSTEMCTL_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag organization_flags[] = {DIRECTORY_FLAG, DRY_RUN_FLAG, ROOT_FLAG,
                                                     CLI_FLAGS_END};
static const struct cli_flag upgrade_flags[] = {TIMEOUT_FLAG, DRY_RUN_FLAG, ROOT_FLAG,
                                                SYSTEMCTL_FLAG, CLI_FLAGS_END};

const struct cli_command cli_setup[] = {
    {.name = "setup",
     .summary = "Install and upgrade the servers",
     .description = "With --single-host, runs `setup init`, `setup servers`, `setup install` and "
                    "`setup organization` on this host. It waits until the daemons are ready, and "
                    "prints the link for the first sign-in. Run it again after you change "
                    "site.yaml: it keeps all keys and data.",
     .examples = "countersign setup --single-host site.yaml\n",
     .words = "",
     .flags = single_host_flags,
     .run = CLI_ADMIN_RUN(setup_run)},
    {.name = "setup init",
     .summary = "Create the keys and a bundle for each role",
     .description = "Creates the root key, the trust registry, a private TLS CA and the passwords "
                    "in the setup directory. Then writes bundles/ROLE with each role's "
                    "configuration and secrets. A later run updates the configuration and keeps "
                    "all secrets. The command connects to no server.",
     .examples = "countersign setup init site.yaml --directory countersign-setup\n",
     .words = "SITE.yaml",
     .flags = init_flags,
     .run = CLI_ADMIN_RUN(setup_run_init)},
    {.name = "setup servers",
     .summary = "Prepare MariaDB and Kafka",
     .description = "Creates or updates the database, its tables, roles and accounts, the Kafka "
                    "ACLs and the topics. It needs only the operator's bundle.",
     .examples = "countersign setup servers --config bundles/operator/operator.yaml\n"
                 "# Print the SQL for a database administrator\n"
                 "countersign setup servers --print --only mariadb\n",
     .words = "",
     .flags = servers_flags,
     .run = CLI_ADMIN_RUN(setup_run_servers)},
    {.name = "setup install",
     .summary = "Install bundles and start their daemons",
     .description = "Copies the bundles to /etc/countersign, where each daemon can read only its "
                    "own secrets. Enables and starts the units, restarts those whose files "
                    "changed, and waits until they are ready. Run it as root.",
     .examples = "countersign setup install bundles/signer-default bundles/keyd-default\n",
     .words = "[BUNDLE...]",
     .flags = install_flags,
     .run = CLI_ADMIN_RUN(setup_run_install)},
    {.name = "setup organization",
     .summary = "Create the first organization",
     .description = "Creates the organization of site.yaml, and prints its administrator's "
                    "invitation link. Writes the administrator's API token and a starter "
                    "organization.yaml to the setup directory. If site.yaml has no organization, "
                    "prints a first-run link. Run it as root on a gateway's host.",
     .examples = "countersign setup organization site.yaml\n",
     .words = "SITE.yaml",
     .flags = organization_flags,
     .run = CLI_ADMIN_RUN(setup_run_organization)},
    {.name = "setup upgrade",
     .summary = "Migrate the servers and restart the daemons",
     .description = "Run it as root after you install new packages. On the host with the "
                    "operator's bundle, it first runs `setup servers`. Then it restarts this "
                    "host's daemons one at a time, and waits until each is ready.",
     .examples = "countersign setup upgrade\n",
     .words = "",
     .flags = upgrade_flags,
     .run = CLI_ADMIN_RUN(setup_run_upgrade)},
    {.name = NULL}};
