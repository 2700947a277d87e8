/* Tests lib/adapter/mariadb on a real server: transactions, error classes and a server crash. There
 * is no fake, because these tests are about the server's own behavior, and tests of the product's
 * rules need no database.
 * Usage: ports_on_mariadb SOCKET SERVER-SCRIPT
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/mariadb/mariadb.h"
#include "base/file.h"
#include "base/str.h"

#include <cmocka.h>
#include <pthread.h>
#include <string.h>

enum { WAIT_MS = 60000 };

static const char *socket_path;
static const char *server;

struct two {
    struct cs_db *a;
    struct cs_db *b;
    struct cs_arena *arena;
};

static struct cs_db *open_db(void)
{
    struct cs_db *db = NULL;
    struct cs_err err = {0};
    const struct cs_db_options o = {
        .socket = socket_path, .user = "countersign", .database = "countersign"};
    assert_ok(cs_db_open(&o, &db, &err), &err);
    return db;
}

static void must(struct cs_db *db, const char *sql)
{
    struct cs_err err = {0};
    assert_ok(cs_db_exec_once(db, sql, &err), &err);
}

static int begin(void **state)
{
    static struct two t;
    t = (struct two){.a = open_db(), .b = open_db(), .arena = cs_arena_new(1 << 20)};
    assert_non_null(t.arena);
    must(t.a, "DROP TABLE IF EXISTS t");
    must(t.a, "CREATE TABLE t (id INT PRIMARY KEY, v VARBINARY(100) NULL) ENGINE=InnoDB");
    *state = &t;
    return 0;
}

static int end(void **state)
{
    struct two *t = *state;
    cs_db_close(t->a);
    cs_db_close(t->b);
    cs_arena_free(t->arena);
    return 0;
}

static enum cs_rc insert(struct cs_db *db, int id, const char *text, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VI(id), text == NULL ? CS_VNULL : CS_VT(text)};
    return cs_db_exec(db, "INSERT INTO t(id, v) VALUES(?,?)", v, 2, NULL, err);
}

static enum cs_rc update(struct cs_db *db, int id, const char *text, uint64_t *affected,
                         struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(text), CS_VI(id)};
    return cs_db_exec(db, "UPDATE t SET v=? WHERE id=?", v, 2, affected, err);
}

static int64_t count(struct two *t, struct cs_db *db)
{
    struct cs_rows rows;
    struct cs_err err = {0};
    assert_ok(cs_db_query(db, "SELECT COUNT(*) FROM t", NULL, 0, t->arena, &rows, &err), &err);
    return cs_cell_int(&rows, 0, 0);
}

static void round_trips_values(void **state)
{
    static const uint8_t odd[] = {0, 255, '\'', '\\', '%', 0};
    struct two *t = *state;
    struct cs_err err = {0};
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(1), CS_VB(cs_bytes(odd, sizeof(odd)))};
    assert_ok(cs_db_exec(t->a, "INSERT INTO t(id, v) VALUES(?,?)", v, 2, NULL, &err), &err);
    assert_ok(insert(t->a, 2, NULL, &err), &err);
    assert_ok(insert(t->a, 3, "'; DROP TABLE t; --", &err), &err);
    assert_ok(cs_db_query(t->a, "SELECT id, v FROM t ORDER BY id", NULL, 0, t->arena, &rows, &err),
              &err);
    assert_int_equal(rows.rows, 3);
    assert_true(cs_bytes_eq(cs_cell(&rows, 0, 1), cs_bytes(odd, sizeof(odd))));
    assert_null(cs_cell(&rows, 1, 1).ptr);
    assert_string_equal(cs_cell_text(&rows, 2, 1), "'; DROP TABLE t; --");
    assert_int_equal(cs_cell_int(&rows, 2, 0), 3);
}

/* Runs one statement for a single row, for many rows, and for a single row again. The rows
 * exceed the size of one protocol message. */
