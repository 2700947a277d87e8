/* Reports the state of the database schema in /readyz; see schema_watch.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/schema_watch.h"

#include "base/log.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "connections/connections.h"
#include "store/migrations.h"

#include <stdio.h>
#include <string.h>

enum { RETRY_MS = 5000, TIMEOUT_S = 3, DAY_MS = 24 * 60 * 60 * 1000 };

struct cs_schema_watch {
    struct cs_app *app;
    struct cs_periodic *thread;
    struct cs_migration_status last;
};

/* The daemons' own checks report an unavailable database. */
static int64_t check_schema(void *watch)
{
    struct cs_schema_watch *w = watch;
    struct cs_db_options options = cs_connection_mariadb(cs_app_options(w->app));
    struct cs_migration_status now;
    struct cs_err err = {0};
    char reason[400];
    CS_AUTO(cs_db) db = NULL;
    options.timeout_s = TIMEOUT_S;
    if (cs_db_open(&options, &db, &err) != CS_OK || cs_migrations_status(db, &now, &err) != CS_OK)
        return RETRY_MS;
    snprintf(reason, sizeof(reason), "%s; run 'countersign-migrate up' and then 'grants'",
             now.description);
    if (now.state != CS_MIGRATIONS_APPLIED && strcmp(now.description, w->last.description) != 0)
        cs_log_warn("schema.outdated", CS_KS("msg", reason));
    w->last = now;
    cs_app_check(w->app, "schema", now.state != CS_MIGRATIONS_NONE, reason);
    cs_app_tell(w->app, "migrations", now.state != CS_MIGRATIONS_PENDING, reason);
    return now.state == CS_MIGRATIONS_APPLIED ? DAY_MS : RETRY_MS;
}

enum cs_rc cs_schema_watch_start(struct cs_app *app, struct cs_schema_watch **out,
                                 struct cs_err *err)
{
    struct cs_schema_watch *w = cs_calloc(1, sizeof(*w));
    *out = w;
    if (w == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    w->app = app;
    return cs_periodic_start(check_schema, w, &w->thread, err);
}

void cs_schema_watch_stop(struct cs_schema_watch *w)
{
    if (w != NULL)
        cs_periodic_stop(w->thread);
    cs_free(w);
}
