/* Implements the `countersign setup` commands by combining the steps of this folder.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/str.h"
#include "cli.h"
#include "install.h"
#include "kubernetes.h"
#include "organization.h"
#include "output.h"
#include "registry.h"
#include "servers.h"
#include "site_check.h"
#include "tables/admin.h"
#include "units.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

enum { ARENA = 256 << 20, DEFAULT_TIMEOUT_S = 300, MAX_TIMEOUT_S = 86400 };

typedef enum cs_rc setup_command(struct setup *s, const struct cli_args *args, struct cs_err *err);

/* --- options ---------------------------------------------------------------------------------- */

/* Returns NULL also if the command does not have the option. */
static const char *optional(const struct cli_args *args, const char *name)
{
    return cli_flag(args, name) == NULL ? NULL : cli_value(args, name);
}

static const char *without_final_slashes(struct setup *s, const char *path)
{
    size_t n = strlen(path);
    while (n > 0 && path[n - 1] == '/')
        n--;
    return setup_text(s, "%.*s", (int)n, path);
}

static enum cs_rc read_options(struct setup *s, const struct cli_args *args, struct cs_err *err)
{
    char here[PATH_MAX];
    const char *root = optional(args, "root");
    if (root != NULL && *root == '\0') /* an unset shell variable must not select the real host */
        return cli_usage_error(err, "--root is empty; name a directory, or omit the option");
    if (root != NULL && root[0] != '/') {
        if (getcwd(here, sizeof(here)) == NULL)
            return cli_usage_error(err, "cannot resolve --root %s; use an absolute path", root);
        root = setup_text(s, "%s/%s", here, root);
    }
    s->root = root == NULL ? "" : without_final_slashes(s, root);
    s->dry_run = cli_switch(args, "dry-run");
    s->systemctl = optional(args, "systemctl");
    if (s->systemctl == NULL && *s->root == '\0')
        s->systemctl = "systemctl";
    s->timeout_s = DEFAULT_TIMEOUT_S;
    if (cli_flag(args, "timeout") != NULL)
        CS_TRY(cli_seconds(args, "timeout", MAX_TIMEOUT_S, &s->timeout_s, err));
    return setup_check_memory(s, err);
}

static enum cs_rc setup_directory(struct setup *s, const struct cli_args *args, const char **out,
                                  struct cs_err *err)
{
    const char *given = cli_value(args, "directory");
    *out = given == NULL ? setup_text(s, "%s/var/lib/countersign-setup", s->root)
                         : without_final_slashes(s, given);
    return **out != '\0' ? CS_OK
                         : cli_usage_error(err, "--directory must name a directory of its own");
}

static int run(const struct cli_args *args, setup_command *command)
{
    CS_AUTO(cs_arena) arena = cs_arena_new(ARENA);
    struct setup s = {.arena = arena};
    struct cs_err err = {0};
    setvbuf(stdout, NULL, _IOLBF, 0); /* keeps progress and errors in order in a log */
    enum cs_rc rc =
        arena == NULL ? cs_err_set(&err, CS_NOMEM, "out of memory") : read_options(&s, args, &err);
    if (rc == CS_OK)
        rc = command(&s, args, &err);
    return rc == CS_OK ? CLI_DONE : cli_fail(NULL, &err);
}

/* --- init ------------------------------------------------------------------------------------- */

static enum cs_rc read_site(struct setup *s, const char *path, struct site **out,
                            struct cs_err *err)
{
    CS_TRY(site_read(s, path, out, err));
    return site_check(*out, err);
}

/* Two runs at once would generate different secrets for the same file. */
static enum cs_rc lock_directory(struct setup *s, const char *directory, int *fd,
                                 struct cs_err *err)
{
    CS_TRY(setup_mkdir(s, directory, SETUP_MODE(0700), err));
    if (s->dry_run)
        return CS_OK;
    *fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (*fd < 0)
        return cs_err_set(err, CS_INVALID,
                          "%s is not a directory that you can read; run this command as its "
                          "owner, or choose another --directory",
                          directory);
    if (flock(*fd, LOCK_EX | LOCK_NB) != 0)
        return cs_err_set(err, CS_INVALID,
                          "another 'countersign setup' is running in %s; wait until it ends",
                          directory);
    return CS_OK;
}

