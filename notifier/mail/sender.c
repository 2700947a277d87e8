/* Sends what is due: checks whose address it is, composes, hands to the relay, says what came of
 * it. SPDX-License-Identifier: Apache-2.0 */
#include "sender.h"

#include "alerts/admin_alerts.h"
#include "alerts/freeze_alerts.h"
#include "base/clock.h"
#include "base/failpoint.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/trace.h"
#include "codec/field.h"
#include "codec/message.h"
#include "connections/connections.h"
#include "core/freeze_text.h"
#include "core/recipient.h"
#include "core/retry.h"
#include "evidence/evidence.h"
#include "metrics.h"
#include "password_link.h"
#include "preferences.h"
#include "restore/applied_offsets.h"
#include "storage/revision_rows.h"
#include "story.h"

#include "proto/config.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/notices.pb-c.h"

#include <string.h>

enum {
    ARENA = 256 << 20, /* the largest manifest, and what is told of it */
    IDLE_MS = 2000,
    LOOK_MS = 5000,
    LINK_ROOM = 512,
    ID_ROOM = 400
};

enum {
    TROUBLE = 3,       /* mails in a row that the relay did not take: not ready */
    STEADY_MS = 10000, /* of a database that answers: see take */
    MARK_MS = 200
};

struct sender {
    unsigned refused;  /* mails in a row that the relay did not take */
    int64_t steady_ms; /* since when the database answers; monotonic */
    struct reader r;
    struct cs_smtp *smtp;
    struct cs_mailbox from;
    struct cs_arena *lasting; /* holds 'from' */
    bool started;
    int64_t looked_ms; /* at what waits; monotonic */
};

/* One mail in the making. */
struct letter {
    struct story story;
    struct mail_order order;
    struct cs_mailbox to;
    struct secrets secrets;
    char link[LINK_ROOM];
};

/* --- whose address is it? -----------------------------------------------------------------------
 */

/* What the key's floor asks of the revision that names the approvers: or whoever can write
 * configuration could send himself the codes. */
static enum cs_rc read_floor(const struct sender *s, const struct story *story,
                             struct recipient_evidence *e, struct cs_err *err)
{
    struct cs_floor floor;
    cs_reloader_poll_now(s->r.n->live);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(s->r.n->live);
    const Cs__Config__SigningPolicy *p = story->policy;
    CS_TRY(cs_trust_floor(trust, p->organization_id, p->pool,
                          cs_bytes(p->key_spki_sha256.data, p->key_spki_sha256.len), &floor, err));
    e->floor_signatures = cs_evidence_wanted(&floor);
    e->signatures =
        cs_evidence_administrators(trust, "SigningPolicy", story->policy_revision, 0, NULL);
    return e->signatures >= e->floor_signatures
               ? CS_OK
               : cs_reloader_retry_if_newer(s->r.n->live, trust, err);
}

/* The invitation as this service signed it; the database only keeps it. */
static enum cs_rc open_invitation(struct sender *s, const Cs__Store__Invitation *inv,
                                  const Cs__Notices__InvitationCreated **out, struct cs_err *err)
{
    struct cs_event e;
    CS_TRY(cs_open(s->r.opener, cs_bytes(inv->envelope.data, inv->envelope.len), NULL, -1, s->r.a,
                   &e, err));
    if (strcmp(e.type->name, "cs.notices.InvitationCreated") != 0)
        return cs_err_code(err, CS_DENIED, "envelope.other_type", "unexpected event type %s",
                           e.type->name);
    *out = (const Cs__Notices__InvitationCreated *)e.message;
    return CS_OK;
}

