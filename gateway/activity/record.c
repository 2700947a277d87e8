/* Stores activity entries within their flood limits; see record.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "record.h"

#include "auth/accounts.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/periodic.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "http/access_log.h"
#include "rows.h"

#include "proto/activity.pb-c.h"

#include <string.h>

enum {
    ATTEMPTS = 20,      /* to get a quota slot while other calls compete for it */
    SUMMARY_MS = 15000, /* after its window, for calls that are still in progress */
};

/* One occurrence of an action. */
struct occurrence {
    const struct cs_action_info *action;
    struct activity_row row;
    Cs__Common__Principal *actor; /* NULL if the caller is not authenticated */
};

/* The row is signed, so that write access to the database is not enough to forge an event. */
static enum cs_rc sign_pending(struct call *c, struct occurrence *o, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__ActivityRecorded m = CS__COMMANDS__ACTIVITY_RECORDED__INIT;
    struct cs_payload payload = {.type = ACTIVITY_PENDING_TYPE};
    h.event_id = cs_field_text(o->row.event_id);
    h.environment = cs_field_text(cs_reloader_environment(c->g->live));
    m.header = &h;
    m.organization_id = cs_field_text(o->row.organization_id);
    m.action = cs_field_text(o->row.action);
    m.subject_id = cs_field_text(o->row.subject_id);
    m.actor = o->actor;
    m.detail = cs_field_text(o->row.detail);
    m.first_at_ms = o->row.at_ms;
    CS_TRY(cs_message_pack(&m.base, c->a, &payload.bytes, err));
    CS_AUTO(cs_signing_key) key = cs_reloader_key(c->g->live);
    return cs_envelope_seal(key, &payload, 1, c->a, &o->row.pending, err);
}

/* All gateways derive the same ids, so the table's unique keys enforce the limits. */
static const char *derive_id(struct call *c, const char *cause, const char *label, uint64_t number)
{
    char *id = cause == NULL ? NULL : cs_arena_alloc(c->a, CS_UUID_TEXT);
    if (id != NULL)
        cs_event_id_derive(cause, label, number, id);
    return id;
}

