/* Implements the functions that the notifier's threads share; see notifier_context.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "notifier_context.h"

#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"
#include "connections/connections.h"
#include "store/cluster.h"
#include "store/registry.h"

#include <string.h>
#include <time.h>

enum { AGAIN_MS = 1000 };

enum cs_rc notifier_open_db(const struct notifier *n, struct cs_db **out, struct cs_err *err)
{
    const struct cs_db_options d = cs_connection_mariadb(n->options);
    return cs_db_open(&d, out, err);
}

void notifier_pause(int64_t ms)
{
    const struct timespec t = {.tv_sec = ms / 1000, .tv_nsec = (long)(ms % 1000) * 1000000L};
    nanosleep(&t, NULL);
}

static const char *part_at_fault(const struct cs_err *why)
{
    if (strcmp(why->code, "db.full") == 0 || strcmp(why->code, CS_DISK_FULL) == 0)
        return "disk";
    if (strcmp(why->code, "tls.files") == 0)
        return "files";
    return cs_str_starts(why->code, "db.") || cs_str_starts(why->msg, "database: ") ? "mariadb"
                                                                                    : "mails";
}

void notifier_judge(const struct notifier *n, enum cs_rc rc, const struct cs_err *why)
{
    static const char *const parts[] = {"mariadb", "disk", "files", "mails"};
    const char *fault = rc == CS_OK ? "" : part_at_fault(why);
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        const bool well = strcmp(parts[i], fault) != 0;
        cs_app_check(n->app, parts[i], well, well ? "" : why->msg);
    }
}

bool notifier_is_transient(enum cs_rc rc)
{
    return rc == CS_RETRY || rc == CS_NOMEM || rc == CS_CONFLICT || rc == CS_UNSUPPORTED;
}

/* Opens *db if it is NULL. */
static enum cs_rc load_registry(struct notifier *n, struct cs_db **db, struct cs_err *err)
{
    const struct cs_kafka_options k = cs_connection_kafka(n->options, "countersign-notifier");
    if (*db == NULL)
        CS_TRY(notifier_open_db(n, db, err));
    if (CS_GUARD("notifier-registry-no-way-back"))
        CS_TRY(cs_registry_catch_up(*db, n->live, err));
    CS_TRY(cs_cluster_same(*db, &k, err));
    return cs_reloader_sync(n->live, err);
}

bool notifier_registry(struct notifier *n)
{
    CS_AUTO(cs_db) db = NULL;
    while (!atomic_load(&n->stop)) {
        struct cs_err err = {0};
        const enum cs_rc rc = load_registry(n, &db, &err);
        cs_app_check(n->app, "registry", rc == CS_OK, rc == CS_OK ? "" : err.msg);
        if (rc == CS_OK)
            return true;
        if (!notifier_is_transient(rc)) {
            cs_app_fail(n->app, &err);
            return false;
        }
        cs_log_warn("registry.again", CS_KERR(&err));
        notifier_pause(AGAIN_MS);
        cs_ignore(db == NULL ? CS_OK : cs_db_ping(db, NULL), "the next attempt reports it");
    }
    return false;
}
