/* Finds configuration changes and drafts, and loads their mails' data; see change_alerts.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "change_alerts.h"

#include "admin_alerts.h"
#include "base/clock.h"
#include "base/log.h"
#include "codec/field.h"
#include "codec/message.h"
#include "storage/revision_rows.h"
#include "store/query.h"

#include <string.h>

/* Rows in 'notices'. Older changes and drafts are processed. */
#define CHANGES "changes"
#define DRAFTS "drafts"

enum {
    QUIET_MS = 10000, /* changes are collected until the organization has made none for so long */
    LONGEST_MS = 300000, /* but no longer than this */
    LATE_MS = 60000,     /* a row can be committed this long after its timestamp */
    MARK_MS = 86400000,  /* how long 'notices' remembers a processed revision */
    ID_BYTES = CS_UUID_TEXT - 1
};

static enum cs_rc advance(struct reader *r, const char *name, int64_t to_ms, struct cs_err *err)
{
    return cs_query_exec(r->db,
                         CS_QUERY("UPDATE notices SET since_ms=GREATEST(since_ms, ?) WHERE "
                                  "notice_id=?",
                                  CS_VI(to_ms), CS_VT(name)),
                         err);
}

/* --- Changes --------------------------------------------------------------------------------- */

/* A token is reported when it gets a secret: at its creation and at each rotation. */
static enum cs_rc has_new_secret(struct reader *r, const struct revision_row *row, bool *out,
                                 struct cs_err *err)
{
    const struct revision_row *previous = NULL;
    ProtobufCMessage *now = NULL;
    ProtobufCMessage *before = NULL;
    *out = false;
    if (row->deleted)
        return CS_OK;
    CS_TRY(cs_message_unpack(&cs__config__token__descriptor, row->body, r->a, &now, err));
    CS_TRY(
        revisions_previous(r->db, row->entity_id, (uint64_t)row->revision, r->a, &previous, err));
    if (previous != NULL)
        CS_TRY(
            cs_message_unpack(&cs__config__token__descriptor, previous->body, r->a, &before, err));
    const Cs__Config__Token *token = (const Cs__Config__Token *)now;
    *out = !token->revoked &&
           (before == NULL ||
            !cs_bytes_eq(cs_field_bytes(&token->sha256),
                         cs_field_bytes(&((const Cs__Config__Token *)before)->sha256)));
    return CS_OK;
}

/* The delivery's payload is the event ids of the revisions, one after the other. */
static enum cs_rc queue_mail(struct reader *r, const struct revision_rows *batch,
                             enum mail_kind kind, struct cs_err *err)
{
    CS_AUTO_BUF ids = CS_BUF_INIT((size_t)REVISIONS_CHANGES * CS_UUID_TEXT);
    const char *first = NULL;
    for (size_t i = 0; i < batch->n; i++) {
        const struct revision_row *row = &batch->at[i];
        const bool token = row->kind == CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN;
        bool wanted = token == (kind == MAIL_TOKENS);
        if (wanted && token)
            CS_TRY(has_new_secret(r, row, &wanted, err));
        if (!wanted)
            continue;
        first = first == NULL ? row->event_id : first;
        CS_TRY(cs_buf_add_str(&ids, row->event_id, err));
    }
    const struct admin_alert alert = {.kind = kind,
                                      .organization_id = batch->at[0].organization_id,
                                      .about = first,
                                      .what = first,
                                      .payload = cs_buf_view(&ids)};
    return first == NULL ? CS_OK : admin_alerts_queue(r, &alert, err);
}

static enum cs_rc mark_and_queue(struct reader *r, const struct revision_rows *batch,
                                 struct cs_err *err)
{
    const int64_t now = cs_now_ms();
    for (size_t i = 0; i < batch->n; i++)
        CS_TRY(
            cs_query_exec(r->db,
                          CS_QUERY("INSERT INTO notices(notice_id, since_ms, seen_ms) "
                                   "VALUES(?,?,?)",
                                   CS_VT(batch->at[i].event_id), CS_VI(now), CS_VI(now + MARK_MS)),
                          err));
    CS_TRY(queue_mail(r, batch, MAIL_CHANGES, err));
    CS_TRY(queue_mail(r, batch, MAIL_TOKENS, err));
    return cs_db_commit(r->db, err);
}

/* The marks and the mails are one transaction. If another notifier has marked one of the revisions,
 * the next poll processes the rest. */