static enum cs_rc store_summary(struct call *c, struct occurrence *o, bool of_series,
                                struct cs_err *err)
{
    struct activity_row *r = &o->row;
    r->event_id = derive_id(c, of_series ? r->series_id : r->quota_id, "activity summary", 0);
    if (r->event_id == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    r->quota_id = NULL;
    r->publish_at_ms = (r->at_ms / CS_ACTIVITY_WINDOW_MS + 1) * CS_ACTIVITY_WINDOW_MS + SUMMARY_MS;
    if (!of_series) {
        r->detail = r->policy_id = r->certificate_id = "";
        r->subject_id = o->action->scope == CS_QUOTA_SUBJECT ? r->subject_id : "";
    }
    if (!of_series && o->action->scope != CS_QUOTA_ACTOR) {
        r->actor_id = r->credential = r->client = "";
        o->actor = NULL;
    }
    CS_TRY(sign_pending(c, o, err));
    return activity_rows_count(c->db, r, err);
}

static enum cs_rc store_single(struct call *c, struct occurrence *o,
                               const struct activity_usage *used, struct cs_err *err)
{
    struct activity_row *r = &o->row;
    char *id = cs_arena_alloc(c->a, CS_UUID_TEXT);
    if (id == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    /* A derived id would repeat that of a published event after a database restore. */
    cs_uuid_random(id);
    r->event_id = id;
    r->quota_slot = used->in_quota;
    r->publish_at_ms = r->at_ms;
    CS_TRY(sign_pending(c, o, err));
    CS_TRY(activity_rows_insert(c->db, r, err));
    if (c->g->activity.publish_thread != NULL)
        cs_periodic_wake(c->g->activity.publish_thread);
    return CS_OK;
}

static enum cs_rc name_limits(struct call *c, struct occurrence *o, struct cs_err *err)
{
    struct activity_row *r = &o->row;
    const char *const scopes[] = {[CS_QUOTA_SUBJECT] = r->subject_id,
                                  [CS_QUOTA_ACTOR] = r->actor_id,
                                  [CS_QUOTA_ORGANIZATION] = r->organization_id};
    const uint64_t window = (uint64_t)(r->at_ms / CS_ACTIVITY_WINDOW_MS);
    r->quota_id = derive_id(c, scopes[o->action->scope], r->action, window);
    r->series_id =
        derive_id(c, cs_arena_printf(c->a, "%s %s %s", r->subject_id, r->actor_id, r->detail),
                  r->action, window);
    return r->quota_id != NULL && r->series_id != NULL ? CS_OK
                                                       : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc store(struct call *c, struct occurrence *o, struct cs_err *err)
{
    bool available = false;
    CS_TRY(call_take_db(c, err));
    CS_TRY(activity_rows_available(c->g, c->db, c->a, &available, err));
    if (!available)
        return CS_OK;
    CS_TRY(name_limits(c, o, err));
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        struct activity_usage used;
        CS_TRY(activity_rows_usage(c->db, &o->row, c->a, &used, err));
        const enum cs_activity_entry entry =
            cs_activity_choose_entry(o->action, used.in_series, used.in_quota);
        if (entry != CS_ENTRY_SINGLE)
            return store_summary(c, o, entry == CS_ENTRY_SERIES_SUMMARY, err);
        const enum cs_rc rc = store_single(c, o, &used, err);
        if (rc != CS_EXISTS && rc != CS_CONFLICT)
            return rc;
    }
    return store_summary(c, o, false, err);
}

static void record(struct call *c, enum cs_action action, struct occurrence *o)
{
    struct cs_err err = {0};
    struct activity_row *r = &o->row;
    char client[CALLER_ADDRESS] = "";
    char organization[CS_UUID_TEXT];
    const bool had_connection = c->db != NULL;
    o->action = cs_action_info(action);
    if (r->organization_id == NULL)
        r->organization_id = view_organization_of(c->g->view, r->subject_id, organization)
                                 ? organization
                                 : c->route.organization;
    /* Every organization sees an entry that belongs to none, so it must not identify a person. */
    if (r->organization_id[0] == '\0')
        o->actor = NULL;
    else if (c->http != NULL)
        access_client(c, client);
    r->client = client;
    r->at_ms = cs_now_ms();
    r->type = o->action->type;
    r->action = o->action->name;
    r->actor_id = o->actor == NULL ? "" : o->actor->user_id;
    if (o->actor != NULL)
        r->credential = o->actor->session_id[0] != '\0' ? "session" : o->actor->token_id;
    if (store(c, o, &err) != CS_OK)
        cs_log_warn("activity.unrecorded", CS_KS("action", r->action),
                    CS_KS("subject", r->subject_id), CS_KERR(&err));
    if (!had_connection)
        call_release_db(c);
    r->client = r->organization_id = NULL; /* they point into this function's frame */
}

void activity_record(struct call *c, enum cs_action action, const char *subject_id,
                     const char *detail)
{
    struct occurrence o = {.row = {.subject_id = subject_id == NULL ? "" : subject_id,
                                   .detail = detail == NULL ? "" : detail},
                           .actor = c->known ? &c->who.id : NULL};
    record(c, action, &o);
}

void activity_record_sign_in(struct call *c, const Cs__Accounts__Session *session)
{
    Cs__Common__Principal user = CS__COMMON__PRINCIPAL__INIT;
    const char *factors = "";
    for (size_t i = 0; i < session->n_opened_with && factors != NULL; i++)
        factors =
            cs_arena_printf(c->a, "%s%s%s", factors, i == 0 ? "" : ",", session->opened_with[i]);
    user.user_id = session->user_id;
    user.session_id = session->session_id;
    struct occurrence o = {
        .row = {.subject_id = session->user_id, .detail = factors == NULL ? "" : factors},
        .actor = &user};
    record(c, CS_ACTION_SIGN_IN, &o);
}

void activity_record_failed_sign_in(struct call *c, const char *user_id, const char *address,
                                    const char *organization_id, const char *factor)
{
    struct account_person people[ACCOUNTS_MAX] = {{.user_id = user_id}};
    size_t n = user_id != NULL;
    if (n == 0 && address != NULL &&
        account_find_by_email(c, address, organization_id, people, &n, NULL) != CS_OK)
        n = 0;
    for (size_t i = 0; i < n; i++) {
        struct occurrence o = {.row = {.subject_id = people[i].user_id, .detail = factor}};
        record(c, CS_ACTION_SIGN_IN_FAILED, &o);
    }
    if (n > 0)
        return;
    struct occurrence unknown = {
        .row = {.organization_id = "", .subject_id = "", .detail = "unknown-account"}};
    record(c, CS_ACTION_SIGN_IN_FAILED, &unknown);
}

void activity_record_factor_reset(struct call *c, const Cs__Accounts__Account *before)
{
    if (before->totp_secret.len > 0)
        activity_record(c, CS_ACTION_SECOND_FACTOR_REMOVED, before->user_id, "invitation");
    if (before->n_passkeys > 0)
        activity_record(c, CS_ACTION_PASSKEY_REMOVED, before->user_id, "invitation");
}

void activity_record_download(struct call *c, const Cs__Store__RequestRecord *request,
                              const char *file)
{
    struct occurrence o = {.row = {.organization_id = request->organization_id,
                                   .subject_id = request->request_id,
                                   .detail = file,
                                   .policy_id = request->policy_id,
                                   .certificate_id = request->certificate_id},
                           .actor = &c->who.id};
    record(c, CS_ACTION_DOWNLOAD, &o);
}
