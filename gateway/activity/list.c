/* Handles GET AuditEvents, the activity of the organization, of one entity or of one request.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin/entity_json.h"
#include "auth/authenticate.h"
#include "base/log.h"
#include "config/fields.h"
#include "handlers.h"
#include "http/answer.h"
#include "log_positions.h"
#include "requests/visibility.h"
#include "sources.h"

#include <string.h>
#include <strings.h>

enum { DEFAULT_LIMIT = 50 };

#define TIME_FORMAT "must be a date such as 2026-12-31 or a time such as 2026-12-31T23:59:59Z"

/* --- The query ------------------------------------------------------------------------------- */

/* Returns NULL for a parameter that is missing or empty. */
static const char *parameter(struct call *c, const char *name)
{
    const char *value = http_query(c->http, name);
    return value == NULL || value[0] == '\0' ? NULL : value;
}

static bool reject(struct call *c, const char *name, const char *why)
{
    answer_problem(c, 400, "query.value", name, "%s: %s", name, why);
    return false;
}

static bool read_range(struct call *c, struct activity_query *q)
{
    const char *cursor = parameter(c, "cursor");
    q->before = (struct query_cursor){.at_ms = INT64_MAX - 1, .id = "z"}; /* after every UUID */
    if (!query_time(parameter(c, "from"), false, &q->from_ms))
        return reject(c, "from", TIME_FORMAT);
    if (!query_time(parameter(c, "to"), true, &q->before.at_ms))
        return reject(c, "to", TIME_FORMAT);
    if (q->from_ms > q->before.at_ms)
        return reject(c, "to", "must not be earlier than 'from'");
    return cursor == NULL || query_cursor_parse(cursor, &q->before) ||
           reject(c, "cursor", "must be the 'next' value from the previous page");
}

static bool read_types(struct call *c, struct activity_query *q)
{
    const char *name = parameter(c, "kind");
    if (!cs_activity_types_parse(parameter(c, "type"), &q->types))
        return reject(c, "type",
                      "must be a comma-separated list of changes, sign-ins, accounts, keys, "
                      "requests, decisions and downloads");
    if (name == NULL)
        return true;
    const struct cs_kind *k = cs_kind_at(name);
    if (k == NULL && strcasecmp(name, "Freezes") != 0)
        return reject(
            c, "kind",
            "must be an entity kind as it appears in API routes, such as SigningPolicies");
    q->kind = k != NULL ? k->kind : CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE;
    q->types &= 1U << CS_ACTIVITY_CHANGES;
    return true;
}

static bool read_actor(struct call *c, struct activity_query *q)
{
    struct view_entity user;
    const char *slug = parameter(c, "user");
    if (slug == NULL)
        return true;
    if (view_find(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, c->route.organization, slug,
                  c->a, &user, NULL) != CS_OK)
        return reject(c, "user", "no user has this slug");
    q->actor_id = ((const Cs__Config__User *)user.message)->id;
    return true;
}

/* --- Permissions ----------------------------------------------------------------------------- */

/* Deleted entities still have their activity. */
static bool find_entity(struct call *c, const char *id, struct view_entity *out)
{
    for (size_t i = 0; cs_kind_nth(i) != NULL; i++) {
        const Cs__Config__EntityKind kind = (Cs__Config__EntityKind)cs_kind_nth(i)->kind;
        if (view_get(c->g->view, kind, id, true, c->a, out, NULL) == CS_OK)
            return strcmp(out->organization, c->route.organization) == 0;
    }
    return false;
}

/* A token that is restricted to signing policies does not open its user's account. */
static bool is_own_account(const struct call *c, const struct view_entity *e)
{
    return strcmp(e->id, c->who.user->id) == 0 &&
           (c->who.token == NULL || c->who.token->n_policy_ids == 0);
}

/* The storage for what the query is about. */
struct target {
    struct view_entity entity;
    struct found_request request;
};

/* Selects the organization, an entity or a request. Returns false after it answered the call. */
static bool read_target(struct call *c, struct target *t, struct activity_query *q)
{
    const struct subject nothing = {0};
    const char *id = parameter(c, "entity");
    if (id == NULL) {
        if (authorize(c->who.user, ACTION_READ_CONFIGURATION, &nothing))
            return true;
        answer_problem(c, 403, "not_allowed", NULL,
                       "viewing the organization's activity requires an administrator role or the "
                       "Global reader role");
        return false;
    }
    if (cs_uuid_parse(id, c->route.request, NULL) != CS_OK)
        return reject(c, "entity", "must be the id of an entity or of a signing request");
    if (!find_entity(c, c->route.request, &t->entity)) {
        q->request = &t->request;
        return request_load(c, &t->request);
    }
    q->entity = &t->entity;
    if (entity_visible(c, q->entity) || is_own_account(c, q->entity))
        return true;
    answer_forbidden(c);
    return false;
}

