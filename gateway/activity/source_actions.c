/* Adds the rows of the table 'activity' to a page; see sources.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "entry_json.h"
#include "http/answer.h"
#include "publish.h"
#include "rows.h"
#include "sources.h"
#include "users/user_names.h"

#include <string.h>

enum {
    ACCOUNT_TYPES = 1 << CS_ACTIVITY_SIGN_INS | 1 << CS_ACTIVITY_ACCOUNTS,
    POLICIES_TEXT = 1 << 20
};

static bool is_about_account(const struct activity_row *row)
{
    return (ACCOUNT_TYPES >> row->type & 1) != 0;
}

static bool is_about_request(const struct activity_row *row)
{
    return row->type == CS_ACTIVITY_REQUESTS || row->type == CS_ACTIVITY_DECISIONS ||
           row->type == CS_ACTIVITY_DOWNLOADS;
}

static bool is_own(const struct activity_query *q, const struct activity_row *row)
{
    return strcmp(row->actor_id[0] != '\0' ? row->actor_id : row->subject_id, q->c->who.user->id) ==
           0;
}

/* Sets *visible. For a row about a request, it also loads that request into *f. */
static enum cs_rc check_visible(const struct activity_query *q, const struct activity_row *row,
                                struct found_request *f, bool *visible, struct cs_err *err)
{
    const struct subject nothing = {0};
    struct call *c = q->c;
    if (is_about_account(row)) {
        *visible = q->reads_users || strcmp(row->subject_id, c->who.user->id) == 0;
    } else if (!is_about_request(row)) {
        *visible = authorize(c->who.user, ACTION_READ_CONFIGURATION, &nothing);
    } else if (row->subject_id[0] == '\0') {
        *visible = q->reads_all_requests || is_own(q, row);
    } else {
        const enum cs_rc rc =
            request_read(c->db, row->subject_id, row->organization_id, c->a, f, err);
        *visible = rc == CS_OK && request_readable(c, f);
        return rc == CS_NOT_FOUND ? CS_OK : rc;
    }
    return CS_OK;
}

static json_t *describe(const struct activity_query *q, const struct activity_row *row,
                        const struct found_request *f)
{
    json_t *j = entry_json_new(row->event_id, row->at_ms, row->type, row->action);
    json_object_set_new(j, "count", json_integer(row->occurrences));
    if (row->occurrences > 1)
        json_object_set_new(j, "lastAt", answer_time(row->last_at_ms));
    entry_json_set_actor(q->c, j, row->actor_id, row->credential);
    answer_set(j, "detail", row->detail);
    if (q->reads_users || is_own(q, row))
        answer_set(j, "from", row->client);
    if (f->r != NULL)
        entry_json_set_request(q->c, j, f);
    else if (is_about_account(row) && row->subject_id[0] != '\0')
        json_object_set_new(j, "user", user_names_json(q->c, row->subject_id));
    return j;
}

static enum cs_rc add_row(const struct activity_query *q, const struct activity_row *row,
                          struct activity_page *page, struct cs_err *err)
{
    struct found_request f = {0};
    bool visible = false;
    struct activity_entry entry = {.position = activity_position(row->at_ms, row->event_id),
                                   .event_id = row->event_id};
    if (!activity_page_wants(page, &entry.position))
        return CS_OK;
    CS_TRY(check_visible(q, row, &f, &visible, err));
    if (!visible)
        return CS_OK;
    if (row->publish_at_ms == 0)
        entry.key = activity_event_key(row->type, row->subject_id, row->actor_id);
    entry.json = describe(q, row, &f);
    activity_page_add(page, &entry);
    return CS_OK;
}

/* The rows of one query, and the page that gets them. */
struct scan {
    const struct activity_query *q;
    struct activity_filter filter;
    struct activity_page *page;
};

