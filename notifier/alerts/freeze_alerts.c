/* Finds new freezes and thaws; see freeze_alerts.h. A processed revision keeps a row in 'notices'
 * for as long as a poll could find it again. Each mail's id is derived from the freeze and the
 * revision that changed its state, so another poll, a restart or a database restore cannot queue it
 * twice.
 * SPDX-License-Identifier: Apache-2.0 */
#include "freeze_alerts.h"

#include "admin_alerts.h"
#include "base/clock.h"
#include "base/log.h"
#include "codec/field.h"
#include "codec/message.h"
#include "freeze_state.h"
#include "frozen_requests.h"

#include <inttypes.h>
#include <string.h>

#define BEGUN "freezes" /* row in 'notices'; older freezes are ignored */

enum { NEWS = 100, FREEZE_ARENA = 64 << 20 };
/* 30 days. Older revisions cause no mail, even if no notifier ran in the meantime. */
#define NEWS_MS INT64_C(2592000000)
#define LOOKED_MS INT64_C(2678400000) /* one day more than NEWS_MS */

/* Joining by organization lets the index find the freezes, which are few per organization. */
#define FREEZES                                                                                    \
    "FROM (SELECT DISTINCT organization_id FROM config_revisions) o JOIN config_revisions c ON "   \
    "c.organization_id=o.organization_id AND c.kind=? "

/* --- Mails to administrators ----------------------------------------------------------------- */

static enum cs_rc alert_administrators(struct reader *r, const char *id, int64_t revision,
                                       struct cs_err *err)
{
    struct freeze_state s;
    CS_TRY(freeze_read(r, id, revision, &s, err));
    if (s.turned.f == NULL || s.turned.m->revision != (uint64_t)revision)
        return CS_OK; /* the revision is a duplicate or invalid */
    const struct admin_alert about = {.kind = s.frozen ? MAIL_FROZEN : MAIL_THAWED,
                                      .organization_id = s.turned.f->organization_id,
                                      .about = id,
                                      .what = cs_arena_printf(r->a, "%s %" PRId64, id, revision),
                                      .payload = s.turned.envelope};
    return about.what == NULL ? cs_err_set(err, CS_NOMEM, "no memory")
                              : admin_alerts_queue(r, &about, err);
}

static enum cs_rc mark_processed(struct reader *r, const char *event_id, int64_t at_ms,
                                 struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(event_id), CS_VI(at_ms), CS_VI(at_ms + LOOKED_MS)};
    return cs_db_exec(r->db,
                      "INSERT IGNORE INTO notices(notice_id, since_ms, seen_ms) VALUES(?,?,?)", v,
                      3, NULL, err);
}

static enum cs_rc poll_new_revisions(struct reader *r, int64_t begun_ms, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE), CS_VI(begun_ms),
                                 CS_VI(cs_now_ms() - NEWS_MS), CS_VI(NEWS)};
    CS_TRY(cs_db_query(r->db,
                       "SELECT c.entity_id, c.revision, c.event_id, c.created_at_ms " FREEZES
                       "LEFT JOIN notices n ON n.notice_id=c.event_id WHERE c.created_at_ms>=? AND "
                       "c.created_at_ms>=? AND n.notice_id IS NULL ORDER BY c.created_at_ms, "
                       "c.revision LIMIT ?",
                       v, 4, r->a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++) {
        CS_TRY(alert_administrators(r, cs_cell_text(&rows, i, 0), cs_cell_int(&rows, i, 1), err));
        CS_TRY(mark_processed(r, cs_cell_text(&rows, i, 2), cs_cell_int(&rows, i, 3), err));
    }
    return CS_OK;
}

/* --- Mails to the submitters of waiting requests --------------------------------------------- */

static enum cs_rc alert_requesters(struct reader *r, const struct freeze_state *s,
                                   struct cs_err *err)
{
    struct frozen_requests *all = NULL;
    size_t n = 0;
    const Cs__Config__Freeze *f = s->turned.f;
    const char *what = cs_arena_printf(r->a, "%s %" PRIu64, f->id, f->revision);
    if (what == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    CS_TRY(frozen_requests_read(r, f, 1, &all, &n, err));
    for (size_t i = 0; i < n; i++) {
        bool wanted = false;
        const struct admin_alert about = {.kind = MAIL_HELD,
                                          .organization_id = f->organization_id,
                                          .about = f->id,
                                          .what = what,
                                          .payload = s->turned.envelope};
        CS_TRY(frozen_requests_should_mail(r, &all[i], &wanted, err));
        if (wanted)
            CS_TRY(admin_alerts_queue_for(r, &about, all[i].requester, err));
    }
    return CS_OK;
}

/* Checks the cheap conditions first, because an organization can have thousands of freezes. */
static enum cs_rc check_freeze(struct reader *r, const char *id, struct cs_bytes body,
                               int64_t begun_ms, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    struct freeze_state s;
    struct frozen_requests *all = NULL;
    size_t n = 0;
    if (cs_message_unpack(&cs__config__freeze__descriptor, body, r->a, &m, NULL) != CS_OK ||
        ((const Cs__Config__Freeze *)m)->thawed)
        return CS_OK;
    CS_TRY(frozen_requests_read(r, (const Cs__Config__Freeze *)m, 1, &all, &n, err));
    if (n == 0)
        return CS_OK;
    CS_TRY(freeze_read(r, id, INT64_MAX, &s, err));
    if (s.frozen && s.turned.m->header->occurred_at_ms >= begun_ms)
        return alert_requesters(r, &s, err);
    return CS_OK;
}

/* Runs on every poll while a freeze lasts, because a file can arrive after its request was
 * accepted. Only organizations with requests that wait for approval (4) or are queued (5)
 * matter. */
static enum cs_rc poll_waiting_requests(struct reader *r, int64_t begun_ms, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE), CS_VI(begun_ms)};
    CS_TRY(cs_db_query(r->db,
                       "SELECT c.entity_id, c.body FROM (SELECT DISTINCT organization_id FROM "
                       "requests WHERE state IN (4, 5)) o JOIN config_revisions c ON "
                       "c.organization_id=o.organization_id AND c.kind=? AND c.is_head WHERE "
                       "c.created_at_ms>=?",
                       v, 2, r->a, &rows, err));
    CS_AUTO(cs_arena) scratch = cs_arena_new(FREEZE_ARENA);
    struct cs_arena *shared = r->a;
    enum cs_rc rc = scratch == NULL ? cs_err_set(err, CS_NOMEM, "no memory") : CS_OK;
    r->a = scratch; /* the memory that is needed does not grow with the number of freezes */
    for (size_t i = 0; rc == CS_OK && i < rows.rows; i++) {
        rc = check_freeze(r, cs_cell_text(&rows, i, 0), cs_cell(&rows, i, 1), begun_ms, err);
        cs_arena_reset(scratch);
    }
    r->a = shared;
    return rc;
}

enum cs_rc freeze_alerts_poll(struct reader *r, struct cs_err *err)
{
    int64_t begun_ms = 0;
    CS_TRY(admin_alerts_since(r, BEGUN, &begun_ms, err));
    CS_TRY(poll_new_revisions(r, begun_ms, err));
    return poll_waiting_requests(r, begun_ms, err);
}
