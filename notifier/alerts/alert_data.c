/* Loads the template data for administrator alerts; see admin_alerts.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin_alerts.h"
#include "alarms.h"
#include "base/clock.h"
#include "change_alerts.h"
#include "codec/field.h"
#include "codec/message.h"
#include "config_lookup.h"
#include "core/alert_text.h"
#include "crypto/certificate.h"
#include "freeze_alerts.h"
#include "key_alerts.h"
#include "storage/request_rows.h"
#include "storage/revision_rows.h"
#include "tlog/alarm.h"

#include "proto/audit.pb-c.h"

#include <string.h>

/* Reads the newest revision of an entity and verifies the gateway's signature on it. */
static enum cs_rc open_head(struct reader *r, const char *id, const ProtobufCMessageDescriptor *d,
                            const ProtobufCMessage **out, struct cs_err *err)
{
    const struct revision_row *head = NULL;
    struct cs_event e;
    ProtobufCMessage *m = NULL;
    CS_TRY(revisions_head(r->db, id, r->a, &head, err));
    if (head == NULL || head->deleted)
        return cs_err_code(err, CS_CONFLICT, "notice.over",
                           "the user or certificate of this alert was deleted");
    CS_TRY(cs_open(r->opener, head->envelope, NULL, -1, r->a, &e, err));
    if (strcmp(e.type->name, "cs.config.ConfigChanged") != 0)
        return cs_err_code(err, CS_DENIED, "envelope.other_type", "unexpected event type %s",
                           e.type->name);
    const Cs__Config__ConfigChanged *cc = (const Cs__Config__ConfigChanged *)e.message;
    CS_TRY(cs_message_unpack(d, cs_field_bytes(&cc->body), r->a, &m, err));
    *out = m;
    return CS_OK;
}

