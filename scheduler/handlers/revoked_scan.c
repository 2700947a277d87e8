/* Searches for requests whose authorization was revoked; see revoked_scan.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "revoked_scan.h"

#include "base/clock.h"
#include "deferred_jobs.h"
#include "revoked_policy.h"
#include "timers.h"
#include "transition.h"
#include "txn/store.h"

enum { EVERY_MS = 3000, MAX_PER_TICK = 200 };

/* Skips requests whose key has been used, because their signature exists or is about to. */
static enum cs_rc fail_revoked_requests(struct batch *b, const char *policy_id, int64_t revision,
                                        struct cs_err *err)
{
    struct cs_rows rows;
    int partition = -1;
    bool ready = false;
    const struct cs_value v[] = {CS_VT(policy_id), CS_VI(revision), CS_VI(sched_owned(b->s)),
                                 CS_VI(MAX_PER_TICK)};
    CS_TRY(cs_db_query(b->s->db,
                       deferred_jobs_enabled(b)
                           ? "SELECT request_id, partition_no FROM requests WHERE policy_id=? AND "
                             "policy_revision=? AND ((? >> partition_no) & 1) = 1 AND state IN "
                             "(5,6) AND (state=5 OR key_used_at_ms IS NULL) ORDER BY partition_no "
                             "LIMIT ?"
                           : "SELECT request_id, partition_no FROM requests WHERE policy_id=? AND "
                             "policy_revision=? AND ((? >> partition_no) & 1) = 1 AND state=5 "
                             "ORDER BY partition_no LIMIT ?",
                       v, 4, b->a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++) {
        const int one = (int)cs_cell_int(&rows, i, 1);
        if (one != partition) {
            CS_TRY(store_check_owner(b, one, err));
            CS_TRY(store_caught_up(b, one, &ready, err));
        }
        partition = one;
        if (ready)
            CS_TRY(batch_step(b, cs_cell_text(&rows, i, 0), timers_apply, err));
    }
    if (rows.rows == MAX_PER_TICK)
        b->s->handlers.next_revoked_scan_ms = 0; /* the next tick handles the rest */
    return CS_OK;
}

enum cs_rc revoked_run(struct batch *b, struct cs_err *err)
{
    struct cs_rows rows;
    const int64_t now = cs_monotonic_ms();
    if (now < b->s->handlers.next_revoked_scan_ms)
        return CS_OK;
    b->s->handlers.next_revoked_scan_ms = now + EVERY_MS;
    CS_TRY(cs_db_query(b->s->db,
                       "SELECT r.policy_id, r.policy_revision FROM (SELECT DISTINCT state, "
                       "partition_no, policy_id, policy_revision FROM requests WHERE state IN "
                       "(5,6)) r JOIN config_revisions c ON c.entity_id=r.policy_id AND c.is_head "
                       "WHERE c.revision>r.policy_revision GROUP BY r.policy_id, r.policy_revision",
                       NULL, 0, b->a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++) {
        struct config_at at;
        const int64_t revision = cs_cell_int(&rows, i, 1);
        CS_TRY(revoked_find_revision(b, cs_cell_text(&rows, i, 0), (uint64_t)revision, &at, err));
        if (at.change != NULL)
            CS_TRY(fail_revoked_requests(b, cs_cell_text(&rows, i, 0), revision, err));
    }
    return CS_OK;
}
