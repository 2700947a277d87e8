/* Compares the database's migrations with those of this release.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"

enum cs_migration_state {
    CS_MIGRATIONS_APPLIED, /* the database has all of them, and possibly newer ones */
    CS_MIGRATIONS_PENDING, /* the daemons work without the missing features (see schema.h) */
    CS_MIGRATIONS_NONE     /* the account sees no schema, so no daemon can work */
};

struct cs_migration_status {
    enum cs_migration_state state;
    char description[300]; /* for operators */
};

/* Fills *out. An account that may not read schema_version counts as CS_MIGRATIONS_PENDING, because
 * its grants are those of an earlier release. Returns the errors of cs_db_query(). */
enum cs_rc cs_migrations_status(struct cs_db *db, struct cs_migration_status *out,
                                struct cs_err *err) CS_MUST_CHECK;
