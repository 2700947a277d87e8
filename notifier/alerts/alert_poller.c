/* Runs the thread that polls for administrator alerts; see alert_poller.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "alert_poller.h"

#include "admin_alerts.h"
#include "alarms.h"
#include "base/clock.h"
#include "base/hex.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "change_alerts.h"
#include "codec/field.h"
#include "codec/message.h"
#include "config_lookup.h"
#include "core/alert_text.h"
#include "crypto/certificate.h"
#include "freeze_alerts.h"
#include "key_alerts.h"
#include "restore/applied_offsets.h"
#include "storage/request_rows.h"
#include "storage/revision_rows.h"

#include <inttypes.h>
#include <string.h>

#define ROLES "roles" /* row in 'notices'; older user changes are processed */

enum {
    ARENA = 64 << 20,
    POLL_MS = 20000,
    CERTIFICATES_MS = 3600000,
    LATE_MS = 60000, /* a revision can be committed this long after its timestamp */
    SIGNINS = 500,
    DAY_MS = 86400000,
    SIGNINS_MS = 7 * DAY_MS, /* longest time to keep a client address if the relay is down */
    OVER_MS = 300000         /* a condition not seen for this long has ended */
};

struct alert_poller {
    struct reader r;
    int64_t after_ms;          /* the option notices.after */
    int64_t certificates_ms;   /* last check, on the monotonic clock; 0 if none */
    int64_t expiry_checked_ms; /* last check for expiry, on the wall clock */
    struct alarms *alarms;
    bool started;
    bool off; /* the missing table has been logged */
};

/* --- Expiring certificates ------------------------------------------------------------------- */

static enum cs_rc check_certificate(struct alert_poller *w, const char *organization_id,
                                    struct cs_bytes body, struct cs_bytes envelope,
                                    struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    struct cs_certificate_facts f;
    char leaf[2 * sizeof(f.sha256) + 1];
    struct notice_names policies;
    CS_TRY(cs_message_unpack(&cs__config__certificate__descriptor, body, w->r.a, &m, err));
    const Cs__Config__Certificate *c = (const Cs__Config__Certificate *)m;
    if (c->n_chain == 0 || cs_certificate_describe(cs_field_bytes(&c->chain[0]), &f, NULL) != CS_OK)
        return CS_OK;
    const unsigned days = notice_expiry_days(f.not_after_ms, c->revoked_ms, cs_now_ms());
    if (days == 0)
        return CS_OK;
    CS_TRY(notice_policies(&w->r, organization_id, notice_uses_certificate, c->id, &policies, err));
    if (policies.n == 0)
        return CS_OK;
    cs_hex_encode(f.sha256, sizeof(f.sha256), leaf);
    const struct admin_alert s = {.kind = MAIL_EXPIRING,
                                  .organization_id = organization_id,
                                  .about = c->id,
                                  .what = cs_arena_printf(w->r.a, "%s %s %u", c->id, leaf, days),
                                  .payload = envelope};
    return s.what == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                          : admin_alerts_queue(&w->r, &s, err);
}

/* A new certificate or signing policy can make a warning due before the hourly check. */
static enum cs_rc has_signing_changes(struct alert_poller *w, bool *out, struct cs_err *err)
{
    struct revision_rows certificates;
    struct revision_rows policies;
    const int64_t since_ms = w->expiry_checked_ms - LATE_MS;
    CS_TRY(revisions_since(w->r.db, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, since_ms, w->r.a,
                           &certificates, err));
    CS_TRY(revisions_since(w->r.db, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, since_ms,
                           w->r.a, &policies, err));
    *out = certificates.n + policies.n > 0;
    return CS_OK;
}

static enum cs_rc check_certificates(struct alert_poller *w, struct cs_err *err)
{
    struct revision_rows all;
    const int64_t now = cs_now_ms();
    const bool hourly =
        w->certificates_ms == 0 || cs_monotonic_ms() - w->certificates_ms >= CERTIFICATES_MS;
    bool due = hourly;
    if (!due)
        CS_TRY(has_signing_changes(w, &due, err));
    if (!due)
        return CS_OK;
    CS_TRY(revisions_current_everywhere(w->r.db, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE,
                                        w->r.a, &all, err));
    for (size_t i = 0; i < all.n; i++)
        CS_TRY(check_certificate(w, all.at[i].organization_id, all.at[i].body, all.at[i].envelope,
                                 err));
    w->expiry_checked_ms = now;
    if (!hourly)
        return CS_OK;
    CS_TRY(key_alerts_queue(&w->r, &all, err));
    w->certificates_ms = cs_monotonic_ms();
    return CS_OK;
}

/* --- Changes of administrator roles ---------------------------------------------------------- */

