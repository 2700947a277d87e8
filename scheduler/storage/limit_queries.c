/* Reads and writes the table 'hourly_limits'; see limit_queries.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "limit_queries.h"

/* INSERT IGNORE would get a shared lock, and two schedulers would deadlock upgrading it. */
enum cs_rc limit_query_lock(struct cs_db *db, const char *id, struct cs_arena *a,
                            struct token_bucket *bucket, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_query create =
        CS_QUERY("INSERT INTO hourly_limits(bucket_id, allowance, filled_at_ms) VALUES(?,?,?) "
                 "ON DUPLICATE KEY UPDATE allowance=allowance",
                 CS_VT(id), CS_VI(bucket->allowance), CS_VI(bucket->filled_at_ms));
    const struct cs_query lock =
        CS_QUERY("SELECT allowance, filled_at_ms FROM hourly_limits WHERE bucket_id=? FOR UPDATE",
                 CS_VT(id));
    CS_TRY(cs_query_exec(db, create, err));
    CS_TRY(cs_query_rows(db, lock, a, &rows, err));
    if (rows.rows != 1)
        return cs_err_set(err, CS_CONFLICT, "the hourly limit %s has no row", id);
    bucket->allowance = cs_cell_int(&rows, 0, 0);
    bucket->filled_at_ms = cs_cell_int(&rows, 0, 1);
    return CS_OK;
}

enum cs_rc limit_query_save(struct cs_db *db, const char *id, const struct token_bucket *bucket,
                            struct cs_err *err)
{
    const struct cs_query q =
        CS_QUERY("UPDATE hourly_limits SET allowance=?, filled_at_ms=? WHERE bucket_id=?",
                 CS_VI(bucket->allowance), CS_VI(bucket->filled_at_ms), CS_VT(id));
    return cs_query_exec(db, q, err);
}
