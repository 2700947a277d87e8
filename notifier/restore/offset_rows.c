/* Contains the SQL for the notifier's stored offsets; see offset_rows.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "offset_rows.h"

enum cs_rc offset_rows_get(struct cs_db *db, struct cs_arena *a, const char *name, int partition,
                           int64_t *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(name), CS_VI(partition)};
    const enum cs_rc rc =
        cs_db_query(db, "SELECT next_offset FROM consumed_offsets WHERE topic=? AND partition_no=?",
                    v, 2, a, &rows, err);
    if (rc == CS_DENIED) { /* the grants are outdated */
        *out = -1;
        return CS_OK;
    }
    CS_TRY(rc);
    *out = rows.rows == 1 ? cs_cell_int(&rows, 0, 0) : -1;
    return CS_OK;
}

enum cs_rc offset_rows_put(struct cs_db *db, const char *name, const int64_t *next, size_t n,
                           struct cs_err *err)
{
    enum cs_rc rc = CS_OK;
    bool any = false;
    for (size_t i = 0; i < n; i++)
        any = any || next[i] > 0;
    if (!any)
        return CS_OK;
    CS_TRY(cs_db_begin(db, err));
    for (size_t i = 0; i < n && rc == CS_OK; i++) {
        const struct cs_value v[] = {CS_VT(name), CS_VI(i), CS_VI(next[i])};
        if (next[i] > 0)
            rc = cs_db_exec(db,
                            "INSERT INTO consumed_offsets(topic, partition_no, next_offset) "
                            "VALUES(?,?,?) ON DUPLICATE KEY UPDATE "
                            "next_offset=GREATEST(next_offset, VALUES(next_offset))",
                            v, 3, NULL, err);
    }
    if (rc == CS_OK)
        rc = cs_db_commit(db, err);
    if (rc != CS_OK)
        cs_db_rollback(db);
    return rc;
}

enum cs_rc offset_rows_init(struct cs_db *db, const char *name, int partition, int64_t next,
                            struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(name), CS_VI(partition), CS_VI(next)};
    const enum cs_rc rc = cs_db_exec(db,
                                     "INSERT IGNORE INTO consumed_offsets(topic, partition_no, "
                                     "next_offset) VALUES(?,?,?)",
                                     v, 3, NULL, err);
    return rc == CS_DENIED ? CS_OK : rc;
}
