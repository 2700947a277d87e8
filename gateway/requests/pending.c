/* Implements GET SigningRequests?waitsFor=me and ?stuck=true: requests that need the caller's
 * approval, and requests that are blocked until something is provided or fixed. Both lists are
 * short, so they have no cursor.
 * SPDX-License-Identifier: Apache-2.0 */
#include "pending.h"

#include "keys/freeze.h"
#include "status.h"

#include <string.h>

enum { CANDIDATES = 300 };

/* The invitation that expires first comes first. */
enum cs_rc pending_decisions(struct call *c, int64_t limit, json_t *items, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(c->who.user->id), CS_VT(c->route.organization),
                                 CS_VI(limit)};
    CS_TRY(cs_db_query(c->db,
                       "SELECT q.record FROM invitations i JOIN requests q ON "
                       "q.request_id=i.request_id WHERE i.approver_id=? AND i.state='open' AND "
                       "q.state=4 AND q.organization_id=? ORDER BY i.expires_at_ms LIMIT ?",
                       v, 3, c->a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++) {
        struct found_request f = {0};
        CS_TRY(request_open(cs_cell(&rows, i, 0), c->a, &f, err));
        json_array_append_new(items, status_row(c, &f));
    }
    return CS_OK;
}

/* Returns the request's row with the reason, or NULL if it is not blocked or not visible. */
static json_t *stuck_row(struct call *c, const struct found_request *f)
{
    if (!request_readable(c, f))
        return NULL;
    json_t *j = status_row(c, f);
    json_t *freeze = freeze_of_request(c, f);
    if (freeze != NULL)
        json_object_set_new(j, "frozen", freeze);
    if (freeze != NULL || json_object_get(j, "waiting") != NULL)
        return j;
    json_decref(j);
    return NULL;
}

/* Within each state the oldest comes first. A request that is queued for a signer is not
 * blocked. */
enum cs_rc pending_stuck(struct call *c, int64_t limit, json_t *items, struct cs_err *err)
{
    static const char *const candidates[] = {
        "SELECT record FROM requests WHERE state=3 AND organization_id=? ORDER BY submitted_at_ms "
        "LIMIT ?",
        "SELECT record FROM requests WHERE state=4 AND organization_id=? ORDER BY submitted_at_ms "
        "LIMIT ?",
        "SELECT record FROM requests WHERE state=5 AND organization_id=? AND queued_at_ms IS NULL "
        "ORDER BY submitted_at_ms LIMIT ?"};
    const struct cs_value v[] = {CS_VT(c->route.organization), CS_VI(CANDIDATES)};
    for (size_t k = 0; k < sizeof(candidates) / sizeof(candidates[0]); k++) {
        struct cs_rows rows;
        CS_TRY(cs_db_query(c->db, candidates[k], v, 2, c->a, &rows, err));
        for (size_t i = 0; i < rows.rows && (int64_t)json_array_size(items) < limit; i++) {
            struct found_request f = {0};
            CS_TRY(request_open(cs_cell(&rows, i, 0), c->a, &f, err));
            json_t *row = stuck_row(c, &f);
            if (row != NULL)
                json_array_append_new(items, row);
        }
    }
    return CS_OK;
}
