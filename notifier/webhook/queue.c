/* Contains the SQL for the queue of webhook deliveries; see queue.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "queue.h"

#include "base/clock.h"
#include "base/str.h"

#include "proto/notices.pb-c.h"

#include <string.h>

enum {
    CLAIM_MS = 60000,
    HOUR_MS = 3600000,
    TRIED_HOURS = 24,
    KEPT_DAYS = 7, /* requests that ended earlier get no delivery */
    PURGE_BATCH = 500,
    DETAIL = 400
};

enum cs_rc hook_add(struct cs_db *db, const struct hook_delivery *d, int64_t ended_ms,
                    struct cs_err *err)
{
    const int64_t now = cs_now_ms();
    const struct cs_value v[] = {CS_VT(d->id),
                                 CS_VT(d->webhook_id),
                                 CS_VT(d->organization_id),
                                 CS_VT(d->request_id),
                                 CS_VT(d->status),
                                 CS_VI(now),
                                 CS_VI(now + (int64_t)TRIED_HOURS * HOUR_MS),
                                 CS_VI(ended_ms)};
    if (ended_ms < now - (int64_t)KEPT_DAYS * 24 * HOUR_MS)
        return CS_OK;
    /* A row that hook_reported() created has no status yet, so the update fills it in. */
    return cs_db_exec(db,
                      "INSERT INTO webhook_deliveries(delivery_id, webhook_id, organization_id, "
                      "request_id, status, state, due_at_ms, until_ms, at_ms) "
                      "VALUES(?,?,?,?,?,'due',?,?,?) ON DUPLICATE KEY UPDATE "
                      "status=VALUES(status)",
                      v, 8, NULL, err);
}

enum cs_rc hook_due_webhooks(struct cs_db *db, struct cs_arena *a,
                             const char *out[HOOK_DUE_WEBHOOKS], size_t *n, int64_t *next_ms,
                             struct cs_err *err)
{
    struct cs_rows rows;
    const int64_t now = cs_now_ms();
    const struct cs_value v[] = {CS_VI(HOOK_DUE_WEBHOOKS)};
    CS_TRY(cs_db_query(db,
                       "SELECT webhook_id, MIN(due_at_ms) AS first FROM webhook_deliveries WHERE "
                       "state='due' GROUP BY webhook_id ORDER BY first LIMIT ?",
                       v, 1, a, &rows, err));
    *n = 0;
    *next_ms = 0;
    for (size_t i = 0; i < rows.rows; i++) {
        const int64_t due = cs_cell_int(&rows, i, 1);
        if (due <= now)
            out[(*n)++] = cs_cell_text(&rows, i, 0);
        else if (*next_ms == 0)
            *next_ms = due;
    }
    return CS_OK;
}

static void read_row(const struct cs_rows *rows, size_t i, struct hook_delivery *out)
{
    *out = (struct hook_delivery){.attempts = 0};
    cs_str_cut(out->id, sizeof(out->id), cs_cell_text(rows, i, 0));
    cs_str_cut(out->webhook_id, sizeof(out->webhook_id), cs_cell_text(rows, i, 1));
    cs_str_cut(out->organization_id, sizeof(out->organization_id), cs_cell_text(rows, i, 2));
    cs_str_cut(out->request_id, sizeof(out->request_id), cs_cell_text(rows, i, 3));
    cs_str_cut(out->status, sizeof(out->status), cs_cell_text(rows, i, 4));
}

/* Claims a delivery by compare-and-set on the claim time that was read. */
static enum cs_rc try_claim(struct cs_db *db, struct hook_delivery *d, bool *mine,
                            struct cs_err *err)
{
    uint64_t affected = 0;
    const int64_t until = cs_now_ms() + CLAIM_MS;
    const struct cs_value v[] = {CS_VI(until), CS_VT(d->id), CS_VI(d->claimed_until_ms)};
    CS_TRY(cs_db_exec(db,
                      "UPDATE webhook_deliveries SET claimed_until_ms=? WHERE delivery_id=? AND "
                      "claimed_until_ms=? AND state='due'",
                      v, 3, &affected, err));
    *mine = affected == 1;
    if (*mine)
        d->claimed_until_ms = until;
    return CS_OK;
}

