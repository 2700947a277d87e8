/* Adds submissions to a page of activity; see sources.h. They are read from the scheduler's
 * records, so a submission costs no additional write.
 * SPDX-License-Identifier: Apache-2.0 */
#include "entry_json.h"
#include "requests/by_certificate.h"
#include "sources.h"
#include "store/schema.h"

#include <string.h>

static void add_submission(struct call *c, const struct found_request *f,
                           struct activity_page *page)
{
    const char *event_id = f->request->header == NULL ? "" : f->request->header->event_id;
    struct activity_entry entry = {.position =
                                       activity_position(f->r->submitted_at_ms, f->r->request_id),
                                   .key = f->r->request_id,
                                   .event_id = event_id};
    if (!activity_page_wants(page, &entry.position) || !request_readable(c, f))
        return;
    entry.json =
        entry_json_new(event_id, f->r->submitted_at_ms, CS_ACTIVITY_REQUESTS, "request.submitted");
    entry_json_set_principal(c, entry.json, f->request->submitter);
    entry_json_set_request(c, entry.json, f);
    activity_page_add(page, &entry);
}

static bool matches_request(const struct activity_query *q)
{
    const Cs__Store__RequestRecord *r = q->request->r;
    const Cs__Common__Principal *by = q->request->request->submitter;
    const bool is_older =
        r->submitted_at_ms < q->before.at_ms ||
        (r->submitted_at_ms == q->before.at_ms && strcmp(r->request_id, q->before.id) < 0);
    return is_older && r->submitted_at_ms >= q->from_ms &&
           (q->actor_id[0] == '\0' || (by != NULL && strcmp(by->user_id, q->actor_id) == 0));
}

/* Sets *any to false if no request can match. */
static enum cs_rc select_requests(const struct activity_query *q, struct list_query *out, bool *any,
                                  struct cs_err *err)
{
    const bool of_user = activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_USER);
    const bool of_policies = q->entity != NULL && !of_user;
    if (activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE))
        CS_TRY(by_certificate_revisions(q->c, q->entity->slug, &out->revisions, &out->n_revisions,
                                        err));
    out->whole = q->reads_all_requests && !of_policies;
    out->policies = q->readable;
    out->own = q->others;
    out->own_of_any = !of_policies;
    if (!q->reads_all_requests && (!of_policies || q->others.n > 0))
        out->submitter = q->c->who.user->id;
    if (of_user)
        out->by = q->entity->id;
    else if (q->actor_id[0] != '\0')
        out->by = q->actor_id;
    *any = (out->whole || out->policies.n > 0 || out->submitter != NULL) &&
           (out->revisions == NULL || out->n_revisions > 0) &&
           (!of_user || q->actor_id[0] == '\0' || strcmp(q->actor_id, q->entity->id) == 0);
    return CS_OK;
}

enum cs_rc activity_add_submissions(const struct activity_query *q, struct activity_page *page,
                                    struct cs_err *err)
{
    struct call *c = q->c;
    struct cs_rows rows;
    bool any = false;
    struct list_query list = {.organization = c->route.organization,
                              .since_ms = q->from_ms,
                              .before = q->before,
                              .limit = (int64_t)page->limit + 1};
    if (!activity_query_wants(q, CS_ACTIVITY_REQUESTS))
        return CS_OK;
    if (q->request != NULL) {
        if (matches_request(q))
            add_submission(c, q->request, page);
        return CS_OK;
    }
    CS_TRY(select_requests(q, &list, &any, err));
    if (!any)
        return CS_OK;
    CS_TRY(cs_schema_has(c->db, CS_FEATURE_LIST_INDEXES, c->a, &list.migrated, err));
    CS_TRY(list_query_run(c->db, &list, c->a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++) {
        struct found_request f = {0};
        const struct query_cursor at =
            activity_position(cs_cell_int(&rows, i, 1), cs_cell_text(&rows, i, 2));
        if (!activity_page_wants(page, &at))
            break;
        CS_TRY(request_open(cs_cell(&rows, i, 0), c->a, &f, err));
        add_submission(c, &f, page);
        if (i == page->limit)
            activity_page_end_at(page, &at);
    }
    return CS_OK;
}