static enum cs_rc check_user_revision(struct alert_poller *w, const struct revision_row *row,
                                      struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    const Cs__Config__User *before = NULL;
    const uint64_t revision = (uint64_t)row->revision;
    CS_TRY(cs_message_unpack(&cs__config__user__descriptor, row->body, w->r.a, &m, err));
    const Cs__Config__User *u = (const Cs__Config__User *)m;
    CS_TRY(notice_user_before(&w->r, u->id, revision, &before, err));
    const struct notice_roles changed = notice_roles_changed(before, row->deleted ? NULL : u);
    if (changed.n_given + changed.n_taken == 0)
        return CS_OK;
    const struct admin_alert s = {.kind = MAIL_ROLES,
                                  .organization_id = row->organization_id,
                                  .about = u->id,
                                  .what = cs_arena_printf(w->r.a, "%s %" PRIu64, u->id, revision),
                                  .payload = row->envelope};
    return s.what == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                          : admin_alerts_queue(&w->r, &s, err);
}

static enum cs_rc check_role_changes(struct alert_poller *w, struct cs_err *err)
{
    struct revision_rows changes;
    const int64_t now = cs_now_ms();
    int64_t from = 0;
    CS_TRY(admin_alerts_since(&w->r, ROLES, &from, err));
    CS_TRY(revisions_since(w->r.db, CS__CONFIG__ENTITY_KIND__ENTITY_USER, from, w->r.a, &changes,
                           err));
    for (size_t i = 0; i < changes.n; i++)
        CS_TRY(check_user_revision(w, &changes.at[i], err));
    const int64_t next = changes.n == REVISIONS_CHANGES
                             ? changes.at[changes.n - 1].created_at_ms + 1
                             : now - LATE_MS;
    const struct cs_value mark[] = {CS_VI(next), CS_VT(ROLES)};
    return cs_db_exec(w->r.db,
                      "UPDATE notices SET since_ms=GREATEST(since_ms, ?) WHERE notice_id=?", mark,
                      2, NULL, err);
}

/* --- Blocked requests ------------------------------------------------------------------------ */

/* Records that a condition still lasts, and sets *since_ms to when a notifier first saw it. */
static enum cs_rc record_condition(struct alert_poller *w, const char *id, int64_t *since_ms,
                                   struct cs_err *err)
{
    struct cs_rows rows;
    const int64_t now = cs_now_ms();
    const struct cs_value v[] = {CS_VT(id), CS_VI(now), CS_VI(now)};
    CS_TRY(cs_db_exec(w->r.db,
                      "INSERT INTO notices(notice_id, since_ms, seen_ms) VALUES(?,?,?) ON "
                      "DUPLICATE KEY UPDATE seen_ms=GREATEST(seen_ms, VALUES(seen_ms))",
                      v, 3, NULL, err));
    CS_TRY(cs_db_query(w->r.db, "SELECT since_ms FROM notices WHERE notice_id=?", v, 1, w->r.a,
                       &rows, err));
    if (rows.rows != 1)
        return cs_err_set(err, CS_RETRY,
                          "alert condition %s was deleted while it was being recorded", id);
    *since_ms = cs_cell_int(&rows, 0, 0);
    return CS_OK;
}

static enum cs_rc check_request(struct alert_poller *w, const char *organization_id,
                                struct cs_bytes record, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    int64_t since_ms = 0;
    CS_TRY(cs_message_unpack(&cs__store__request_record__descriptor, record, w->r.a, &m, err));
    const Cs__Store__RequestRecord *r = (const Cs__Store__RequestRecord *)m;
    const int64_t began_ms = r->queued_at_ms != 0 ? r->queued_at_ms : r->submitted_at_ms;
    if (r->waits_for[0] == '\0' || !notice_needs_intervention(r->waiting_code) ||
        began_ms > cs_now_ms() - w->after_ms)
        return CS_OK;
    CS_TRY(record_condition(w, r->waits_for, &since_ms, err));
    const struct admin_alert s = {
        .kind = MAIL_STUCK,
        .organization_id = organization_id,
        .about = r->request_id,
        .what = cs_arena_printf(w->r.a, "%s %" PRId64, r->waits_for, since_ms),
        .payload = cs_field_bytes(&r->request_envelope)};
    return s.what == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                          : admin_alerts_queue(&w->r, &s, err);
}

static enum cs_rc check_blocked_requests(struct alert_poller *w, struct cs_err *err)
{
    struct request_rows deferred;
    CS_TRY(requests_deferred(w->r.db, cs_now_ms() - w->after_ms, w->r.a, &deferred, err));
    for (size_t i = 0; i < deferred.n; i++)
        CS_TRY(check_request(w, deferred.at[i].organization_id, deferred.at[i].record, err));
    const struct cs_value over[] = {CS_VI(cs_now_ms() - OVER_MS)};
    return cs_db_exec(w->r.db, "DELETE FROM notices WHERE seen_ms<?", over, 1, NULL, err);
}

