/* Holds the SQL that spans organizations; see instance_queries.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "instance_queries.h"

#include "proto/config.pb-c.h"

enum cs_rc instance_query_organizations(struct cs_db *db, struct cs_arena *a,
                                        const struct organization_row **out, size_t *n,
                                        struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_query q =
        CS_QUERY("SELECT o.entity_id, o.created_at_ms, COALESCE(u.user_id, '') FROM "
                 "config_revisions o LEFT JOIN (SELECT organization_id, MIN(entity_id) AS user_id "
                 "FROM config_revisions WHERE kind=? AND is_head GROUP BY organization_id HAVING "
                 "COUNT(*)=1) u ON u.organization_id=o.entity_id WHERE o.kind=? AND o.revision=1 "
                 "ORDER BY o.created_at_ms, o.entity_id",
                 CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_USER),
                 CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION));
    CS_TRY(cs_query_rows(db, q, a, &rows, err));
    struct organization_row *all = cs_rows_array(&rows, sizeof(*all), a, err);
    if (all == NULL)
        return CS_NOMEM;
    for (size_t i = 0; i < rows.rows; i++)
        all[i] = (struct organization_row){.id = cs_cell_text(&rows, i, 0),
                                           .created_at_ms = cs_cell_int(&rows, i, 1),
                                           .only_user_id = cs_cell_text(&rows, i, 2)};
    *out = all;
    *n = rows.rows;
    return CS_OK;
}

enum cs_rc instance_query_any_organization(struct cs_db *db, struct cs_arena *a, bool *out,
                                           struct cs_err *err)
{
    return cs_query_exists(db,
                           CS_QUERY("SELECT 1 FROM config_revisions WHERE kind=? LIMIT 1",
                                    CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION)),
                           a, out, err);
}

enum cs_rc instance_query_lock(struct cs_db *db, struct cs_arena *a, struct cs_err *err)
{
    /* Each wait is shorter than the connection's read timeout. */
    const struct cs_query q = {.sql = "SELECT GET_LOCK(CONCAT('organizations.', DATABASE()), 2)"};
    int64_t locked = 0;
    for (int attempt = 0; attempt < 15 && locked != 1; attempt++)
        CS_TRY(cs_query_number(db, q, a, &locked, err));
    return locked == 1
               ? CS_OK
               : cs_err_set(err, CS_RETRY, "another organization is being created; try again");
}

void instance_query_unlock(struct cs_db *db, struct cs_arena *a)
{
    const struct cs_query q = {.sql = "SELECT RELEASE_LOCK(CONCAT('organizations.', DATABASE()))"};
    int64_t released = 0;
    cs_ignore(cs_query_number(db, q, a, &released, NULL), "a lost connection releases its locks");
}

enum cs_rc instance_query_revision(struct cs_db *db, const char *entity_id, struct cs_arena *a,
                                   uint64_t *out, struct cs_err *err)
{
    int64_t revision = 0;
    CS_TRY(cs_query_number(
        db,
        CS_QUERY("SELECT MAX(revision) FROM config_revisions WHERE entity_id=?", CS_VT(entity_id)),
        a, &revision, err));
    *out = (uint64_t)revision;
    return CS_OK;
}

enum cs_rc instance_query_bodies_since(struct cs_db *db, const char *entity_id, uint64_t first,
                                       struct cs_arena *a, struct cs_column *out,
                                       struct cs_err *err)
{
    return cs_query_column(db,
                           CS_QUERY("SELECT body FROM config_revisions WHERE entity_id=? AND "
                                    "revision>=? ORDER BY revision",
                                    CS_VT(entity_id), CS_VI(first)),
                           a, out, err);
}
