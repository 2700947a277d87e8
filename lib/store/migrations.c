/* Compares the table schema_version with the migrations of this release; see migrations.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "store/migrations.h"

#include "store/query.h"

#include <stdio.h>
#include <string.h>

enum { ARENA = 256 << 10 };

/* The build lists the files of deploy/sql, so that a daemon does not need them. */
static const char *const migrations[] = {CS_MIGRATIONS};
enum { MIGRATIONS = sizeof(migrations) / sizeof(migrations[0]) };

static bool contains(const struct cs_column *names, const char *name)
{
    for (size_t i = 0; i < names->n; i++) {
        if (strcmp(cs_column_text(names, i), name) == 0)
            return true;
    }
    return false;
}

static void compare(const struct cs_column *applied, struct cs_migration_status *out)
{
    const char *first_missing = NULL;
    size_t missing = 0;
    for (size_t i = 0; i < MIGRATIONS; i++) {
        if (!contains(applied, migrations[i]) && missing++ == 0)
            first_missing = migrations[i];
    }
    out->state = first_missing == NULL            ? CS_MIGRATIONS_APPLIED
                 : first_missing == migrations[0] ? CS_MIGRATIONS_NONE
                                                  : CS_MIGRATIONS_PENDING;
    if (first_missing == NULL)
        snprintf(out->description, sizeof(out->description), "all %d migrations are applied",
                 MIGRATIONS);
    else
        snprintf(out->description, sizeof(out->description),
                 "the database lacks %zu of %d migrations, beginning with %s", missing, MIGRATIONS,
                 first_missing);
}

enum cs_rc cs_migrations_status(struct cs_db *db, struct cs_migration_status *out,
                                struct cs_err *err)
{
    static const struct cs_query visible = {
        .sql = "SELECT table_name FROM information_schema.tables WHERE table_schema=DATABASE() AND "
               "table_name IN ('config_revisions','requests','schema_version')"};
    static const struct cs_query names = {.sql = "SELECT name FROM schema_version"};
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_column found;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_query_column(db, visible, a, &found, err));
    if (!contains(&found, "config_revisions") || !contains(&found, "requests")) {
        *out = (struct cs_migration_status){
            CS_MIGRATIONS_NONE, "the database has no schema, or this account has no grants on it"};
    } else if (!contains(&found, "schema_version")) {
        *out = (struct cs_migration_status){
            CS_MIGRATIONS_PENDING,
            "this account has the grants of an earlier release, and cannot read schema_version"};
    } else {
        CS_TRY(cs_query_column(db, names, a, &found, err));
        compare(&found, out);
    }
    return CS_OK;
}
