/* countersign-migrate prepares the database. Its commands:
 *   create     creates the database
 *   up         applies deploy/sql/NNN_*.sql in order, each once
 *   grants     gives the daemons' roles the privileges in grants.sql
 *   accounts   creates the daemons' accounts, from the file that `countersign setup init` writes
 *   status     lists the pending migrations, and exits with status 3 if there are any
 *   print      prints the SQL of the first four commands, and does not connect
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/mariadb/mariadb.h"
#include "base/clock.h"
#include "base/install_paths.h"
#include "base/str.h"
#include "connections/connections.h"
#include "schema_files.h"
#include "service/operator_file.h"
#include "service/service.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

enum { DAY_S = 24 * 3600, SAY_MS = 10000, STATEMENT = 200, EXIT_PENDING = 3 };

#define EXPECTED_COMMAND                                                                           \
    "expected the command 'create', 'up', 'grants', 'accounts', 'status' or 'print'"

static const struct cs_option own[] = {
    {"migrations", CS_OPTION_PATH, CS_DATA_DIRECTORY "sql", 0, 0, 0,
     "Directory of the numbered SQL files and grants.sql."},
    {"migrate.accounts", CS_OPTION_PATH, NULL, 0, 0, 0,
     "SQL file that creates the daemons' accounts. 'countersign setup init' writes it."},
    {"migrate.wait", CS_OPTION_DURATION, "30s", 0, INT64_C(86400000), 0,
     "How long to wait for MariaDB to become available. With 0s, fail immediately."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};
static struct cs_option foreign[CS_OPERATOR_OPTIONS];
static const struct cs_option *const tables[] = {own, cs_options_mariadb, cs_options_common,
                                                 foreign, NULL};

static enum cs_rc up(const struct cs_options *o, struct cs_db *db, struct cs_err *err)
{
    int applied = 0;
    CS_TRY(cs_db_migrate(db, cs_option_text(o, "migrations"), &applied, err));
    printf("%d migrations applied\n", applied);
    return CS_OK;
}

static enum cs_rc grants(const struct cs_options *o, struct cs_db *db, struct cs_err *err)
{
    char path[4096];
    CS_TRY(cs_strf(path, sizeof(path), err, "%s/grants.sql", cs_option_text(o, "migrations")));
    if (cs_db_run_file(db, path, err) != CS_OK)
        return cs_err_wrap(err, "%s", path);
    printf(
        "roles countersign_gateway, countersign_scheduler and countersign_notifier now match %s\n",
        path);
    return CS_OK;
}

static bool is_missing_database(const struct cs_err *err)
{
    return strstr(err->msg, "Unknown database") != NULL;
}

/* Away, and not refusing us: worth waiting for. */
static bool is_away(enum cs_rc rc, const struct cs_err *err)
{
    return rc == CS_RETRY && strcmp(err->code, "db.tls") != 0;
}

/* What a connection needs. Another program may still be creating the database. */
enum target { SERVER, DATABASE_IF_PRESENT, DATABASE };

static enum cs_rc connect_db(const struct cs_options *o, enum target target, struct cs_db **db,
                             struct cs_err *err)
{
    struct cs_db_options d = cs_connection_mariadb(o);
    const struct timespec pause = {.tv_nsec = 500 * 1000000L};
    const int64_t began = cs_monotonic_ms();
    const int64_t wait_ms = cs_option_number(o, "migrate.wait");
    int64_t said = began - SAY_MS;
    if (target == SERVER)
        d.database = NULL;
    d.answer_s = DAY_S; /* a large table takes its time */
    for (;;) {
        const enum cs_rc rc = cs_db_open(&d, db, err);
        const int64_t now = cs_monotonic_ms();
        if (!is_away(rc, err) || now - began >= wait_ms ||
            (target == DATABASE_IF_PRESENT && is_missing_database(err)))
            return rc;
        if (now - said >= SAY_MS) {
            fprintf(stderr, "countersign-migrate: waiting for MariaDB, up to %lld s more: %s\n",
                    (long long)(wait_ms - (now - began)) / 1000, err->msg);
            said = now;
        }
        nanosleep(&pause, NULL);
    }
}