static enum cs_rc print_notes(const struct site *site, const char *directory, struct cs_err *err)
{
    struct setup *s = site->setup;
    struct setup_names found;
    CS_TRY(setup_list(s, setup_text(s, "%s/bundles", directory), &found, err));
    for (size_t i = 0; i < found.n; i++) {
        if (roles_find(&site->roles, found.items[i]) == NULL)
            printf("Note: %s is no longer in %s. Disable its unit, and delete its bundle and its "
                   "file in " SETUP_CONFIG_DIRECTORY ".\n",
                   found.items[i], site->path);
    }
    static const char *const servers[] = {"kafka", "mariadb", "redis"};
    for (size_t i = 0; i < sizeof(servers) / sizeof(servers[0]); i++) {
        if (site_uses_tls(site, servers[i]) &&
            !site_has(site, setup_text(s, "%s.ca_file", servers[i])))
            printf("Note: the %s server needs the certificate %s/tls/servers/%s.pem and its key.\n",
                   servers[i], directory, servers[i]);
    }
    if (site_uses_sasl(site) && !site_has(site, "kafka.password_file"))
        printf("Note: Kafka needs a user for each password in %s/passwords/kafka-*.\n", directory);
    if (setup_exists(setup_text(s, "%s/bundles/gateway/secrets/gateway/https.pem", directory)) &&
        !site_has(site, "https.certificate"))
        printf("Note: browsers and builds must trust %s/bundles/gateway/tls/ca.pem, which issued "
               "the HTTPS certificate.\n",
               directory);
    return CS_OK;
}

static enum cs_rc create_bundles(struct site *site, const char *directory, const char *root_key,
                                 bool kubernetes, struct cs_err *err)
{
    struct setup *s = site->setup;
    struct bundles bundles;
    const char *folder = setup_text(s, "%s/kubernetes", directory);
    CS_AUTO_FD lock = -1;
    CS_TRY(lock_directory(s, directory, &lock, err));
    CS_TRY(registry_update(site, directory, root_key, err));
    CS_TRY(bundles_build(site, directory, &bundles, err));
    CS_TRY(bundles_write(s, &bundles, directory, err));
    if (kubernetes || setup_exists(folder)) /* files of an earlier run must not become stale */
        CS_TRY(kubernetes_write(site, &bundles, folder, err));
    return s->dry_run ? CS_OK : print_notes(site, directory, err);
}

static enum cs_rc init(struct setup *s, const struct cli_args *args, struct cs_err *err)
{
    struct site *site = NULL;
    const char *directory = NULL;
    const bool kubernetes = cli_switch(args, "kubernetes");
    CS_TRY(setup_directory(s, args, &directory, err));
    CS_TRY(read_site(s, cli_word(args), &site, err));
    CS_TRY(create_bundles(site, directory, cli_value(args, "root-key"), kubernetes, err));
    if (s->dry_run)
        return CS_OK;
    registry_print_root_advice(s, directory);
    if (kubernetes)
        printf("\nNext, apply %s/kubernetes/secrets.yaml, and install the Helm chart with "
               "values.yaml.\n",
               directory);
    else
        printf("\nNext, run 'countersign setup servers --config %s/bundles/operator/operator.yaml'."
               "\nThen copy each bundle to its host, and run 'countersign setup install BUNDLE' "
               "there.\n",
               directory);
    return CS_OK;
}

int setup_run_init(const struct cli_args *args)
{
    return run(args, init);
}

/* --- the other steps -------------------------------------------------------------------------- */

static enum cs_rc servers(struct setup *s, const struct cli_args *args, struct cs_err *err)
{
    const char *only = cli_value(args, "only");
    const struct servers_request request = {
        .config = cli_value(args, "config"),
        .print = cli_switch(args, "print"),
        .skip_mariadb = only != NULL && strcmp(only, "mariadb") != 0,
        .skip_kafka = only != NULL && strcmp(only, "kafka") != 0};
    if (request.skip_mariadb && request.skip_kafka)
        return cli_usage_error(err, "invalid --only '%s': expected mariadb or kafka", only);
    return servers_prepare(s, &request, err);
}

int setup_run_servers(const struct cli_args *args)
{
    return run(args, servers);
}