static enum cs_rc check_approver(struct sender *s, const struct letter *l, const char *user_id,
                                 const Cs__Notices__InvitationCreated *invitation,
                                 struct cs_err *err)
{
    const struct story *story = &l->story;
    const Cs__Store__RequestRecord *r = story->r;
    struct recipient_evidence e = {
        .invitation = invitation,
        .authorization_body = cs_bytes(r->authorization_body.data, r->authorization_body.len),
        .request = story->submitted,
        .manifest_sha256 = cs_bytes(r->manifest_sha256.data, r->manifest_sha256.len),
        .revision = story->policy_revision,
        .policy = story->policy};
    if (e.policy == NULL)
        return cs_err_code(err, CS_DENIED, "notifier.policy",
                           "the request has no signing policy revision");
    if (story->mail.file == NULL)
        return cs_err_code(err, CS_RETRY, "notifier.blobs",
                           "cannot read the manifest of request %s: %s", r->request_id,
                           story->unread.msg);
    CS_TRY(read_floor(s, story, &e, err));
    return recipient_check(&e, user_id, l->to.address, err);
}

static enum cs_rc check_user(struct sender *s, const struct letter *l, const char *user_id,
                             struct cs_err *err)
{
    const struct revision_row *user = NULL;
    struct cs_event e;
    ProtobufCMessage *m = NULL;
    CS_TRY(revisions_head(s->r.db, user_id, s->r.a, &user, err));
    if (user == NULL)
        return cs_err_set(err, CS_NOT_FOUND, "user %s does not exist", user_id);
    CS_TRY(cs_open(s->r.opener, user->envelope, NULL, -1, s->r.a, &e, err));
    if (strcmp(e.type->name, "cs.config.ConfigChanged") != 0)
        return cs_err_code(err, CS_DENIED, "envelope.other_type", "unexpected event type %s",
                           e.type->name);
    const Cs__Config__ConfigChanged *cc = (const Cs__Config__ConfigChanged *)e.message;
    CS_TRY(cs_message_unpack(&cs__config__user__descriptor, cs_bytes(cc->body.data, cc->body.len),
                             s->r.a, &m, err));
    const Cs__Config__User *u = (const Cs__Config__User *)m;
    if (recipient_same_address(l->to.address, &u->address_salt, &u->address_hash))
        return CS_OK;
    return cs_err_code(
        err, CS_DENIED, "notifier.other_address",
        "the user's e-mail address in the database does not match the signed configuration");
}

/* --- the letter ---------------------------------------------------------------------------------
 */

/* The invitation that this mail carries, if it was issued and is still open. */
static const Cs__Store__Invitation *invitation_of(const struct letter *l, const struct delivery *d,
                                                  const char *id)
{
    for (size_t i = 0; i < l->story.r->n_invitations; i++) {
        const Cs__Store__Invitation *inv = l->story.r->invitations[i];
        if (inv->open && strcmp(inv->approver_id, d->recipient_id) == 0 &&
            (id == NULL || strcmp(inv->invitation_id, id) == 0))
            return inv;
    }
    return NULL;
}

/* Whether a page of the application would let them in. */
static enum cs_rc can_sign_in(struct sender *s, const char *user_id, bool *out, struct cs_err *err)
{
    struct cs_rows rows = {.rows = 0};
    const struct cs_value v[] = {CS_VT(user_id)};
    const enum cs_rc rc = cs_db_query(s->r.db, "SELECT user_id FROM accounts WHERE user_id=?", v, 1,
                                      s->r.a, &rows, err);
    *out = rc == CS_OK && rows.rows > 0;
    return rc == CS_INVALID || rc == CS_DENIED ? CS_OK : rc; /* without the table, or its grant */
}

static enum cs_rc put_url(struct sender *s, struct letter *l, const char *page, struct cs_err *err)
{
    const char *url = s->r.n->public_url;
    size_t n = strlen(url);
    while (n > 0 && url[n - 1] == '/')
        n--;
    l->order.link = l->link;
    return cs_strf(l->link, sizeof(l->link), err, "%.*s%s", (int)n, url, page);
}

