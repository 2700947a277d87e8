/* Deletes the files of submissions that never became a request. find_fate applies the rule in
 * DESIGN.md, "Orphaned files", in the order given there.
 * SPDX-License-Identifier: Apache-2.0 */
#include "orphan_sweep.h"

#include "base/guard.h"
#include "base/log.h"
#include "requests/requests.h"
#include "submit/deferred_upload.h"

#include <string.h>

enum { AGE_MS = 24 * 3600 * 1000, ARENA = 1 << 20 };

struct sweep_context {
    struct gateway *g;
    struct cs_db *db;
    struct cs_arena *a;
};

static enum cs_rc has_row(const struct sweep_context *l, const char *sql, const char *request_id,
                          bool *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(request_id)};
    CS_TRY(cs_db_query(l->db, sql, v, 1, l->a, &rows, err));
    *out = rows.rows > 0;
    return CS_OK;
}

static enum cs_rc find_fate(const struct sweep_context *l, const char *request_id,
                            enum cs_folder_fate *out, struct cs_err *err)
{
    struct commands_end end;
    bool applied = false;
    bool known = false;
    CS_TRY(has_row(l, "SELECT 1 FROM submissions WHERE request_id=? AND acknowledged", request_id,
                   &known, err));
    if (known) {
        *out = CS_FOLDER_OWNED;
        return CS_OK;
    }
    CS_TRY(commands_end(l->g, request_id, &end, err));
    CS_TRY(commands_applied(l->db, l->a, &end, &applied, err));
    CS_TRY(has_row(l, "SELECT 1 FROM requests WHERE request_id=?", request_id, &known, err));
    if (known)
        *out = CS_FOLDER_OWNED;
    else if (applied || !CS_GUARD("gateway-sweep-applied"))
        *out = CS_FOLDER_FORSAKEN;
    return CS_OK;
}

static enum cs_folder_fate classify_folder(void *ctx, const char *folder)
{
    const struct sweep_context *l = ctx;
    struct cs_err err = {0};
    enum cs_folder_fate fate = CS_FOLDER_LATER;
    cs_arena_reset(l->a);
    if (find_fate(l, strchr(folder, '/') + 1, &fate, &err) != CS_OK) {
        cs_log_info("sweep.later", CS_KS("folder", folder), CS_KERR(&err));
        return CS_FOLDER_LATER;
    }
    return fate;
}

int orphan_sweep_once(struct gateway *g)
{
    struct sweep_context l = {.g = g, .a = cs_arena_new(ARENA)};
    int removed = cs_blobs_sweep(g->blobs, AGE_MS);
    if (l.a != NULL && dbpool_take(g->db, &l.db, NULL) == CS_OK)
        removed += cs_folders_sweep(g->blobs, AGE_MS, classify_folder, &l);
    if (l.db != NULL)
        deferred_upload_sweep(l.db);
    dbpool_give(g->db, l.db);
    cs_arena_free(l.a);
    if (removed > 0)
        cs_log_info("sweep.removed", CS_KI("files", removed));
    return removed;
}