static enum cs_rc install(struct setup *s, const struct cli_args *args, struct cs_err *err)
{
    const char *const *words = NULL;
    struct roles roles;
    struct setup_names folders = {.n = cli_words(args, &words)};
    if (folders.n == 0)
        return cli_usage_error(err, "missing BUNDLE, such as DIRECTORY/bundles/gateway");
    folders.items = cs_arena_memdup(s->arena, words, folders.n * sizeof(*words));
    if (folders.items == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(install_bundles(s, &folders, cli_switch(args, "replace-keys"), &roles, err));
    return units_start(s, &roles, !cli_switch(args, "no-wait"), err);
}

int setup_run_install(const struct cli_args *args)
{
    return run(args, install);
}

static enum cs_rc organization(struct setup *s, const struct cli_args *args, struct cs_err *err)
{
    struct site *site = NULL;
    const char *directory = NULL;
    CS_TRY(setup_directory(s, args, &directory, err));
    /* The secret files that site.yaml names need not be on the gateway's host. */
    CS_TRY(site_read(s, cli_word(args), &site, err));
    CS_TRY(site_check_organization(site, err));
    return organization_create(site, directory, err);
}

int setup_run_organization(const struct cli_args *args)
{
    return run(args, organization);
}

static enum cs_rc upgrade(struct setup *s, const struct cli_args *args, struct cs_err *err)
{
    struct roles roles;
    const char *folder = setup_text(s, "%s" SETUP_CONFIG_DIRECTORY, s->root);
    const struct servers_request request = {.config = setup_text(s, "%s/operator.yaml", folder)};
    (void)args;
    CS_TRY(roles_in_directory(s, folder, &roles, err));
    if (roles.n == 0)
        return cs_err_set(err, CS_NOT_FOUND,
                          "no role is installed in %s; run 'countersign setup install' first",
                          folder);
    CS_TRY(install_check_host(s, &roles, err));
    if (roles_find(&roles, "operator") != NULL)
        CS_TRY(servers_prepare(s, &request, err));
    else
        puts("This host has no operator's bundle, so MariaDB and Kafka are left as they are.");
    return units_restart(s, &roles, err);
}

int setup_run_upgrade(const struct cli_args *args)
{
    return run(args, upgrade);
}

/* --- all steps on one host -------------------------------------------------------------------- */

/* Without this check, a lost or mistyped setup directory would create a second root key, and reset
 * the passwords of the running daemons' database accounts. */
static enum cs_rc check_same_installation(struct setup *s, const char *directory,
                                          struct cs_err *err)
{
    struct cs_bytes root;
    const char *installed = setup_text(s, "%s" SETUP_CONFIG_DIRECTORY "/trust/root.pub", s->root);
    if (!setup_exists(installed))
        return CS_OK;
    CS_TRY(setup_read(s, installed, &root, err));
    if (setup_has_content(setup_text(s, "%s/trust/root.pub", directory), root))
        return CS_OK;
    return cs_err_set(err, CS_INVALID,
                      "this host has an installation whose keys are not in %s; restore that "
                      "directory from its backup, or name the right one with --directory",
                      directory);
}

static enum cs_rc deploy(const struct site *site, const char *directory, struct cs_err *err)
{
    struct setup *s = site->setup;
    struct roles roles;
    const char *items[ROLES_MAX];
    const struct setup_names folders = {.items = items, .n = site->roles.n};
    const struct servers_request request = {
        .config = setup_text(s, "%s/bundles/operator/operator.yaml", directory)};
    for (size_t i = 0; i < folders.n; i++)
        items[i] = setup_text(s, "%s/bundles/%s", directory, site->roles.items[i].name);
    if (s->dry_run) { /* the later steps would examine bundles that were not written */
        printf("Would prepare MariaDB and Kafka, install %zu bundles, and start their daemons\n",
               folders.n);
        return CS_OK;
    }
    puts("\nPreparing MariaDB and Kafka");
    CS_TRY(servers_prepare(s, &request, err));
    puts("\nInstalling and starting the daemons");
    CS_TRY(install_bundles(s, &folders, false, &roles, err));
    return units_start(s, &roles, true, err);
}

static enum cs_rc single_host(struct setup *s, const struct cli_args *args, struct cs_err *err)
{
    struct site *site = NULL;
    const char *directory = NULL;
    const char *path = cli_value(args, "single-host");
    if (path == NULL)
        return cli_usage_error(err, "missing --single-host SITE.yaml, or one of the commands init, "
                                    "servers, install, organization and upgrade");
    CS_TRY(setup_directory(s, args, &directory, err));
    CS_TRY(read_site(s, path, &site, err));
    CS_TRY(install_check_host(s, &site->roles, err));
    CS_TRY(check_same_installation(s, directory, err));
    CS_TRY(create_bundles(site, directory, cli_value(args, "root-key"), false, err));
    CS_TRY(deploy(site, directory, err));
    if (!s->dry_run)
        registry_print_root_advice(s, directory);
    return organization_create(site, directory, err);
}

int setup_run(const struct cli_args *args)
{
    return run(args, single_host);
}