/* A page for those who can sign in. */
static enum cs_rc put_page(struct sender *s, struct letter *l, const struct delivery *d,
                           const char *page, struct cs_err *err)
{
    bool known = false;
    if (page == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(can_sign_in(s, d->recipient_id, &known, err));
    return known ? put_url(s, l, page, err) : CS_OK;
}

static const char *request_page(struct sender *s, const struct delivery *d, const char *request_id,
                                const char *view_token)
{
    return cs_arena_printf(s->r.a, "/Web/%s/SigningRequests/%s%s%s", d->organization_id, request_id,
                           view_token == NULL ? "" : "#", view_token == NULL ? "" : view_token);
}

/* The page of the request, for those who can sign in; everybody else decides without. */
static enum cs_rc put_link(struct sender *s, struct letter *l, const struct delivery *d,
                           const char *view_token, struct cs_err *err)
{
    CS_TRY(put_page(s, l, d, request_page(s, d, d->request_id, view_token), err));
    if (l->order.link != NULL || view_token == NULL)
        return CS_OK;
    const char *page = cs_arena_printf(s->r.a, "/decide#%s", view_token);
    return page == NULL ? cs_err_set(err, CS_NOMEM, "out of memory") : put_url(s, l, page, err);
}

/* Somebody who is away trusts this approver to look at it. */
static enum cs_rc put_absent(struct sender *s, struct letter *l, const struct delivery *d,
                             struct cs_err *err)
{
    const char *absent = NULL;
    const struct approver_lookup c = {
        .db = s->r.db, .a = s->r.a, .r = l->story.r, .approver_id = d->recipient_id};
    CS_TRY(preferences_absent_approver(&c, &absent, &l->order.away_until_ms, err));
    if (absent != NULL)
        l->order.stands_in_for = story_user(&s->r, absent);
    return CS_OK;
}

static enum cs_rc put_secrets(struct sender *s, struct letter *l, const struct delivery *d,
                              const char *invitation_id, struct cs_err *err)
{
    const Cs__Store__Invitation *inv = invitation_of(l, d, invitation_id);
    const Cs__Notices__InvitationCreated *created = NULL;
    if (inv == NULL)
        return cs_err_code(err, CS_CONFLICT, "notifier.closed", "the invitation is already closed");
    CS_TRY(open_invitation(s, inv, &created, err));
    CS_TRY(check_approver(s, l, d->recipient_id, created, err));
    CS_TRY(secrets_derive(s->r.n->secret, created->invitation_id, &l->secrets, err));
    CS_TRY(put_link(s, l, d, l->secrets.view_token, err));
    CS_TRY(put_absent(s, l, d, err));
    CS_TRY(freeze_data_for_approver(&s->r, &l->story, err));
    l->order.approve = l->secrets.approve;
    l->order.deny = l->secrets.deny;
    l->order.again = l->order.again || inv->generation > 1;
    return CS_OK;
}

static enum cs_rc put_news_link(struct sender *s, struct letter *l, const struct delivery *d,
                                struct cs_err *err)
{
    CS_TRY(check_user(s, l, d->recipient_id, err));
    if (d->kind == MAIL_DECIDED ||
        d->kind == MAIL_EXPIRED) /* what they say to do may have to wait */
        CS_TRY(freeze_data_for_approver(&s->r, &l->story, err));
    return put_link(s, l, d, NULL, err);
}

/* The event that asked for it: opened again, because the database is not believed. */
static enum cs_rc open_event(struct sender *s, const struct delivery *d, struct cs_event *e,
                             struct cs_err *err)
{
    return cs_open(s->r.opener, d->payload, NULL, -1, s->r.a, e, err);
}

/* Deleted, or forgotten for good. */
static enum cs_rc is_gone(struct sender *s, const char *user_id, bool *out, struct cs_err *err)
{
    const struct revision_row *user = NULL;
    ProtobufCMessage *m = NULL;
    CS_TRY(revisions_head(s->r.db, user_id, s->r.a, &user, err));
    *out = user == NULL || user->deleted;
    if (*out)
        return CS_OK;
    CS_TRY(cs_message_unpack(&cs__config__user__descriptor, user->body, s->r.a, &m, err));
    *out = ((const Cs__Config__User *)m)->forgotten;
    return CS_OK;
}

/* Who is there and has no row was added after the backup that the database is from: then the mail
 * waits for his address. */
static enum cs_rc find_recipient(struct sender *s, const struct delivery *d, struct letter *l,
                                 struct cs_err *err)
{
    bool gone = false;
    const enum cs_rc rc = story_person(&s->r, d->recipient_id, &l->to.name, &l->to.address, err);
    if (rc != CS_NOT_FOUND)
        return rc;
    CS_TRY(is_gone(s, d->recipient_id, &gone, err));
    return gone ? cs_err_set(err, CS_NOT_FOUND, "user %s does not exist", d->recipient_id)
                : cs_err_code(err, CS_RETRY, "notifier.person",
                              "the database has no e-mail address for user %s; run 'countersign "
                              "config apply' with the current configuration file to restore it",
                              d->recipient_id);
}

static enum cs_rc address_letter(struct sender *s, const struct delivery *d, struct letter *l,
                                 struct cs_err *err)
{
    CS_TRY(find_recipient(s, d, l, err));
    if (l->to.address[0] == '\0')
        return cs_err_code(err, CS_CONFLICT, "notifier.no_address",
                           "the user has no e-mail address");
    l->order.kind = d->kind;
    l->order.recipient = l->to.name;
    return CS_OK;
}

/* A link to choose a password: only this service's key opens it, and only a gateway may send one.
 */
static enum cs_rc write_invitation(struct sender *s, const struct delivery *d,
                                   const struct cs_event *asked, struct letter *l,
                                   struct cs_err *err)
{
    const Cs__Events__AccountLinkToMail *m = (const Cs__Events__AccountLinkToMail *)asked->message;
    struct password_link link;
    CS_TRY(password_link_open(&s->r, m, d->recipient_id, &link, err));
    if (link.registration) {
        l->to.name = "";
        l->order.recipient = "";
        l->order.kind = d->kind;
        CS_TRY(password_link_registrant(&s->r, d->recipient_id, &l->to.address, err));
    } else {
        CS_TRY(address_letter(s, d, l, err));
        CS_TRY(check_user(s, l, d->recipient_id, err));
    }
    CS_TRY(cs_strf(l->link, sizeof(l->link), err, "%s", link.url));
    l->order.link = l->link;
    l->story.mail =
        (struct mail_story){.expires_at_ms = link.expires_at_ms,
                            .actor = link.by,
                            .registration = link.registration,
                            .organization = story_entity_name(
                                &s->r, d->organization_id, &cs__config__organization__descriptor)};
    return CS_OK;
}

static enum cs_rc write_notice(struct sender *s, const struct delivery *d,
                               const struct cs_event *asked, struct letter *l, struct cs_err *err)
{
    CS_TRY(notice_read(&s->r, d, asked, &l->story, err));
    CS_TRY(address_letter(s, d, l, err));
    CS_TRY(check_user(s, l, d->recipient_id, err));
    if (l->story.mail.stop != NULL)
        return put_page(s, l, d, freeze_page_path(s->r.a, l->story.mail.stop->command), err);
    if (l->story.mail.notice->page != NULL)
        return put_page(s, l, d, l->story.mail.notice->page, err);
    return d->kind == MAIL_STUCK ? put_link(s, l, d, NULL, err) : CS_OK;
}

/* Files that a freeze holds: the page of the only one, or the list. */
static enum cs_rc write_held(struct sender *s, const struct delivery *d,
                             const struct cs_event *asked, struct letter *l, struct cs_err *err)
{
    CS_TRY(freeze_data_for_submitter(&s->r, d, asked, &l->story.mail, err));
    CS_TRY(address_letter(s, d, l, err));
    CS_TRY(check_user(s, l, d->recipient_id, err));
    const struct mail_stop *stop = l->story.mail.stop;
    return put_page(
        s, l, d,
        stop->waiting > 1 ? "/requests" : request_page(s, d, stop->files[0].request_id, NULL), err);
}

static enum cs_rc write_letter(struct sender *s, const struct delivery *d, struct letter *l,
                               struct cs_err *err)
{
    struct cs_event e;
    const char *invitation_id = NULL;
    if (d->kind >= MAIL_QUARANTINED) /* no event asks for it */
        return write_notice(s, d, NULL, l, err);
    CS_TRY(open_event(s, d, &e, err));
    if (strcmp(e.type->name, "cs.events.AccountLinkToMail") == 0)
        return write_invitation(s, d, &e, l, err);
    if (d->kind == MAIL_HELD)
        return write_held(s, d, &e, l, err);
    if (d->kind >= MAIL_EXPIRING)
        return write_notice(s, d, &e, l, err);
    CS_TRY(story_read(&s->r, d->request_id, &l->story, err));
    CS_TRY(address_letter(s, d, l, err));
    if (strcmp(e.type->name, "cs.events.InvitationIssued") == 0) {
        const Cs__Events__InvitationIssued *m = (const Cs__Events__InvitationIssued *)e.message;
        invitation_id = m->invitation_id;
        l->order.again = m->resend != 0;
    }
    if (d->kind != MAIL_APPROVAL && d->kind != MAIL_REMINDER)
        return put_news_link(s, l, d, err);
    return put_secrets(s, l, d, invitation_id, err);
}

static enum cs_rc post(struct sender *s, const struct delivery *d, const struct letter *l,
                       struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    struct mail_content content = {0};
    char message_id[ID_ROOM];
    char thread_id[ID_ROOM];
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_strf(message_id, sizeof(message_id), err, "%s@%s", d->id, s->r.n->ids));
    CS_TRY(cs_strf(thread_id, sizeof(thread_id), err, "%s@%s", d->request_id, s->r.n->ids));
    enum cs_rc rc = mail_compose(&l->order, &l->story.mail, a, &content, err);
    if (rc == CS_OK) {
        const struct cs_mail mail = {.from = s->from,
                                     .to = l->to,
                                     .subject = content.subject,
                                     .message_id = message_id,
                                     .thread_id = thread_id,
                                     .delivery_id = d->id,
                                     .date_ms = cs_now_ms(),
                                     .text = cs_buf_view(&content.text),
                                     .html = cs_buf_view(&content.html)};
        const struct cs_mail_port *port = cs_smtp_port(s->smtp);
        rc = port->send(port->self, &mail, err);
    }
    mail_content_done(&content);
    return rc;
}

