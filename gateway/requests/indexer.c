/* Schedules the indexing of requests; see indexer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "indexer.h"

#include "base/log.h"
#include "gateway.h"
#include "storage/request_index.h"
#include "store/schema.h"

enum { EVERY_MS = 1000, BUSY_PAUSE_MS = 250, LATER_MS = 10000, ARENA = 256 << 20 };

static enum cs_rc index_requests(struct gateway *g, struct cs_db *db, bool *more,
                                 struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (!g->requests.index_migrated)
        CS_TRY(cs_schema_has(db, CS_FEATURE_REQUEST_INDEX, a, &g->requests.index_migrated, err));
    return g->requests.index_migrated ? request_index_run(&g->requests.index, db, a, more, err)
                                      : CS_OK;
}

int64_t indexer_tick(void *gateway)
{
    struct gateway *g = gateway;
    struct cs_db *db = NULL;
    struct cs_err err = {0};
    bool more = false;
    if (dbpool_take(g->db, &db, NULL) != CS_OK)
        return EVERY_MS;
    err.rc = index_requests(g, db, &more, &err);
    dbpool_give(g->db, db);
    if (err.rc == CS_RETRY || err.rc == CS_CONFLICT)
        return EVERY_MS;
    if (err.rc != CS_OK) {
        g->requests.index_migrated = false; /* the database may have been replaced */
        cs_log_warn("index.failed", CS_KERR(&err));
    }
    if (!g->requests.index_migrated)
        return LATER_MS;
    return more ? BUSY_PAUSE_MS : EVERY_MS;
}