static bool covers_policy(const struct activity_query *q, const struct view_entity *policy)
{
    return q->entity == NULL || activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_USER) ||
           activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE) ||
           strcmp(policy->id, q->entity->id) == 0 || strcmp(policy->parent, q->entity->id) == 0;
}

static enum cs_rc classify_policies(struct call *c, struct activity_query *q, struct cs_err *err)
{
    struct view_entity *all = NULL;
    size_t n = 0;
    CS_TRY(view_list(c->g->view, c->route.organization,
                     CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, c->a, &all, &n, err));
    const char **readable = cs_arena_alloc(c->a, (n + 1) * sizeof(*readable));
    const char **others = cs_arena_alloc(c->a, (n + 1) * sizeof(*others));
    if (readable == NULL || others == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n; i++) {
        if (!covers_policy(q, &all[i]))
            continue;
        if (may_read_requests_of(c, &all[i]))
            readable[q->readable.n++] = all[i].id;
        else
            others[q->others.n++] = all[i].id;
    }
    q->readable.of = readable;
    q->others.of = others;
    return CS_OK;
}

/* --- The response ---------------------------------------------------------------------------- */

static enum cs_rc fill_page(struct activity_query *q, struct activity_page *page,
                            struct cs_err *err)
{
    const struct subject nothing = {0};
    struct call *c = q->c;
    if (q->request != NULL && q->request->r == NULL)
        return CS_OK; /* the scheduler has not recorded the request yet */
    q->reads_users = authorize(c->who.user, ACTION_READ_PEOPLE, &nothing);
    q->reads_all_requests = authorize(c->who.user, ACTION_READ, &nothing);
    CS_TRY(call_take_db(c, err));
    if (q->request == NULL)
        CS_TRY(classify_policies(c, q, err));
    CS_TRY(activity_add_submissions(q, page, err));
    CS_TRY(activity_add_actions(q, page, err));
    CS_TRY(activity_add_keys(q, page, err));
    return activity_add_changes(q, page, err);
}

/* Returns false if the audit log could not be searched. */
static bool add_log_positions(struct call *c, const struct activity_page *page)
{
    struct cs_err err = {0};
    struct log_position wanted[ACTIVITY_PAGE_MAX];
    for (size_t i = 0; i < page->n; i++)
        wanted[i] = (struct log_position){.key = page->entries[i].key,
                                          .event_id = page->entries[i].event_id,
                                          .at_ms = page->entries[i].position.at_ms};
    call_release_db(c);
    const bool searched = page->n == 0 || log_positions_find(c, wanted, page->n, &err) == CS_OK;
    if (!searched)
        cs_log_info("activity.log", CS_KERR(&err));
    for (size_t i = 0; i < page->n; i++) {
        if (wanted[i].found)
            json_object_set_new(page->entries[i].json, "leaf",
                                json_integer((json_int_t)wanted[i].leaf));
    }
    return searched;
}

static void answer_page(struct call *c, const struct activity_page *page)
{
    const char *log = parameter(c, "log");
    char next[QUERY_CURSOR_TEXT] = "";
    json_t *events = json_array();
    json_t *j = json_pack("{s:o}", "events", events);
    if (log != NULL && strcmp(log, "true") == 0 && !add_log_positions(c, page))
        json_object_set_new(j, "logUnavailable", json_true());
    for (size_t i = 0; i < page->n; i++)
        json_array_append(events, page->entries[i].json);
    if (page->more)
        query_cursor_format(&page->last, next);
    answer_set(j, "next", next);
    answer_json(c, 200, j);
}

void handle_audit_events(struct call *c)
{
    struct cs_err err = {0};
    struct target target;
    struct activity_query q = {.c = c, .actor_id = ""};
    int64_t limit = DEFAULT_LIMIT;
    if (!read_target(c, &target, &q) || !read_range(c, &q) || !read_types(c, &q) ||
        !read_actor(c, &q))
        return;
    if (!query_number(parameter(c, "limit"), 1, ACTIVITY_PAGE_MAX, DEFAULT_LIMIT, &limit)) {
        reject(c, "limit", "must be a number from 1 to 200");
        return;
    }
    struct activity_page *page = cs_arena_alloc(c->a, sizeof(*page));
    if (page == NULL) {
        answer_later(c, "out of memory");
        return;
    }
    page->limit = (size_t)limit;
    err.rc = fill_page(&q, page, &err);
    if (err.rc == CS_OK)
        answer_page(c, page);
    else
        answer_error(c, &err);
    activity_page_done(page);
}
