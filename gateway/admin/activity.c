/* Handles GET Activity, which lists configuration changes for the organization or for one
 * entity.
 * SPDX-License-Identifier: Apache-2.0 */
#include "change_diff.h"
#include "config/fields.h"
#include "core/authorize.h"
#include "core/query.h"
#include "entity_json.h"
#include "handlers.h"
#include "http/answer.h"

#include <string.h>
#include <strings.h>

enum { PAGE = 50, MOST = 100 };

static bool reject_query(struct call *c, const char *field, const char *what)
{
    answer_problem(c, 400, "query.value", field, "%s: %s", field, what);
    return false;
}

static bool read_author(struct call *c, struct change_diff_query *q)
{
    struct view_entity e;
    const char *slug = http_query(c->http, "user");
    if (slug == NULL || *slug == '\0')
        return true;
    if (view_find(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, c->route.organization, slug,
                  c->a, &e, NULL) != CS_OK)
        return reject_query(c, "user", "no user has this slug");
    q->user_id = cs_arena_strdup(c->a, e.id);
    return q->user_id != NULL || reject_query(c, "user", "out of memory");
}

static bool read_kind(struct call *c, struct change_diff_query *q)
{
    const char *name = http_query(c->http, "kind");
    const struct cs_kind *k = name == NULL ? NULL : cs_kind_at(name);
    if (name == NULL || *name == '\0')
        return true;
    q->kind = k != NULL                          ? k->kind
              : strcasecmp(name, "freezes") == 0 ? CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE
                                                 : 0;
    return q->kind != 0 ||
           reject_query(
               c, "kind",
               "must be an entity kind as it appears in API routes, such as SigningPolicies");
}

static bool read_query(struct call *c, struct change_diff_query *q)
{
    const char *log = http_query(c->http, "log");
    int64_t limit = PAGE;
    if (!query_number(http_query(c->http, "limit"), 1, MOST, PAGE, &limit))
        return reject_query(c, "limit", "must be a number from 1 to 100");
    if (!query_time(http_query(c->http, "from"), false, &q->from_ms))
        return reject_query(
            c, "from", "must be a date such as 2026-12-31 or a time such as 2026-12-31T23:59:59Z");
    if (!query_time(http_query(c->http, "to"), true, &q->to_ms))
        return reject_query(
            c, "to", "must be a date such as 2026-12-31 or a time such as 2026-12-31T23:59:59Z");
    q->limit = (size_t)limit;
    q->cursor = http_query(c->http, "cursor");
    q->log = log != NULL && strcmp(log, "true") == 0 && q->entity_id != NULL;
    return read_author(c, q) && read_kind(c, q);
}

/* Lists the changes of one entity, or of all entities if 'entity_id' is NULL. */
static void answer_changes(struct call *c, const char *entity_id)
{
    struct cs_err err = {0};
    struct change_diff_query q = {.entity_id = entity_id, .limit = PAGE};
    json_t *changes = NULL;
    const char *next = NULL;
    if (!read_query(c, &q))
        return;
    err.rc = change_diff_list(c, &q, &changes, &next, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    json_t *j = json_pack("{s:o}", "changes", changes);
    answer_set(j, "next", next);
    answer_json(c, 200, j);
}

void handle_activity(struct call *c)
{
    const struct subject nothing = {0};
    if (authorize(c->who.user, ACTION_READ_CONFIGURATION, &nothing))
        answer_changes(c, NULL);
    else
        answer_problem(c, 403, "not_allowed", NULL,
                       "viewing configuration changes requires an administrator role or the Global "
                       "reader role");
}

void handle_entity_activity(struct call *c)
{
    struct view_entity e;
    if (entity_find(c, &e))
        answer_changes(c, e.id);
}