static enum cs_rc process_batch(struct reader *r, const struct revision_rows *batch,
                                struct cs_err *err)
{
    CS_TRY(cs_db_begin(r->db, err));
    const enum cs_rc rc = mark_and_queue(r, batch, err);
    if (rc != CS_OK)
        cs_db_rollback(r->db);
    return rc == CS_EXISTS || rc == CS_CONFLICT ? CS_OK : rc;
}

static enum cs_rc poll_changes(struct reader *r, struct cs_err *err)
{
    struct revision_rows rows;
    const int64_t now = cs_now_ms();
    int64_t since_ms = 0;
    CS_TRY(admin_alerts_since(r, CHANGES, &since_ms, err));
    CS_TRY(revisions_unreported(r->db, since_ms, r->a, &rows, err));
    if (rows.n == 0)
        return advance(r, CHANGES, now - LATE_MS, err);
    int64_t oldest_ms = now - LATE_MS;
    for (size_t first = 0, end = 0; first < rows.n; first = end) {
        while (end < rows.n &&
               strcmp(rows.at[end].organization_id, rows.at[first].organization_id) == 0)
            end++;
        const struct revision_rows batch = {.at = &rows.at[first], .n = end - first};
        const int64_t began_ms = batch.at[0].created_at_ms;
        oldest_ms = began_ms < oldest_ms ? began_ms : oldest_ms;
        if (batch.at[batch.n - 1].created_at_ms < now - QUIET_MS || began_ms < now - LONGEST_MS)
            CS_TRY(process_batch(r, &batch, err));
    }
    return rows.n < REVISIONS_CHANGES ? advance(r, CHANGES, oldest_ms, err) : CS_OK;
}

static const char *project_slug(struct reader *r, const char *id)
{
    const Cs__Config__Project *p =
        (const Cs__Config__Project *)story_entity(r, id, &cs__config__project__descriptor);
    return p == NULL ? "" : p->slug;
}

/* The body of a deletion may be empty, so names then come from the previous revision. */
static enum cs_rc describe_entity(struct reader *r, Cs__Config__EntityKind kind,
                                  struct cs_bytes body, struct mail_change *out, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    if (kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY) {
        CS_TRY(cs_message_unpack(&cs__config__signing_policy__descriptor, body, r->a, &m, err));
        const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)m;
        const char *project = project_slug(r, p->project_id);
        out->entity = "Signing policy";
        out->name = cs_arena_printf(r->a, "%s/%s", project, p->slug);
        out->page = cs_arena_printf(r->a, "/projects/%s/policies/%s", project, p->slug);
    } else if (kind == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE) {
        CS_TRY(cs_message_unpack(&cs__config__certificate__descriptor, body, r->a, &m, err));
        out->entity = "Certificate";
        out->name = ((const Cs__Config__Certificate *)m)->slug;
        out->page = cs_arena_printf(r->a, "/certificates/%s", out->name);
    } else {
        CS_TRY(cs_message_unpack(&cs__config__token__descriptor, body, r->a, &m, err));
        const Cs__Config__Token *t = (const Cs__Config__Token *)m;
        out->entity = "API token";
        out->name = cs_arena_printf(r->a, "%s/%s", story_user(r, t->user_id).slug, t->name);
        out->page = "/people?show=tokens";
    }
    return out->name != NULL && out->page != NULL ? CS_OK
                                                  : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* Verifies the gateway's signature, because the database is not trusted. */
static enum cs_rc load_change(struct reader *r, const struct delivery *d, const char *event_id,
                              struct mail_change *out, struct cs_err *err)
{
    const struct revision_row *row = NULL;
    const struct revision_row *previous = NULL;
    struct cs_event e;
    CS_TRY(revisions_by_event(r->db, event_id, r->a, &row, err));
    if (row == NULL)
        return cs_err_code(err, CS_CONFLICT, "notice.over", "the change is not in the database");
    CS_TRY(cs_open(r->opener, row->envelope, NULL, -1, r->a, &e, err));
    const Cs__Config__ConfigChanged *m = (const Cs__Config__ConfigChanged *)e.message;
    if (e.message->descriptor != &cs__config__config_changed__descriptor ||
        strcmp(m->organization_id, d->organization_id) != 0)
        return cs_err_code(err, CS_DENIED, "notice.organization",
                           "the change belongs to another organization");
    CS_TRY(revisions_previous(r->db, m->entity_id, m->revision, r->a, &previous, err));
    const bool created = previous == NULL || (uint64_t)previous->revision + 1 != m->revision;
    const bool token = m->kind == CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN;
    CS_TRY(describe_entity(
        r, m->kind, m->deleted && previous != NULL ? previous->body : cs_field_bytes(&m->body), out,
        err));
    out->verb = m->deleted ? "deleted" : created ? "created" : token ? "rotated" : "changed";
    out->page = m->deleted ? NULL : out->page;
    out->by = story_user(r, m->changed_by == NULL ? NULL : m->changed_by->user_id);
    out->at_ms = m->header->occurred_at_ms;
    return CS_OK;
}