/* Claims all rows in one transaction, so that the database syncs its disk only once. */
static enum cs_rc claim_rows(struct cs_db *db, const struct cs_rows *rows, struct hook_claims *out,
                             struct cs_err *err)
{
    enum cs_rc rc = cs_db_begin(db, err);
    for (size_t i = 0; i < rows->rows && rc == CS_OK; i++) {
        bool mine = false;
        struct hook_delivery *d = &out->list[out->n];
        read_row(rows, i, d);
        d->attempts = (unsigned)cs_cell_int(rows, i, 5);
        d->until_ms = cs_cell_int(rows, i, 6);
        d->claimed_until_ms = cs_cell_int(rows, i, 7);
        rc = try_claim(db, d, &mine, err);
        out->n += mine;
    }
    if (rc == CS_OK)
        rc = cs_db_commit(db, err);
    if (rc != CS_OK) {
        cs_db_rollback(db);
        out->n = 0;
    }
    return rc;
}

enum cs_rc hook_claim(struct cs_db *db, const char *webhook_id, size_t most, struct cs_arena *a,
                      struct hook_claims *out, struct cs_err *err)
{
    struct cs_rows rows;
    const int64_t now = cs_now_ms();
    const struct cs_value v[] = {CS_VT(webhook_id), CS_VI(now), CS_VI(now),
                                 CS_VI(most < HOOK_CLAIMS ? most : HOOK_CLAIMS)};
    out->n = 0;
    CS_TRY(cs_db_query(db,
                       "SELECT delivery_id, webhook_id, organization_id, request_id, status, "
                       "attempts, until_ms, claimed_until_ms FROM webhook_deliveries WHERE "
                       "state='due' AND webhook_id=? AND due_at_ms<=? AND claimed_until_ms<=? "
                       "ORDER BY due_at_ms LIMIT ?",
                       v, 4, a, &rows, err));
    return rows.rows == 0 ? CS_OK : claim_rows(db, &rows, out, err);
}

enum cs_rc hook_finish(struct cs_db *db, const struct hook_delivery *d, bool sent,
                       const struct hook_result *r, struct cs_err *err)
{
    char detail[DETAIL];
    cs_str_cut(detail, sizeof(detail), r->detail);
    const struct cs_value v[] = {CS_VT(sent ? "sent" : "refused"), CS_VI(r->at_ms),
                                 CS_VI(r->answer), CS_VT(detail), CS_VT(d->id)};
    return cs_db_exec(db,
                      "UPDATE webhook_deliveries SET state=?, attempts=attempts+1, at_ms=?, "
                      "answer=?, detail=? WHERE delivery_id=? AND state='due'",
                      v, 5, NULL, err);
}

/* Updates the row only if our claim still stands. Another notifier may have taken it over. */
enum cs_rc hook_retry(struct cs_db *db, const struct hook_delivery *d, int64_t due_at_ms,
                      const struct hook_result *r, struct cs_err *err)
{
    char detail[DETAIL];
    cs_str_cut(detail, sizeof(detail), r->detail);
    const struct cs_value v[] = {CS_VI(due_at_ms), CS_VI(r->at_ms), CS_VI(r->answer),
                                 CS_VT(detail),    CS_VT(d->id),    CS_VI(d->claimed_until_ms)};
    return cs_db_exec(db,
                      "UPDATE webhook_deliveries SET attempts=attempts+1, due_at_ms=?, "
                      "claimed_until_ms=0, at_ms=?, answer=?, detail=? WHERE delivery_id=? AND "
                      "state='due' AND claimed_until_ms=?",
                      v, 6, NULL, err);
}

enum cs_rc hook_release(struct cs_db *db, const struct hook_delivery *d, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(d->id), CS_VI(d->claimed_until_ms)};
    return cs_db_exec(db,
                      "UPDATE webhook_deliveries SET claimed_until_ms=0 WHERE delivery_id=? AND "
                      "claimed_until_ms=?",
                      v, 2, NULL, err);
}