static enum cs_rc create(const struct cs_options *o, struct cs_db *db, struct cs_err *err)
{
    char sql[STATEMENT];
    const char *database = cs_option_text(o, "mariadb.database");
    CS_TRY(schema_files_create_statement(database, sql, sizeof(sql), err));
    CS_TRY(cs_db_exec_once(db, sql, err));
    printf("the database %s exists\n", database);
    return CS_OK;
}

static enum cs_rc accounts(const struct cs_options *o, struct cs_db *db, struct cs_err *err)
{
    const char *path = cs_option_text(o, "migrate.accounts");
    if (*path == '\0')
        return cs_err_set(err, CS_INVALID, "missing required option migrate.accounts");
    if (cs_db_run_file(db, path, err) != CS_OK)
        return cs_err_wrap(err, "%s", path);
    printf("the daemons' accounts now match %s\n", path);
    return CS_OK;
}

/* Returns CS_NOT_FOUND without a message if migrations are pending. */
static enum cs_rc status(const struct cs_options *o, struct cs_err *err)
{
    CS_AUTO(cs_db) db = NULL;
    size_t pending = 0;
    const enum cs_rc rc = connect_db(o, DATABASE_IF_PRESENT, &db, err);
    if (rc != CS_OK && !is_missing_database(err))
        return rc;
    CS_TRY(schema_files_status(db, cs_option_text(o, "migrations"), &pending, err));
    cs_err_clear(err);
    return pending == 0 ? CS_OK : CS_NOT_FOUND;
}

/* Returns CS_UNSUPPORTED without a message for an unknown command. */
static enum cs_rc run(const struct cs_options *o, const char *name, struct cs_err *err)
{
    static const struct {
        const char *name;
        enum cs_rc (*run)(const struct cs_options *o, struct cs_db *db, struct cs_err *err);
    } changes[] = {{"create", create}, {"up", up}, {"grants", grants}, {"accounts", accounts}};
    CS_AUTO(cs_db) db = NULL;
    if (strcmp(name, "status") == 0)
        return status(o, err);
    if (strcmp(name, "print") == 0)
        return schema_files_print(cs_option_text(o, "mariadb.database"),
                                  cs_option_text(o, "migrations"),
                                  cs_option_text(o, "migrate.accounts"), err);
    for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
        if (strcmp(name, changes[i].name) == 0) {
            CS_TRY(connect_db(o, changes[i].run == create ? SERVER : DATABASE, &db, err));
            return changes[i].run(o, db, err);
        }
    }
    return CS_UNSUPPORTED;
}

static int command(const struct cs_options *o, const char *const *words, size_t n)
{
    struct cs_err err = {0};
    const enum cs_rc rc = n == 1 ? run(o, words[0], &err) : CS_UNSUPPORTED;
    if (rc == CS_OK)
        return 0;
    if (err.msg[0] == '\0' && rc == CS_NOT_FOUND)
        return EXIT_PENDING;
    if (err.msg[0] == '\0') {
        fprintf(stderr, "countersign-migrate: " EXPECTED_COMMAND "\n");
        return 2;
    }
    fprintf(stderr, "countersign-migrate: %s%s\n", err.msg,
            is_missing_database(&err) ? "; create it with 'countersign-migrate create'" : "");
    return 1;
}

static enum cs_rc no_daemon(struct cs_app *app, void **state, struct cs_err *err)
{
    (void)app;
    (void)state;
    return cs_err_set(err, CS_INVALID, EXPECTED_COMMAND);
}

int main(int argc, char **argv)
{
    cs_operator_file_foreign(tables, foreign);
    return cs_service_main(
        argc, argv,
        &(const struct cs_service){
            .name = "migrate", .tables = tables, .start = no_daemon, .command = command});
}