enum cs_rc change_alerts_load_changes(struct reader *r, const struct delivery *d,
                                      struct mail_notice *n, struct cs_err *err)
{
    const size_t total = d->payload.len / ID_BYTES;
    const size_t listed = total < MAIL_CHANGES_LISTED ? total : MAIL_CHANGES_LISTED;
    if (total == 0)
        return cs_err_code(err, CS_CONFLICT, "notice.over", "the alert lists no changes");
    struct mail_change *changes = cs_arena_alloc(r->a, listed * sizeof(*changes));
    if (changes == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < listed; i++) {
        char id[CS_UUID_TEXT] = "";
        memcpy(id, d->payload.ptr + i * ID_BYTES, ID_BYTES);
        CS_TRY(load_change(r, d, id, &changes[i], err));
    }
    n->changes = changes;
    n->n_changes = listed;
    n->total_changes = total;
    if (d->kind == MAIL_TOKENS || (total == 1 && changes[0].page != NULL))
        n->page = changes[0].page;
    if (n->page == NULL)
        n->page = "/activity?type=changes";
    return CS_OK;
}

/* --- Drafts ---------------------------------------------------------------------------------- */

static enum cs_rc poll_drafts(struct reader *r, struct cs_err *err)
{
    struct cs_rows rows;
    const int64_t now = cs_now_ms();
    int64_t since_ms = 0;
    CS_TRY(admin_alerts_since(r, DRAFTS, &since_ms, err));
    const enum cs_rc rc = cs_query_rows(
        r->db,
        CS_QUERY("SELECT draft_id, organization_id FROM drafts WHERE created_at_ms>=?",
                 CS_VI(since_ms)),
        r->a, &rows, err);
    if (rc == CS_INVALID || rc == CS_DENIED) { /* the other alerts work without this grant */
        cs_log_debug("drafts.off", CS_KERR(err));
        return CS_OK;
    }
    CS_TRY(rc);
    for (size_t i = 0; i < rows.rows; i++) {
        const struct admin_alert alert = {.kind = MAIL_DRAFT,
                                          .organization_id = cs_cell_text(&rows, i, 1),
                                          .about = cs_cell_text(&rows, i, 0),
                                          .what = cs_cell_text(&rows, i, 0),
                                          .payload = cs_bytes_str("")};
        CS_TRY(admin_alerts_queue(r, &alert, err));
    }
    return advance(r, DRAFTS, now - LATE_MS, err);
}

enum cs_rc change_alerts_load_draft(struct reader *r, const struct delivery *d, struct story *out,
                                    struct mail_notice *n, struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_query_rows(r->db,
                         CS_QUERY("SELECT user_id, created_at_ms FROM drafts WHERE draft_id=? AND "
                                  "organization_id=?",
                                  CS_VT(d->request_id), CS_VT(d->organization_id)),
                         r->a, &rows, err));
    if (rows.rows != 1)
        return cs_err_code(err, CS_CONFLICT, "notice.over", "the draft was signed or discarded");
    const Cs__Config__User *author = (const Cs__Config__User *)story_entity(
        r, cs_cell_text(&rows, 0, 0), &cs__config__user__descriptor);
    if (author != NULL && strcmp(author->organization_id, d->organization_id) == 0)
        out->mail.actor = story_user(r, author->id);
    n->code = d->request_id;
    n->since_ms = cs_cell_int(&rows, 0, 1);
    n->page = "/activity";
    return CS_OK;
}

enum cs_rc change_alerts_poll(struct reader *r, struct cs_err *err)
{
    CS_TRY(poll_changes(r, err));
    return poll_drafts(r, err);
}