/* --- what came of it ----------------------------------------------------------------------------
 */

/* The database did not do what was asked of it. */
static void trouble(struct sender *s, enum cs_rc rc, const struct cs_err *why)
{
    s->steady_ms = cs_monotonic_ms();
    notifier_judge(s->r.n, rc, why);
}

static bool passes(enum cs_rc rc)
{
    return rc == CS_RETRY || rc == CS_NOMEM;
}

/* A login or a certificate: another mail would fare no better. */
static bool needs_operator(enum cs_rc rc, const struct cs_err *why)
{
    return rc == CS_DENIED &&
           (strcmp(why->code, "mail.login") == 0 || strcmp(why->code, "tls.refused") == 0);
}

/* Before anything else happens, or it would leave again: until the database has it. Whoever waits
 * here sends nothing meanwhile, and a drain that takes too long ends the process. */
static void mark_over(struct sender *s, const struct delivery *d, bool sent, const char *detail)
{
    for (int wait_ms = MARK_MS;; wait_ms = wait_ms < 2000 ? 2 * wait_ms : 2000) {
        struct cs_err err = {0};
        const struct queue_result result = {.detail = detail};
        const enum cs_rc rc = queue_finish(s->r.db, delivery_claim_of(d), sent, &result, &err);
        if (rc == CS_OK)
            return;
        cs_log_warn("mail.unmarked", CS_KS("delivery", d->id), CS_KERR(&err));
        trouble(s, rc, &err);
        notifier_pause(wait_ms);
        cs_ignore(cs_db_ping(s->r.db, NULL), "the next attempt reports it");
    }
}