static void executes_statement_for_many_rows(void **state)
{
    enum { ROWS = 300, LARGE = 60000 };
    static const char sql[] = "INSERT IGNORE INTO large(id, n, v) VALUES(?,?,?)";
    static const char change[] = "UPDATE large SET n=? WHERE id=? AND n=?";
    static char text[LARGE];
    struct cs_value v[ROWS * 3];
    struct cs_value changes[ROWS * 3];
    struct two *t = *state;
    struct cs_err err = {0};
    struct cs_rows rows;
    uint64_t affected = 0;
    const struct cs_table all = {v, ROWS, 3};
    const struct cs_table changed = {changes, ROWS, 3};
    const struct cs_table again = {v, 2, 3};
    memset(text, 'x', sizeof(text));
    must(t->a, "CREATE OR REPLACE TABLE large (id INT PRIMARY KEY, n BIGINT NULL, v MEDIUMBLOB)");
    for (int i = 0; i < ROWS; i++) {
        v[i * 3] = CS_VI(i);
        v[i * 3 + 1] = i % 3 == 0 ? CS_VNULL : CS_VI(-i);
        v[i * 3 + 2] = i == 7 ? CS_VB(cs_bytes(NULL, 0)) : CS_VB(cs_bytes(text, sizeof(text)));
        changes[i * 3] = CS_VI(1000 + i);
        changes[i * 3 + 1] = CS_VI(i);
        changes[i * 3 + 2] = i == 1 ? CS_VI(5) : CS_VI(-i); /* row 1 must not match */
    }
    assert_ok(cs_db_exec(t->a, sql, v, 3, &affected, &err), &err);
    assert_ok(cs_db_exec_rows(t->a, sql, &all, &affected, &err), &err);
    assert_int_equal(affected, ROWS - 1);
    assert_ok(cs_db_exec_rows(t->a, change, &changed, &affected, &err), &err);
    assert_int_equal(affected, ROWS - ROWS / 3 - 1);
    assert_ok(cs_db_exec(t->a, sql, v, 3, &affected, &err), &err);
    assert_int_equal(affected, 0);
    assert_ok(cs_db_query(t->a,
                          "SELECT COUNT(*), SUM(n IS NULL), SUM(LENGTH(v)), (SELECT n FROM large "
                          "WHERE id=299) FROM large",
                          NULL, 0, t->arena, &rows, &err),
              &err);
    assert_int_equal(cs_cell_int(&rows, 0, 0), ROWS);
    assert_int_equal(cs_cell_int(&rows, 0, 1), ROWS / 3);
    assert_int_equal(cs_cell_int(&rows, 0, 2), (ROWS - 1) * LARGE);
    assert_int_equal(cs_cell_int(&rows, 0, 3), 1299);
    assert_rc(CS_EXISTS, cs_db_exec_rows(t->a, "INSERT INTO large(id, n, v) VALUES(?,?,?)", &again,
                                         NULL, &err));
    must(t->a, "DROP TABLE large");
}

static void transactions_are_atomic(void **state)
{
    struct two *t = *state;
    struct cs_err err = {0};
    assert_ok(cs_db_begin(t->a, &err), &err);
    assert_ok(insert(t->a, 1, "x", &err), &err);
    assert_int_equal(count(t, t->b), 0); /* not visible to other connections yet */
    cs_db_rollback(t->a);
    assert_int_equal(count(t, t->a), 0);
    assert_ok(cs_db_begin(t->a, &err), &err);
    assert_ok(insert(t->a, 1, "x", &err), &err);
    assert_ok(cs_db_commit(t->a, &err), &err);
    assert_int_equal(count(t, t->b), 1);
}

static void classifies_errors(void **state)
{
    struct two *t = *state;
    struct cs_err err = {0};
    uint64_t affected = 9;
    assert_ok(insert(t->a, 1, "x", &err), &err);
    assert_rc(CS_EXISTS, insert(t->a, 1, "y", &err));
    assert_ok(update(t->a, 1, "z", &affected, &err), &err);
    assert_int_equal(affected, 1);
    assert_ok(update(t->a, 7, "z", &affected, &err), &err);
    assert_int_equal(affected, 0);
    const enum cs_rc rc = cs_db_exec(t->a, "SELECT nonsense FROM t", NULL, 0, NULL, &err);
    assert_true(rc != CS_OK && rc != CS_RETRY && rc != CS_CONFLICT);
}

/* --- deadlocks -------------------------------------------------------------------------------- */

struct crossing {
    struct cs_db *db;
    int second;
    enum cs_rc rc;
};

static void *update_second_row(void *arg)
{
    struct crossing *c = arg;
    struct cs_err err = {0};
    c->rc = update(c->db, c->second, "mine", NULL, &err);
    return NULL;
}

