/* Deletes old inbox rows and invitations; see retention.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "retention.h"

enum { DAY_MS = 86400000, INBOX_DAYS = 14, INVITATION_DAYS = 30 };

enum cs_rc retention_delete_inbox(struct cs_db *db, int64_t now_ms, int64_t partitions, uint64_t *n,
                                  struct cs_err *err)
{
    const struct cs_value v[] = {CS_VI(now_ms - (int64_t)INBOX_DAYS * DAY_MS), CS_VI(partitions),
                                 CS_VI(RETENTION_STEP_ROWS)};
    return cs_db_exec(db,
                      "DELETE FROM inbox WHERE at_ms<? AND ((? >> partition_no) & 1) = 1 "
                      "ORDER BY at_ms LIMIT ?",
                      v, 3, n, err);
}

enum cs_rc retention_delete_invitations(struct cs_db *db, int64_t now_ms, struct cs_arena *a,
                                        uint64_t *n, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(now_ms - (int64_t)INVITATION_DAYS * DAY_MS),
                                 CS_VI(RETENTION_STEP_ROWS)};
    *n = 0;
    CS_TRY(cs_db_query(db,
                       "SELECT 1 FROM information_schema.statistics WHERE table_schema=DATABASE() "
                       "AND table_name='invitations' AND index_name='by_age'",
                       NULL, 0, a, &rows, err));
    if (rows.rows == 0)
        return CS_OK; /* the database was not migrated */
    return cs_db_exec(
        db, "DELETE FROM invitations WHERE expires_at_ms<? ORDER BY expires_at_ms LIMIT ?", v, 2, n,
        err);
}