/* Shows the relay's reply in the request's status until the mail is delivered. The report has a
 * delivery ID of its own, because after a database restore a reported delivery is not sent again.
 */
static void report_rejection(const struct sender *s, const struct delivery *d,
                             const struct cs_err *why)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Notices__DeliveryReported m = CS__NOTICES__DELIVERY_REPORTED__INIT;
    char id[CS_UUID_TEXT];
    char detail[QUEUE_DETAIL];
    cs_event_id_derive(d->id, "cs.notices.DeliveryReported", (uint64_t)d->attempts + 1, id);
    cs_ignore(cs_strf(detail, sizeof(detail), NULL, "%.*s (the notifier keeps retrying)",
                      (int)cs_utf8_fit(why->msg, strlen(why->msg), QUEUE_DETAIL - 40), why->msg),
              "the message is cut to size");
    h.event_id = id;
    h.aggregate_id = cs_field_text(d->request_id);
    m.header = &h;
    m.organization_id = cs_field_text(d->organization_id);
    m.request_id = cs_field_text(d->request_id);
    m.delivery_id = id;
    m.kind = cs_field_text(mail_kind_name(d->kind));
    m.recipient_id = cs_field_text(d->recipient_id);
    m.detail = detail;
    const struct cs_publication report = {
        .topic = "cs.notices", .key = d->request_id, .message = &m.base};
    cs_ignore(cs_publish(s->r.n->publisher, &report, NULL, NULL, NULL),
              "a later attempt reports it again");
}

