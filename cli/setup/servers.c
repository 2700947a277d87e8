/* Runs the tools that prepare MariaDB and Kafka; see servers.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "servers.h"

#include "base/str.h"
#include "bundle.h"
#include "child.h"

#include <stdio.h>
#include <string.h>

#define MIGRATE "countersign-migrate"
#define TOPICS "countersign-topics"

/* One run of a tool. */
struct step {
    const char *program;
    const char *words[2];
    const char *failure; /* what failed and what to do; NULL if the tool only reports differences */
};

static enum cs_rc run(struct setup *s, const struct settings *options, const struct step *step,
                      struct cs_err *err)
{
    const char *argv[] = {NULL, step->words[0], step->words[1], NULL};
    struct child_result result;
    CS_TRY(child_find(s, step->program, &argv[0], err));
    CS_TRY(child_run(s, &(struct child){.argv = argv, .options = options}, &result, err));
    if (result.status == 0 || step->failure == NULL)
        return CS_OK;
    return cs_err_set(err, CS_INVALID, "%s; then run this command again", step->failure);
}

static enum cs_rc prepare_mariadb(struct setup *s, const struct settings *options,
                                  struct cs_err *err)
{
    static const struct step steps[] = {
        {MIGRATE,
         {"create"},
         "cannot create the database; check that MariaDB is running, and check 'mariadb' in "
         "site.yaml"},
        {MIGRATE, {"up"}, "cannot migrate the database; fix the error above"},
        {MIGRATE,
         {"grants"},
         "cannot create the database roles; give mariadb.administrator the privilege CREATE USER, "
         "and all privileges on the database WITH GRANT OPTION"},
        {MIGRATE,
         {"accounts"},
         "cannot create the database accounts; give mariadb.administrator the privileges CREATE "
         "USER and UPDATE on mysql.*, and the countersign_ roles WITH ADMIN OPTION"}};
    if (*settings_get(options, "mariadb.user") == '\0') {
        puts("MariaDB: skipped, because site.yaml has no mariadb.administrator. Give the output "
             "of\n'countersign setup servers --print --only mariadb' to the server's owner.");
        return CS_OK;
    }
    if (s->dry_run) {
        puts("Would create or update the database, its tables, roles and accounts. Current state:");
        return run(s, options, &(struct step){MIGRATE, {"status"}, NULL}, err);
    }
    for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++)
        CS_TRY(run(s, options, &steps[i], err));
    return CS_OK;
}

static enum cs_rc prepare_acls(struct setup *s, const struct settings *options, struct cs_err *err)
{
    static const struct step apply = {
        TOPICS,
        {"acl", "apply"},
        "cannot apply the Kafka ACLs; check that the brokers are running and have an authorizer, "
        "and that kafka.administrator (or else the operator) is in super.users"};
    const char *mode = settings_get(options, BUNDLE_ACLS);
    if (strcmp(mode, "print") == 0)
        puts("Kafka ACLs: skipped, because site.yaml sets kafka.acls to false. Give the output "
             "of\n'countersign setup servers --print --only kafka' to the cluster's owner.");
    if (strcmp(mode, "apply") != 0)
        return CS_OK;
    struct settings administrator = *options;
    for (size_t i = 0; i < options->n; i++) {
        if (cs_str_starts(options->items[i].name, BUNDLE_KAFKA_ADMINISTRATOR))
            settings_set(&administrator,
                         options->items[i].name + strlen(BUNDLE_KAFKA_ADMINISTRATOR),
                         options->items[i].value);
    }
    if (!s->dry_run)
        return run(s, &administrator, &apply, err);
    puts("Would apply the Kafka ACLs. Current state:");
    return run(s, &administrator, &(struct step){TOPICS, {"acl", "check"}, NULL}, err);
}

/* The ACLs come first, because they allow the operator to create topics. */
static enum cs_rc prepare_kafka(struct setup *s, const struct settings *options, struct cs_err *err)
{
    static const struct step apply = {
        TOPICS,
        {"apply"},
        "cannot create or update the Kafka topics; check that the brokers are running, and check "
        "'kafka' in site.yaml (one broker needs single_broker: true)"};
    CS_TRY(prepare_acls(s, options, err));
    if (!s->dry_run)
        return run(s, options, &apply, err);
    puts("Would create or update the Kafka topics. Current state:");
    return run(s, options, &(struct step){TOPICS, {"check"}, NULL}, err);
}

static enum cs_rc print_commands(struct setup *s, const struct servers_request *request,
                                 const struct settings *options, struct cs_err *err)
{
    static const char failure[] = "cannot print the commands; fix the error above";
    if (!request->skip_mariadb)
        CS_TRY(run(s, options, &(struct step){MIGRATE, {"print"}, failure}, err));
    if (request->skip_kafka)
        return CS_OK;
    if (*settings_get(options, BUNDLE_ACLS) != '\0')
        CS_TRY(run(s, options, &(struct step){TOPICS, {"acl", "print"}, failure}, err));
    return run(s, options, &(struct step){TOPICS, {"print"}, failure}, err);
}

enum cs_rc servers_prepare(struct setup *s, const struct servers_request *request,
                           struct cs_err *err)
{
    struct settings options = {0};
    if (!setup_exists(request->config))
        return cs_err_set(err, CS_NOT_FOUND,
                          "%s does not exist; install the operator's bundle, or pass --config "
                          "DIRECTORY/bundles/operator/operator.yaml",
                          request->config);
    CS_TRY(settings_load(s, request->config, &options, err));
    /* A bundle that is not installed names its files by their installed paths. */
    const char *folder = setup_parent(s, request->config);
    if (setup_exists(setup_text(s, "%s/secrets/operator", folder)))
        settings_relocate(s, &options, SETUP_CONFIG_DIRECTORY, folder);
    settings_use_own_prefix(s, &options);
    if (request->print)
        return print_commands(s, request, &options, err);
    if (!request->skip_mariadb)
        CS_TRY(prepare_mariadb(s, &options, err));
    return request->skip_kafka ? CS_OK : prepare_kafka(s, &options, err);
}
