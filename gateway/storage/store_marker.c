/* Writes the artifact store's marker; see store_marker.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_marker.h"

#include "base/log.h"
#include "gateway.h"
#include "trust/installation.h"

enum { RETRY_MS = 500, IDLE_MS = 3600 * 1000, ARENA_BYTES = 65536 };

void store_marker_write(const struct gateway *g)
{
    struct cs_err err = {0};
    char id[CS_INSTALLATION_ID_TEXT];
    if (cs_installation_id(cs_option_text(g->options, "trust.root"), id, &err) != CS_OK ||
        cs_blobs_mark(g->blobs, id, &err) != CS_OK)
        cs_log_warn("blob.mark_failed", CS_KERR(&err));
}

static enum cs_rc has_requests(struct gateway *g, bool *out, struct cs_err *err)
{
    struct cs_db *db = NULL;
    struct cs_rows rows = {0};
    CS_AUTO(cs_arena) arena = cs_arena_new(ARENA_BYTES);
    if (arena == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    enum cs_rc rc = dbpool_take(g->db, &db, err);
    if (rc == CS_OK)
        rc = cs_db_query(db, "SELECT 1 FROM requests LIMIT 1", NULL, 0, arena, &rows, err);
    dbpool_give(g->db, db);
    if (rc == CS_OK)
        *out = rows.rows > 0;
    return rc;
}

int64_t store_marker_tick(void *gateway)
{
    struct gateway *g = gateway;
    struct cs_err err = {0};
    bool in_use = false;
    if (g->storage.marker_decided)
        return IDLE_MS;
    if (has_requests(g, &in_use, &err) != CS_OK)
        return RETRY_MS;
    g->storage.marker_decided = true;
    if (in_use)
        cs_log_info("blob.mark_skipped", CS_KS("store", cs_blobs_location(g->blobs)),
                    CS_KS("reason", "only the bucket of a new installation is marked"));
    else
        store_marker_write(g);
    return IDLE_MS;
}