static enum cs_rc settle(struct sender *s, const struct delivery *d, enum cs_rc rc,
                         const struct cs_err *why, struct cs_err *err)
{
    const bool login = needs_operator(rc, why);
    if ((passes(rc) || login) && retry_mail_again(d->kind, why->code, d->attempts)) {
        if (retry_mail_reported(d->kind, why->code, d->attempts))
            report_rejection(s, d, why);
        cs_metric_add(&notifier_metrics[NOTIFIER_AGAIN],
                      CS_LABEL(why->code[0] != '\0' ? why->code : cs_rc_name(rc)), 1);
        cs_log_warn("mail.again", CS_KS("delivery", d->id), CS_KS("request", d->request_id),
                    CS_KI("attempts", d->attempts), CS_KERR(why));
        const struct queue_result result = {.detail = why->msg};
        return queue_retry(s->r.db, delivery_claim_of(d), cs_now_ms() + retry_delay_ms(d->attempts),
                           &result, err);
    }
    const bool sent = rc == CS_OK;
    mark_over(s, d, sent, why->msg);
    CS_FAILPOINT("notifier.mail.marked");
    cs_log_info(sent ? "mail.sent" : "mail.not_sent", CS_KS("delivery", d->id),
                CS_KS("request", d->request_id), CS_KS("kind", mail_kind_name(d->kind)),
                CS_KS("code", why->code), CS_KS("detail", why->msg));
    cs_metric_add(&notifier_metrics[NOTIFIER_MAILS], CS_LABEL(sent ? "sent" : "not_sent"), 1);
    cs_periodic_wake(s->r.n->reports);
    return CS_OK;
}