/* --- Failed sign-ins ------------------------------------------------------------------------- */

/* Deletes the row once its mails are sent, because it contains a client's address. */
static enum cs_rc report_signin(struct alert_poller *w, const struct cs_rows *rows, size_t i,
                                struct cs_err *err)
{
    const char *id = cs_cell_text(rows, i, 0);
    const char *organization_id = cs_cell_text(rows, i, 1);
    const struct admin_alert s = {.kind = MAIL_SIGNINS,
                                  .organization_id = organization_id,
                                  .about = id,
                                  .what = id,
                                  .payload = cs_bytes_str("")};
    CS_TRY(organization_id[0] == '\0' ? admin_alerts_queue_everywhere(&w->r, &s, err)
                                      : admin_alerts_queue(&w->r, &s, err));
    const struct cs_value v[] = {CS_VT(id), CS_VI(cs_now_ms() - SIGNINS_MS), CS_VT(id)};
    return cs_db_exec(w->r.db,
                      "DELETE FROM failed_signins WHERE failure_id=? AND (at_ms<? OR NOT EXISTS("
                      "SELECT 1 FROM deliveries WHERE state='due' AND request_id=?))",
                      v, 3, NULL, err);
}

static enum cs_rc check_signins(struct alert_poller *w, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(SIGNINS)};
    CS_TRY(cs_db_query(w->r.db,
                       "SELECT failure_id, organization_id FROM failed_signins ORDER BY failure_id "
                       "LIMIT ?",
                       v, 1, w->r.a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++)
        CS_TRY(report_signin(w, &rows, i, err));
    return CS_OK;
}

/* --- The thread ------------------------------------------------------------------------------ */

static enum cs_rc poll_once(struct alert_poller *w, struct cs_err *err)
{
    cs_arena_reset(w->r.a);
    if (w->r.db == NULL)
        CS_TRY(notifier_open_db(w->r.n, &w->r.db, err));
    enum cs_rc rc = freeze_alerts_poll(&w->r, err); /* freezes are the most urgent */
    if (rc == CS_OK)
        rc = check_certificates(w, err);
    if (rc == CS_OK)
        rc = check_role_changes(w, err);
    if (rc == CS_OK)
        rc = change_alerts_poll(&w->r, err);
    if (rc == CS_OK)
        rc = check_blocked_requests(w, err);
    if (rc == CS_OK)
        rc = check_signins(w, err);
    if (rc == CS_OK)
        rc = alarms_poll(w->alarms, w->r.db, err);
    if (rc != CS_INVALID && rc != CS_DENIED)
        return rc;
    if (!w->off)
        cs_log_warn("notices.off", CS_KERR(err),
                    CS_KS("note", "the database schema or grants are outdated; run "
                                  "'countersign-migrate up' and 'countersign-migrate grants'"));
    w->off = true;
    return CS_OK;
}

int64_t alert_poller_tick(void *ctx)
{
    struct alert_poller *w = ctx;
    struct cs_err err = {0};
    if (!progress_may_work(w->r.n, &w->started))
        return POLL_MS;
    const enum cs_rc rc = poll_once(w, &err);
    cs_app_check(w->r.n->app, "notices", rc == CS_OK, rc == CS_OK ? "" : err.msg);
    if (rc != CS_OK) {
        cs_log_warn("notices.later", CS_KERR(&err));
        cs_ignore(w->r.db == NULL ? CS_OK : cs_db_ping(w->r.db, NULL), "the next poll reports it");
    }
    return POLL_MS;
}

struct alert_poller *alert_poller_new(struct notifier *n)
{
    struct alert_poller *w = cs_calloc(1, sizeof(*w));
    if (w == NULL)
        return NULL;
    w->r = (struct reader){.n = n, .opener = cs_opener_follow(n->live), .a = cs_arena_new(ARENA)};
    w->after_ms = cs_option_number(n->options, "notices.after");
    w->alarms = alarms_new(n);
    if (w->r.opener != NULL && w->r.a != NULL && w->alarms != NULL)
        return w;
    alert_poller_free(w);
    return NULL;
}

void alert_poller_free(struct alert_poller *poller)
{
    if (poller == NULL)
        return;
    cs_db_close(poller->r.db);
    alarms_free(poller->alarms);
    cs_opener_free(poller->r.opener);
    cs_arena_free(poller->r.a);
    cs_free(poller);
}