enum cs_rc hooks_waiting(struct cs_db *db, struct cs_arena *a, int64_t *n, struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_db_query(db, "SELECT COUNT(*) FROM webhook_deliveries WHERE state='due'", NULL, 0, a,
                       &rows, err));
    *n = cs_cell_int(&rows, 0, 0);
    return CS_OK;
}

enum cs_rc hooks_unreported(struct cs_db *db, struct cs_arena *a,
                            struct hook_report out[HOOK_REPORTS], size_t *n, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(HOOK_REPORTS)};
    *n = 0;
    CS_TRY(cs_db_query(
        db,
        "SELECT delivery_id, webhook_id, organization_id, request_id, status, "
        "state, answer, detail FROM webhook_deliveries WHERE state IN ('sent', 'refused') "
        "LIMIT ?",
        v, 1, a, &rows, err));
    for (; *n < rows.rows; ++*n) {
        struct hook_report *r = &out[*n];
        read_row(&rows, *n, &r->d);
        r->sent = strcmp(cs_cell_text(&rows, *n, 5), "sent") == 0;
        r->answer = (unsigned)cs_cell_int(&rows, *n, 6);
        r->detail = cs_cell_text(&rows, *n, 7);
    }
    return CS_OK;
}

enum cs_rc hook_mark_reported(struct cs_db *db, const struct hook_report *r, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(r->sent ? "done" : "failed"), CS_VT(r->d.id)};
    return cs_db_exec(db, "UPDATE webhook_deliveries SET state=? WHERE delivery_id=?", v, 2, NULL,
                      err);
}

enum cs_rc hook_reported(struct cs_db *db, const Cs__Notices__DeliveryReported *m, int64_t at_ms,
                         bool *news, struct cs_err *err)
{
    uint64_t affected = 0;
    const char *state = m->delivered ? "done" : "failed";
    char detail[DETAIL];
    cs_str_cut(detail, sizeof(detail), m->detail);
    const struct cs_value due[] = {CS_VT(state), CS_VI(at_ms), CS_VT(detail),
                                   CS_VT(m->delivery_id)};
    const enum cs_rc rc =
        cs_db_exec(db,
                   "UPDATE webhook_deliveries SET state=?, attempts=attempts+1, at_ms=?, "
                   "detail=? WHERE delivery_id=? AND state='due'",
                   due, 4, &affected, err);
    *news = affected > 0;
    if (*news || rc == CS_INVALID || rc == CS_DENIED) /* mails must not wait for a migration */
        return CS_OK;
    CS_TRY(rc);
    const struct cs_value v[] = {
        CS_VT(m->delivery_id), CS_VT(m->recipient_id), CS_VT(m->organization_id),
        CS_VT(m->request_id),  CS_VT(state),           CS_VI(at_ms),
        CS_VI(at_ms),          CS_VI(at_ms),           CS_VT(detail)};
    CS_TRY(cs_db_exec(db,
                      "INSERT IGNORE INTO webhook_deliveries(delivery_id, webhook_id, "
                      "organization_id, request_id, status, state, attempts, due_at_ms, until_ms, "
                      "at_ms, detail) VALUES(?,?,?,?,'',?,1,?,?,?,?)",
                      v, 9, &affected, err));
    *news = affected > 0;
    return CS_OK;
}

/* Rows outlive KEPT_DAYS, so an event that is read again after the purge is too old for
 * hook_add(). */
enum cs_rc hooks_purge(struct cs_db *db, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VI(cs_now_ms() - (int64_t)(KEPT_DAYS + 2) * 24 * HOUR_MS),
                                 CS_VI(PURGE_BATCH)};
    return cs_db_exec(db,
                      "DELETE FROM webhook_deliveries WHERE at_ms<? AND state IN ('done', "
                      "'failed') LIMIT ?",
                      v, 2, NULL, err);
}