static enum cs_rc add_rows(const struct scan *s, enum activity_column column, const char *value,
                           struct cs_err *err)
{
    struct activity_rows rows;
    struct activity_filter filter = s->filter;
    filter.column = column;
    filter.value = value;
    if (column == ACTIVITY_BY_ORGANIZATION)
        filter.organization_id = value;
    if (s->page->more && s->page->last.at_ms > filter.from_ms)
        filter.from_ms = s->page->last.at_ms;
    CS_TRY(activity_rows_list(s->q->c->db, &filter, s->q->c->a, &rows, err));
    for (size_t i = 0; i < rows.n; i++)
        CS_TRY(add_row(s->q, &rows.of[i], s->page, err));
    if (rows.n == filter.limit) {
        const struct activity_row *row = &rows.of[rows.n - 1];
        const struct query_cursor last = activity_position(row->at_ms, row->event_id);
        activity_page_end_at(s->page, &last);
    }
    return CS_OK;
}

static enum cs_rc add_policies(const struct scan *s, struct list_query_ids policies,
                               struct cs_err *err)
{
    for (size_t i = 0; i < policies.n; i++)
        CS_TRY(add_rows(s, ACTIVITY_BY_POLICY, policies.of[i], err));
    return CS_OK;
}

static enum cs_rc add_entity(const struct scan *s, struct cs_err *err)
{
    const struct activity_query *q = s->q;
    CS_TRY(add_rows(s, ACTIVITY_BY_SUBJECT, q->entity->id, err));
    if (activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_USER))
        return add_rows(s, ACTIVITY_BY_ACTOR, q->entity->id, err);
    if (activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE))
        return add_rows(s, ACTIVITY_BY_CERTIFICATE, q->entity->id, err);
    CS_TRY(add_policies(s, q->readable, err));
    return add_policies(s, q->others, err);
}

static enum cs_rc add_organization(const struct scan *s, struct cs_err *err)
{
    if (s->q->actor_id[0] != '\0')
        return add_rows(s, ACTIVITY_BY_ACTOR, s->q->actor_id, err);
    CS_TRY(add_rows(s, ACTIVITY_BY_ORGANIZATION, s->q->c->route.organization, err));
    /* Failed sign-ins that match no account concern every organization. */
    return s->q->reads_users ? add_rows(s, ACTIVITY_BY_ORGANIZATION, "", err) : CS_OK;
}

static enum cs_rc join_ids(struct list_query_ids ids, struct cs_buf *out, struct cs_err *err)
{
    CS_TRY(cs_buf_add_str(out, "none", err));
    for (size_t i = 0; i < ids.n; i++)
        CS_TRY(cs_buf_addf(out, err, ",%s", ids.of[i]));
    return CS_OK;
}

enum cs_rc activity_add_actions(const struct activity_query *q, struct activity_page *page,
                                struct cs_err *err)
{
    struct call *c = q->c;
    bool available = false;
    CS_AUTO_BUF policies = CS_BUF_INIT(POLICIES_TEXT);
    const bool own_account = q->entity != NULL && strcmp(q->entity->id, c->who.user->id) == 0;
    CS_TRY(activity_rows_available(c->g, c->db, c->a, &available, err));
    if (!available || q->kind != 0)
        return CS_OK;
    CS_TRY(join_ids(q->readable, &policies, err));
    const struct scan s = {
        .q = q,
        .page = page,
        .filter = {
            .organization_id = c->route.organization,
            .types = q->reads_users || own_account ? q->types : q->types & ~(unsigned)ACCOUNT_TYPES,
            .actor_id = q->actor_id,
            .policies = q->reads_all_requests || q->request != NULL ? NULL : cs_buf_cstr(&policies),
            .reader_id = c->who.user->id,
            .from_ms = q->from_ms,
            .before = q->before,
            .limit = page->limit + 1}};
    if (q->request != NULL)
        return add_rows(&s, ACTIVITY_BY_SUBJECT, q->request->r->request_id, err);
    return q->entity != NULL ? add_entity(&s, err) : add_organization(&s, err);
}