/* Readiness says why mails wait: at once without a valid login, else after some mails in a row. */
static void judge_relay(struct sender *s, enum cs_rc rc, const struct cs_err *why)
{
    const bool login = needs_operator(rc, why);
    s->refused = passes(rc) || login ? s->refused + 1 : 0;
    cs_app_check(s->r.n->app, "smtp", !login && s->refused < TROUBLE, why->msg);
}

/* A claim may have lapsed because its notifier, which lives and has sent the mail, cannot say so:
 * once the database is back it gets some seconds to do that. */
static enum cs_rc take(struct sender *s, struct delivery *d, struct cs_err *err)
{
    const bool steady = cs_monotonic_ms() - s->steady_ms > STEADY_MS;
    return delivery_claim(s->r.db, steady, s->r.a, d, err);
}

static enum cs_rc one(struct sender *s, struct cs_err *err)
{
    struct delivery d;
    struct letter l = {.link = ""};
    struct cs_err why = {0};
    CS_TRY(take(s, &d, err));
    enum cs_rc rc = write_letter(s, &d, &l, &why);
    cs_app_check(s->r.n->app, "blobs", strcmp(why.code, "notifier.blobs") != 0, why.msg);
    if (rc == CS_OK) {
        const enum cs_rc held = delivery_hold(s->r.db, &d, err); /* nothing leaves unmarked */
        if (held != CS_OK) {
            secrets_wipe(&l.secrets);
            return held == CS_CONFLICT ? CS_OK : held;
        }
        const int64_t began = cs_monotonic_us();
        struct cs_span span = cs_span_begin(
            CS_SPAN_CONSUMER, "mail",
            l.story.submitted == NULL ? NULL : l.story.submitted->header->traceparent);
        cs_ignore(cs_strf(span.about, sizeof(span.about), NULL, "%s", d.request_id), "it fits");
        CS_FAILPOINT("notifier.mail.before_sent");
        cs_metric_set(&notifier_metrics[NOTIFIER_IN_FLIGHT], CS_NO_LABEL, 1);
        rc = post(s, &d, &l, &why);
        cs_metric_set(&notifier_metrics[NOTIFIER_IN_FLIGHT], CS_NO_LABEL, 0);
        cs_span_end(&span, rc == CS_OK ? NULL : why.code);
        cs_metric_since(&notifier_metrics[NOTIFIER_MAIL_SECONDS], CS_NO_LABEL, began);
        CS_FAILPOINT("notifier.mail.sent");
        judge_relay(s, rc, &why);
    }
    secrets_wipe(&l.secrets);
    return settle(s, &d, rc, &why, err);
}

/* --- the thread ---------------------------------------------------------------------------------
 */

/* "Countersign <countersign@example.com>" */
static void read_from(struct sender *s, struct cs_arena *a)
{
    const char *text = cs_option_text(s->r.n->options, "smtp.from");
    const char *open = strchr(text, '<');
    const char *close = open == NULL ? NULL : strchr(open, '>');
    if (close == NULL) {
        s->from = (struct cs_mailbox){.name = "", .address = text};
        return;
    }
    size_t n = (size_t)(open - text);
    while (n > 0 && text[n - 1] == ' ')
        n--;
    s->from.name = cs_arena_strndup(a, text, n);
    s->from.address = cs_arena_strndup(a, open + 1, (size_t)(close - open - 1));
}

enum cs_rc sender_open_smtp(const struct cs_options *o, const char *host, struct cs_smtp **out,
                            struct cs_err *err)
{
    const struct cs_smtp_options smtp = {
        .url = cs_option_text(o, "smtp.url"),
        .name = host,
        .user = cs_option_text(o, "smtp.user"),
        .password = cs_option_text(o, "smtp.password"),
        .tls = cs_connection_tls(o, "smtp.", true),
        .require_tls = cs_option_number(o, "smtp.allow_plain") == 0,
        .timeout_ms = 30000,
        .oauth = {.token_url = cs_option_text(o, "smtp.oauth_token_url"),
                  .client_id = cs_option_text(o, "smtp.oauth_client_id"),
                  .client_secret = cs_option_text(o, "smtp.oauth_client_secret"),
                  .refresh_token = cs_option_text(o, "smtp.oauth_refresh_token"),
                  .service_account_file = cs_option_text(o, "smtp.oauth_service_account_file"),
                  .scope = cs_option_text(o, "smtp.oauth_scope"),
                  .ca_file = cs_option_text(o, "smtp.oauth_ca_file")}};
    return cs_smtp_open(&smtp, out, err);
}

