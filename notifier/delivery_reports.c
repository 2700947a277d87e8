/* Runs the thread that publishes the result of each mail and webhook on cs.notices. A result
 * stays marked as unreported in its table until Kafka acknowledges it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "delivery_reports.h"

#include "base/failpoint.h"
#include "base/log.h"
#include "codec/field.h"
#include "codec/message.h"
#include "mail/deliveries.h"
#include "metrics.h"
#include "restore/applied_offsets.h"
#include "webhook/queue.h"

#include "proto/notices.pb-c.h"

enum {
    ARENA = 1 << 20,
    LOOK_MS = 5000,
    AGAIN_MS = 1000,
    ACK_MS = 10000,
    REPORTS = OUTCOMES + HOOK_REPORTS
};

/* The result of a mail or webhook, with the row to update once Kafka has acknowledged it. */
struct report {
    const char *id;
    const char *request_id;
    const char *organization_id;
    const char *recipient_id;
    const char *kind;
    bool sent;
    const char *detail;
    const struct outcome *mail; /* exactly one of 'mail' and 'hook' is set */
    const struct hook_report *hook;
};

/* Derives the event id from the delivery id, so that readers recognize a repeated report. */
static enum cs_rc begin_publish(struct notifier *n, const struct report *r,
                                struct cs_publishing **out, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Notices__DeliveryReported m = CS__NOTICES__DELIVERY_REPORTED__INIT;
    char event_id[CS_UUID_TEXT];
    cs_event_id_derive(r->id, "cs.notices.DeliveryReported", 0, event_id);
    h.event_id = event_id;
    h.aggregate_id = cs_field_text(r->request_id);
    m.header = &h;
    m.organization_id = cs_field_text(r->organization_id);
    m.request_id = cs_field_text(r->request_id);
    m.delivery_id = cs_field_text(r->id);
    m.kind = cs_field_text(r->kind);
    m.recipient_id = cs_field_text(r->recipient_id);
    m.delivered = r->sent;
    m.detail = cs_field_text(r->sent ? "" : r->detail);
    const struct cs_publication e = {
        .topic = "cs.notices", .key = r->request_id, .message = &m.base};
    return cs_publish_begin(n->publisher, &e, out, err);
}

static enum cs_rc mark_reported(struct cs_db *db, const struct report *r, struct cs_err *err)
{
    return r->mail != NULL ? delivery_told(db, r->mail, err) : hook_mark_reported(db, r->hook, err);
}

/* Publishes all reports before waiting for the first acknowledgement. Marks each acknowledged
 * report in its table, and returns the first error. */
static enum cs_rc publish_reports(struct notifier *n, struct cs_db *db, const struct report *o,
                                  size_t count, struct cs_err *err)
{
    struct cs_publishing *pending[REPORTS];
    size_t begun = 0;
    enum cs_rc first = CS_OK;
    while (first == CS_OK && begun < count) {
        first = begin_publish(n, &o[begun], &pending[begun], err);
        begun += first == CS_OK;
    }
    for (size_t i = 0; i < begun; i++) {
        struct cs_err why = {0};
        enum cs_rc rc = cs_publish_end(pending[i], ACK_MS, &why);
        if (rc == CS_OK) {
            CS_FAILPOINT("notifier.mail.reported");
            rc = mark_reported(db, &o[i], &why);
        }
        if (rc != CS_OK && first == CS_OK) {
            first = rc;
            *err = why;
        }
    }
    return first;
}

static enum cs_rc read_mails(struct cs_db *db, struct cs_arena *a, struct report *out, size_t *n,
                             struct cs_err *err)
{
    struct outcome *o = cs_arena_alloc(a, OUTCOMES * sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    CS_TRY(deliveries_untold(db, a, o, n, err));
    for (size_t i = 0; i < *n; i++)
        out[i] = (struct report){.id = o[i].d.id,
                                 .request_id = o[i].d.request_id,
                                 .organization_id = o[i].d.organization_id,
                                 .recipient_id = o[i].d.recipient_id,
                                 .kind = mail_kind_name(o[i].d.kind),
                                 .sent = o[i].sent,
                                 .detail = o[i].detail,
                                 .mail = &o[i]};
    return CS_OK;
}

/* Reports only the receiver's HTTP status. Its response body stays in the table, because the
 * topic is kept forever. */
static enum cs_rc read_hooks(struct cs_db *db, struct cs_arena *a, struct report *out, size_t *n,
                             struct cs_err *err)
{
    struct hook_report *h = cs_arena_alloc(a, HOOK_REPORTS * sizeof(*h));
    *n = 0;
    if (h == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    const enum cs_rc rc = hooks_unreported(db, a, h, n, err);
    if (rc == CS_INVALID || rc == CS_DENIED) { /* 011_webhooks.sql or its grants are missing */
        *n = 0;
        return CS_OK;
    }
    CS_TRY(rc);
    for (size_t i = 0; i < *n; i++) {
        const char *answer =
            h[i].answer == 0 ? h[i].detail : cs_arena_printf(a, "it answered %u", h[i].answer);
        out[i] = (struct report){.id = h[i].d.id,
                                 .request_id = h[i].d.request_id,
                                 .organization_id = h[i].d.organization_id,
                                 .recipient_id = h[i].d.webhook_id,
                                 .kind = HOOK_KIND,
                                 .sent = h[i].sent,
                                 .detail = answer == NULL ? "" : answer,
                                 .hook = &h[i]};
    }
    return CS_OK;
}

/* Publishes one batch of reports. Sets *more if another batch may be ready. */
static enum cs_rc report_batch(struct notifier *n, struct cs_db **db, struct cs_arena *a,
                               bool *more, struct cs_err *err)
{
    struct report reports[REPORTS];
    size_t mails = 0;
    size_t hooks = 0;
    cs_arena_reset(a);
    if (*db == NULL)
        CS_TRY(notifier_open_db(n, db, err));
    CS_TRY(read_mails(*db, a, reports, &mails, err));
    CS_TRY(read_hooks(*db, a, reports + mails, &hooks, err));
    cs_metric_set(&notifier_metrics[NOTIFIER_UNTOLD], CS_NO_LABEL, (int64_t)(mails + hooks));
    CS_TRY(publish_reports(n, *db, reports, mails + hooks, err));
    cs_metric_set(&notifier_metrics[NOTIFIER_UNTOLD], CS_NO_LABEL, 0);
    *more = mails == OUTCOMES || hooks == HOOK_REPORTS;
    return progress_reported(n, *db, err);
}

void *reports_run(void *arg)
{
    struct notifier *n = arg;
    CS_AUTO(cs_db) db = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_err err = {0};
    if (a == NULL) {
        cs_err_set(&err, CS_NOMEM, "no memory");
        cs_app_fail(n->app, &err);
        return NULL;
    }
    if (!notifier_registry(n) || !progress_await_catchup(n))
        return NULL;
    while (!atomic_load(&n->stop)) {
        bool more = false;
        const enum cs_rc rc = report_batch(n, &db, a, &more, &err);
        cs_app_check(n->app, "reports", rc == CS_OK, rc == CS_OK ? "" : err.msg);
        if (rc != CS_OK) {
            cs_log_warn("report.again", CS_KERR(&err));
            cs_ignore(db == NULL ? CS_OK : cs_db_ping(db, NULL), "the next attempt reports it");
            notifier_pause(AGAIN_MS);
        } else if (!more) {
            cs_wakeup_wait(&n->reports, LOOK_MS);
        }
    }
    return NULL;
}
