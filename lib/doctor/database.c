/* Checks MariaDB; see checks.h. It only reads.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/checks.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/install_paths.h"
#include "connections/connections.h"
#include "store/cluster.h"
#include "store/database_clock.h"
#include "store/grants.h"
#include "store/migrations.h"
#include "store/query.h"

#include <limits.h>
#include <stdio.h>

/* A scheduler stops when its clock differs from the database's by more than ten seconds. */
enum { MAX_TEXT = 1 << 20, MAX_LIST = 600, MAX_SKEW_MS = 10000 };

static const char server_remedy[] =
    "Check that MariaDB runs, and check the mariadb options and the daemon's account.";
static const char migrate_remedy[] =
    "Run 'countersign setup upgrade', or 'countersign-migrate up' and then 'grants'.";

static void check_schema(struct cs_doctor *d, struct cs_db *db)
{
    struct cs_migration_status schema;
    struct cs_err err = {0};
    if (cs_migrations_status(db, &schema, &err) != CS_OK)
        cs_doctor_fail(d, "schema", &err, server_remedy);
    else
        cs_doctor_report(d, "schema",
                         schema.state == CS_MIGRATIONS_APPLIED ? CS_DOCTOR_OK : CS_DOCTOR_FAILED,
                         migrate_remedy, "%s", schema.description);
}

static enum cs_rc read_required(struct cs_buf *out, struct cs_err *err)
{
    char path[PATH_MAX];
    CS_TRY(cs_install_data_path("sql/grants.sql", path, sizeof(path), err));
    CS_TRY(cs_file_read(path, out, err));
    return cs_buf_add(out, "", 1, err);
}

static enum cs_rc read_granted(struct cs_db *db, struct cs_buf *out, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(MAX_TEXT);
    struct cs_column rows;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_query_column(db, (struct cs_query){.sql = "SHOW GRANTS"}, a, &rows, err));
    for (size_t i = 0; i < rows.n; i++)
        CS_TRY(cs_buf_addf(out, err, "%s\n", cs_column_text(&rows, i)));
    return cs_buf_add(out, "", 1, err);
}

static void check_grants(struct cs_doctor *d, const struct cs_db_options *options, struct cs_db *db)
{
    CS_AUTO_BUF required = CS_BUF_INIT(MAX_TEXT);
    CS_AUTO_BUF granted = CS_BUF_INIT(MAX_TEXT);
    CS_AUTO_BUF missing = CS_BUF_INIT(MAX_LIST);
    struct cs_err err = {0};
    char role[64];
    if (read_required(&required, &err) != CS_OK) {
        cs_doctor_report(d, "grants", CS_DOCTOR_SKIPPED, "Install share/countersign.", "%s",
                         err.msg);
        return;
    }
    if (read_granted(db, &granted, &err) != CS_OK) {
        cs_doctor_fail(d, "grants", &err, server_remedy);
        return;
    }
    snprintf(role, sizeof(role), "countersign_%s", cs_doctor_daemon(d));
    const struct cs_grants grants = {.required = (const char *)required.ptr,
                                     .role = role,
                                     .granted = (const char *)granted.ptr,
                                     .database = options->database};
    const size_t n = cs_grants_compare(&grants, &missing);
    if (missing.len == 0)
        cs_doctor_ok(d, "grants", "%s has all %zu privileges of %s", options->user, n, role);
    else
        cs_doctor_report(d, "grants", CS_DOCTOR_FAILED,
                         "Run 'countersign-migrate grants', and make the daemon's role the "
                         "account's default role.",
                         "%s lacks %.*s", options->user, (int)missing.len,
                         (const char *)missing.ptr);
}

static void check_clock(struct cs_doctor *d, struct cs_db *db)
{
    struct cs_err err = {0};
    int64_t database_ms = 0;
    const int64_t before_ms = cs_now_ms();
    if (cs_database_clock_read(db, &database_ms, &err) != CS_OK) {
        cs_doctor_fail(d, "clock", &err, server_remedy);
        return;
    }
    const int64_t after_ms = cs_now_ms();
    const int64_t skew_ms = database_ms < before_ms  ? before_ms - database_ms
                            : database_ms > after_ms ? database_ms - after_ms
                                                     : 0;
    cs_doctor_report(d, "clock", skew_ms <= MAX_SKEW_MS ? CS_DOCTOR_OK : CS_DOCTOR_FAILED,
                     "Synchronize both hosts with NTP.",
                     "this host and the database host differ by %.1f s", (double)skew_ms / 1000);
}

static void check_cluster(struct cs_doctor *d, const struct cs_options *o, struct cs_db *db)
{
    const struct cs_kafka_options kafka = cs_connection_kafka(o, "countersign-doctor");
    char id[CS_KAFKA_CLUSTER];
    struct cs_err err = {0};
    if (cs_kafka_cluster_id(&kafka, id, &err) != CS_OK)
        cs_doctor_report(d, "cluster", CS_DOCTOR_SKIPPED, NULL, "Kafka is unavailable");
    else if (cs_cluster_compare(db, id, &err) != CS_OK)
        cs_doctor_fail(d, "cluster", &err,
                       err.rc == CS_CONFLICT ? "Check kafka.bootstrap before you recover."
                                             : server_remedy);
    else
        cs_doctor_ok(d, "cluster", "the database matches the Kafka cluster %s", id);
}

static void check_database(struct cs_doctor *d, const struct cs_options *o)
{
    static const char *const dependent[] = {"schema", "grants", "clock", "cluster"};
    const struct cs_db_options options = cs_connection_mariadb(o);
    CS_AUTO(cs_db) db = NULL;
    struct cs_err err = {0};
    if (cs_db_open(&options, &db, &err) != CS_OK) {
        cs_doctor_fail(d, "mariadb", &err, server_remedy);
        for (size_t i = 0; i < sizeof(dependent) / sizeof(dependent[0]); i++)
            cs_doctor_report(d, dependent[i], CS_DOCTOR_SKIPPED, NULL, "MariaDB is unavailable");
        return;
    }
    cs_doctor_ok(d, "mariadb", "connected to the database %s as %s", options.database,
                 options.user);
    check_schema(d, db);
    check_grants(d, &options, db);
    check_clock(d, db);
    check_cluster(d, o, db);
}

const struct cs_doctor_check cs_check_database = {"mariadb", server_remedy, check_database};