static enum cs_rc open_relay(struct sender *s, struct cs_err *err)
{
    read_from(s, s->lasting);
    return sender_open_smtp(s->r.n->options, s->r.n->host, &s->smtp, err);
}

/* Some at each look: they are fewer than what comes in meanwhile only where mails are never sent.
 */
static void forget_old(struct sender *s)
{
    struct cs_err err = {0};
    uint64_t n = 0;
    if (deliveries_forget(s->r.db, &n, &err) != CS_OK)
        cs_log_debug("deliveries.later", CS_KERR(&err));
}

static void look_at_queue(struct sender *s)
{
    struct queue_backlog backlog = {0};
    const int64_t now = cs_monotonic_ms();
    if (s->r.db == NULL || now - s->looked_ms < LOOK_MS)
        return;
    s->looked_ms = now;
    forget_old(s);
    if (queue_backlog(s->r.db, &mail_queue, s->r.a, &backlog, NULL) != CS_OK)
        return; /* the next mail says what is wrong with the database */
    const int64_t late = backlog.n == 0 ? 0 : (cs_now_ms() - backlog.first_due_ms) / 1000;
    cs_metric_set(&notifier_metrics[NOTIFIER_WAITING], CS_NO_LABEL, backlog.n);
    cs_metric_set(&notifier_metrics[NOTIFIER_OVERDUE], CS_NO_LABEL, late < 0 ? 0 : late);
}

int64_t sender_tick(void *ctx)
{
    struct sender *s = ctx;
    struct notifier *n = s->r.n;
    struct cs_err err = {0};
    if (!progress_may_work(n, &s->started))
        return IDLE_MS;
    if (s->smtp == NULL && open_relay(s, &err) != CS_OK) {
        cs_app_fail(n->app, &err);
        return IDLE_MS;
    }
    enum cs_rc rc = s->r.db == NULL ? notifier_open_db(n, &s->r.db, &err) : CS_OK;
    cs_arena_reset(s->r.a);
    if (rc == CS_OK)
        rc = one(s, &err);
    if (rc == CS_OK || rc == CS_NOT_FOUND) {
        notifier_judge(n, CS_OK, NULL);
    } else {
        cs_log_warn("mail.waits", CS_KERR(&err));
        trouble(s, rc, &err);
        cs_ignore(s->r.db == NULL ? CS_OK : cs_db_ping(s->r.db, NULL),
                  "the next attempt reports it");
    }
    look_at_queue(s);
    return rc == CS_OK ? 0 : IDLE_MS;
}

struct sender *sender_new(struct notifier *n)
{
    struct sender *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return NULL;
    s->steady_ms = cs_monotonic_ms();
    s->r = (struct reader){.n = n, .opener = cs_opener_follow(n->live), .a = cs_arena_new(ARENA)};
    s->lasting = cs_arena_new(1 << 16);
    if (s->r.opener != NULL && s->r.a != NULL && s->lasting != NULL)
        return s;
    sender_free(s);
    return NULL;
}

void sender_free(struct sender *sender)
{
    if (sender == NULL)
        return;
    cs_smtp_close(sender->smtp);
    cs_db_close(sender->r.db);
    cs_opener_free(sender->r.opener);
    cs_arena_free(sender->r.a);
    cs_arena_free(sender->lasting);
    cs_free(sender);
}