static enum cs_rc load_expiring(struct reader *r, const struct delivery *d, struct story *out,
                                struct mail_notice *n, struct cs_err *err)
{
    const ProtobufCMessage *m = NULL;
    struct notice_names policies;
    struct cs_certificate_facts *f = cs_arena_alloc(r->a, sizeof(*f));
    if (f == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(open_head(r, d->request_id, &cs__config__certificate__descriptor, &m, err));
    const Cs__Config__Certificate *c = (const Cs__Config__Certificate *)m;
    CS_TRY(notice_policies(r, d->organization_id, notice_uses_certificate, c->id, &policies, err));
    if (c->n_chain == 0 || policies.n == 0)
        return cs_err_code(err, CS_CONFLICT, "notice.over",
                           "no signing policy uses the certificate any more");
    CS_TRY(cs_certificate_describe(cs_field_bytes(&c->chain[0]), f, err));
    if (notice_expiry_days(f->not_after_ms, c->revoked_ms, n->now_ms) == 0)
        return cs_err_code(err, CS_CONFLICT, "notice.over",
                           "the certificate was renewed or revoked, or has expired");
    n->list = policies.at;
    n->n_list = policies.n;
    n->page = cs_arena_printf(r->a, "/certificates/%s", c->slug);
    out->mail.certificate = (struct mail_certificate){.name = c->name,
                                                      .subject = f->subject,
                                                      .issuer = f->issuer,
                                                      .key_type = f->key_type,
                                                      .not_after_ms = f->not_after_ms};
    return CS_OK;
}

static enum cs_rc load_key_owner(struct reader *r, const struct delivery *d, struct story *out,
                                 struct mail_notice *n, struct cs_err *err)
{
    const ProtobufCMessage *m = NULL;
    struct notice_names policies;
    CS_TRY(open_head(r, d->request_id, &cs__config__certificate__descriptor, &m, err));
    const Cs__Config__Certificate *c = (const Cs__Config__Certificate *)m;
    if (strcmp(c->organization_id, d->organization_id) != 0)
        return cs_err_code(err, CS_DENIED, "notice.organization",
                           "the certificate belongs to another organization");
    CS_TRY(key_alerts_text(r, c, &n->message, err));
    CS_TRY(notice_policies(r, d->organization_id, notice_uses_certificate, c->id, &policies, err));
    n->list = policies.at;
    n->n_list = policies.n;
    out->mail.certificate.name = c->name;
    return CS_OK;
}

static enum cs_rc load_roles(struct reader *r, const Cs__Config__ConfigChanged *cc,
                             struct story *out, struct mail_notice *n, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    const Cs__Config__User *before = NULL;
    struct notice_roles *changed = cs_arena_alloc(r->a, sizeof(*changed));
    if (changed == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(
        cs_message_unpack(&cs__config__user__descriptor, cs_field_bytes(&cc->body), r->a, &m, err));
    const Cs__Config__User *u = (const Cs__Config__User *)m;
    CS_TRY(notice_user_before(r, cc->entity_id, cc->revision, &before, err));
    *changed = notice_roles_changed(before, cc->deleted ? NULL : u);
    n->list = changed->given;
    n->n_list = changed->n_given;
    n->gone = changed->taken;
    n->n_gone = changed->n_taken;
    n->since_ms = cc->header->occurred_at_ms;
    n->person = story_user(r, u->id).name;
    n->person_slug = u->slug;
    if (cc->changed_by != NULL)
        out->mail.actor = story_user(r, cc->changed_by->user_id);
    return CS_OK;
}

static enum cs_rc load_stuck(struct reader *r, const struct delivery *d, struct story *out,
                             struct mail_notice *n, struct cs_err *err)
{
    CS_TRY(story_read(r, d->request_id, out, err));
    if (!notice_needs_intervention(out->r->waiting_code))
        return cs_err_code(err, CS_CONFLICT, "notice.over", "the request is no longer blocked");
    CS_TRY(requests_count_deferred(r->db, out->r->policy_id, r->a, &n->waiting, err));
    n->code = out->r->waiting_code;
    n->message = out->r->waiting_message;
    n->since_ms = out->r->queued_at_ms != 0 ? out->r->queued_at_ms : out->r->submitted_at_ms;
    return CS_OK;
}

/* Leaves out the record's content, because it may belong to another organization. */
static enum cs_rc load_quarantined(struct reader *r, const struct delivery *d,
                                   struct mail_notice *n, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    CS_TRY(cs_message_unpack(&cs__audit__quarantined__descriptor, d->payload, r->a, &m, err));
    const Cs__Audit__Quarantined *q = (const Cs__Audit__Quarantined *)m;
    n->code = q->code;
    n->since_ms = q->at_ms;
    n->person = q->reader;
    n->message = cs_arena_printf(r->a, "%s/%d@%lld", q->topic, q->partition, (long long)q->offset);
    return n->message == NULL ? cs_err_set(err, CS_NOMEM, "out of memory") : CS_OK;
}

/* Checks the organization in the signed revision, so that a tampered row cannot reveal a user's
 * name to another organization. */
static enum cs_rc load_signins(struct reader *r, const struct delivery *d, struct mail_notice *n,
                               struct cs_err *err)
{
    struct cs_rows rows;
    const ProtobufCMessage *m = NULL;
    const char *address = "";
    const struct cs_value v[] = {CS_VT(d->request_id)};
    CS_TRY(cs_db_query(r->db,
                       "SELECT user_id, client, tries, at_ms FROM failed_signins WHERE "
                       "failure_id=?",
                       v, 1, r->a, &rows, err));
    if (rows.rows != 1)
        return cs_err_code(err, CS_CONFLICT, "notice.over",
                           "the record of the failed sign-ins has been deleted");
    const char *user_id = cs_cell_text(&rows, 0, 0);
    n->message = cs_cell_text(&rows, 0, 1);
    n->tries = (size_t)cs_cell_int(&rows, 0, 2);
    n->since_ms = cs_cell_int(&rows, 0, 3);
    if (user_id[0] == '\0')
        return CS_OK;
    CS_TRY(open_head(r, user_id, &cs__config__user__descriptor, &m, err));
    if (strcmp(((const Cs__Config__User *)m)->organization_id, d->organization_id) != 0)
        return cs_err_code(err, CS_DENIED, "notice.organization",
                           "the account belongs to another organization");
    n->person_slug = ((const Cs__Config__User *)m)->slug;
    return story_person(r, user_id, &n->person, &address, err);
}

/* Verifies the auditor's signature again, because the database is not trusted. */
static enum cs_rc load_alarm(struct reader *r, const struct delivery *d, struct mail_notice *n,
                             struct cs_err *err)
{
    struct cs_alarm *a = cs_arena_alloc(r->a, sizeof(*a));
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(alarm_open(r->n, d->payload, a, err));
    n->code = a->code;
    n->message = a->reason;
    n->since_ms = a->at_ms;
    return CS_OK;
}

/* Rejects a recipient who lost the role or was removed after the mail was queued. */
static enum cs_rc check_recipient(struct reader *r, const struct delivery *d, struct cs_err *err)
{
    const ProtobufCMessage *m = NULL;
    CS_TRY(open_head(r, d->recipient_id, &cs__config__user__descriptor, &m, err));
    const Cs__Config__User *u = (const Cs__Config__User *)m;
    return strcmp(u->organization_id, d->organization_id) == 0 && notice_is_recipient(u, d->kind)
               ? CS_OK
               : cs_err_code(err, CS_CONFLICT, "notice.role",
                             "the recipient no longer has the administrator role for this alert");
}

enum cs_rc notice_read(struct reader *r, const struct delivery *d, const struct cs_event *asked,
                       struct story *out, struct cs_err *err)
{
    struct mail_notice *n = cs_arena_alloc(r->a, sizeof(*n));
    if (n == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    n->now_ms = cs_now_ms();
    CS_TRY(check_recipient(r, d, err));
    if (d->kind == MAIL_QUARANTINED)
        CS_TRY(load_quarantined(r, d, n, err));
    else if (d->kind == MAIL_SIGNINS)
        CS_TRY(load_signins(r, d, n, err));
    else if (d->kind == MAIL_ALARM)
        CS_TRY(load_alarm(r, d, n, err));
    else if (d->kind == MAIL_KEY_OWNER)
        CS_TRY(load_key_owner(r, d, out, n, err));
    else if (d->kind == MAIL_CHANGES || d->kind == MAIL_TOKENS)
        CS_TRY(change_alerts_load_changes(r, d, n, err));
    else if (d->kind == MAIL_DRAFT)
        CS_TRY(change_alerts_load_draft(r, d, out, n, err));
    else if (d->kind == MAIL_STUCK)
        CS_TRY(load_stuck(r, d, out, n, err));
    else if (strcmp(asked->type->name, "cs.config.ConfigChanged") != 0)
        return cs_err_code(err, CS_DENIED, "envelope.other_type", "unexpected event type %s",
                           asked->type->name);
    else if (d->kind == MAIL_EXPIRING)
        CS_TRY(load_expiring(r, d, out, n, err));
    else if (d->kind == MAIL_FROZEN || d->kind == MAIL_THAWED)
        CS_TRY(freeze_data_for_admin(r, d, (const Cs__Config__ConfigChanged *)asked->message,
                                     &out->mail, err));
    else
        CS_TRY(load_roles(r, (const Cs__Config__ConfigChanged *)asked->message, out, n, err));
    out->mail.notice = n;
    out->mail.organization =
        story_entity_name(r, d->organization_id, &cs__config__organization__descriptor);
    return CS_OK;
}
