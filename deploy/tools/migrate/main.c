/* countersign-migrate up: applies deploy/sql/NNN_*.sql in order, each once. grants: gives the
 * services' roles what deploy/sql/grants.sql says.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/mariadb/mariadb.h"
#include "base/clock.h"
#include "base/install_paths.h"
#include "base/str.h"
#include "connections/connections.h"
#include "service/service.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

enum { DAY_S = 24 * 3600, SAY_MS = 10000 };

static const struct cs_option own[] = {
    {"migrations", CS_OPTION_PATH, CS_DATA_DIRECTORY "sql", 0, 0, 0,
     "Directory of the numbered SQL files and grants.sql."},
    {"migrate.wait", CS_OPTION_DURATION, "30s", 0, INT64_C(86400000), 0,
     "How long to wait for MariaDB to become available. With 0s, fail immediately."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};
static const struct cs_option *const tables[] = {own, cs_options_mariadb, cs_options_common, NULL};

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

/* Away, and not refusing us: worth waiting for. */
static bool is_away(enum cs_rc rc, const struct cs_err *err)
{
    return rc == CS_RETRY && strcmp(err->code, "db.tls") != 0;
}

static enum cs_rc connect_db(const struct cs_options *o, struct cs_db **db, struct cs_err *err)
{
    struct cs_db_options d = cs_connection_mariadb(o);
    const struct timespec pause = {.tv_nsec = 500 * 1000000L};
    const int64_t began = cs_monotonic_ms();
    const int64_t wait_ms = cs_option_number(o, "migrate.wait");
    int64_t said = began - SAY_MS;
    d.answer_s = DAY_S; /* a large table takes its time */
    for (;;) {
        const enum cs_rc rc = cs_db_open(&d, db, err);
        const int64_t now = cs_monotonic_ms();
        if (!is_away(rc, err) || now - began >= wait_ms)
            return rc;
        if (now - said >= SAY_MS) {
            fprintf(stderr, "countersign-migrate: waiting for MariaDB, up to %lld s more: %s\n",
                    (long long)(wait_ms - (now - began)) / 1000, err->msg);
            said = now;
        }
        nanosleep(&pause, NULL);
    }
}

static int command(const struct cs_options *o, const char *const *words, size_t n)
{
    struct cs_err err = {0};
    CS_AUTO(cs_db) db = NULL;
    const bool is_up = strcmp(words[0], "up") == 0;
    if (n != 1 || (!is_up && strcmp(words[0], "grants") != 0)) {
        fprintf(stderr, "countersign-migrate: expected the command 'up' or 'grants'\n");
        return 2;
    }
    if (connect_db(o, &db, &err) == CS_OK && (is_up ? up : grants)(o, db, &err) == CS_OK)
        return 0;
    fprintf(stderr, "countersign-migrate: %s\n", err.msg);
    return 1;
}

static enum cs_rc no_daemon(struct cs_app *app, void **state, struct cs_err *err)
{
    (void)app;
    (void)state;
    return cs_err_set(err, CS_INVALID, "expected the command 'up' or 'grants'");
}

int main(int argc, char **argv)
{
    return cs_service_main(
        argc, argv,
        &(const struct cs_service){
            .name = "migrate", .tables = tables, .start = no_daemon, .command = command});
}