static void deadlock_fails_one_transaction(void **state)
{
    struct two *t = *state;
    struct cs_err err = {0};
    pthread_t thread;
    struct crossing other = {.db = t->b, .second = 1};
    assert_ok(insert(t->a, 1, "x", &err), &err);
    assert_ok(insert(t->a, 2, "x", &err), &err);
    assert_ok(cs_db_begin(t->a, &err), &err);
    assert_ok(cs_db_begin(t->b, &err), &err);
    assert_ok(update(t->a, 1, "a", NULL, &err), &err);
    assert_ok(update(t->b, 2, "b", NULL, &err), &err);
    assert_int_equal(pthread_create(&thread, NULL, update_second_row, &other), 0);
    const enum cs_rc rc = update(t->a, 2, "a", NULL, &err);
    if (rc == CS_CONFLICT)
        cs_db_rollback(t->a);
    pthread_join(thread, NULL);
    assert_true((rc == CS_CONFLICT) != (other.rc == CS_CONFLICT));
    assert_true(rc == CS_OK || other.rc == CS_OK);
    cs_db_rollback(t->a);
    cs_db_rollback(t->b);
}

/* --- a server crash --------------------------------------------------------------------------- */

static void control_server(const char *verb)
{
    CS_AUTO_BUF out = CS_BUF_INIT(65536);
    const char *const argv[] = {server, verb, NULL};
    assert_int_equal(harness_run(argv, &out), 0);
}

static bool answers(void *ctx)
{
    return cs_db_ping(ctx, NULL) == CS_OK;
}

static void lost_connection_discards_open_transaction(void **state)
{
    struct two *t = *state;
    struct cs_err err = {0};
    assert_ok(insert(t->a, 1, "committed", &err), &err);
    assert_ok(cs_db_begin(t->a, &err), &err);
    assert_ok(insert(t->a, 2, "open", &err), &err);
    control_server("kill");
    assert_rc(CS_RETRY, insert(t->a, 3, "open", &err));
    assert_rc(CS_RETRY, cs_db_commit(t->a, &err)); /* must not commit on a new connection */
    cs_db_rollback(t->a);
    assert_rc(CS_RETRY, cs_db_ping(t->a, &err));
    control_server("up");
    assert_true(harness_wait(answers, t->a, WAIT_MS));
    assert_int_equal(count(t, t->a), 1);
    assert_ok(insert(t->a, 2, "again", &err), &err);
    assert_true(harness_wait(answers, t->b, WAIT_MS));
    assert_int_equal(count(t, t->b), 2);
}

/* A server that could lose commits is rejected, and the error names the setting. */
static void a_weak_server_is_refused(void **state)
{
    struct two *t = *state;
    struct cs_db *db = NULL;
    struct cs_err err = {0};
    const struct cs_db_options o = {
        .socket = socket_path, .user = "root", .database = "countersign", .allow_weak = true};
    struct cs_db_options strict = o;
    (void)t;
    strict.allow_weak = false;
    assert_ok(cs_db_open(&o, &db, &err), &err);
    must(db, "SET GLOBAL innodb_flush_log_at_trx_commit=2");
    struct cs_db *weak = NULL;
    assert_rc(CS_INVALID, cs_db_open(&strict, &weak, &err));
    assert_string_equal(err.code, "db.weak_settings");
    assert_non_null(strstr(err.msg, "innodb_flush_log_at_trx_commit"));
    must(db, "SET GLOBAL innodb_flush_log_at_trx_commit=1");
    cs_db_close(db);
}

static const char *sql_directory;

/* Migrations are applied once and in order, however often they are requested. */
static void migrations_are_applied_once(void **state)
{
    struct two *t = *state;
    struct cs_err err = {0};
    char path[300];
    int applied = -1;
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/001_first.sql", sql_directory), &err);
    assert_ok(cs_file_write_atomic(path, "CREATE TABLE m1 (id INT);\n", 26, 0644, &err), &err);
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/002_second.sql", sql_directory), &err);
    assert_ok(cs_file_write_atomic(path, "ALTER TABLE m1 ADD v INT;\n", 26, 0644, &err), &err);
    assert_ok(cs_db_migrate(t->a, sql_directory, &applied, &err), &err);
    assert_int_equal(applied, 2);
    assert_ok(cs_db_migrate(t->b, sql_directory, &applied, &err), &err);
    assert_int_equal(applied, 0);
    must(t->a, "INSERT INTO m1(id, v) VALUES(1, 2)");
}

int main(int argc, char **argv)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(round_trips_values),
        TEST(executes_statement_for_many_rows),
        TEST(transactions_are_atomic),
        TEST(classifies_errors),
        TEST(deadlock_fails_one_transaction),
        TEST(migrations_are_applied_once),
        TEST(a_weak_server_is_refused),
        TEST(lost_connection_discards_open_transaction),
    };
    static char sql[200];
    if (argc != 3)
        return 64;
    socket_path = argv[1];
    server = argv[2];
    harness_tmpdir(sql, sizeof(sql));
    sql_directory = sql;
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    harness_tmpdir_remove(sql);
    return failed;
}
