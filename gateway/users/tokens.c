/* Creates, lists, rotates and revokes API tokens. A secret is shown only once.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin/change_apply.h"
#include "admin/entity_build.h"
#include "admin/entity_json.h"
#include "auth/token_usage.h"
#include "base/clock.h"
#include "base/str.h"
#include "codec/json_members.h"
#include "core/authorize.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/json_fields.h"

#include <string.h>

enum { MOST_HOURS = 24 * 90 };
#define HOUR_MS INT64_C(3600000)

static json_t *texts(char *const *list, size_t n)
{
    json_t *j = json_array();
    for (size_t i = 0; i < n; i++)
        json_array_append_new(j, json_string(list[i]));
    return j;
}

/* Returns the token's policies as "project/policy", the form used to create it. */
static json_t *policies_of(struct call *c, const Cs__Config__Token *t)
{
    json_t *j = json_array();
    for (size_t i = 0; i < t->n_policy_ids; i++) {
        struct view_entity e;
        if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, t->policy_ids[i],
                     true, c->a, &e, NULL) != CS_OK)
            continue;
        const char *project = entity_project(c, &e);
        const char *name = cs_arena_printf(c->a, "%s/%s", project == NULL ? "" : project, e.slug);
        json_array_append_new(j, json_string(name == NULL ? "" : name));
    }
    return j;
}

static json_t *describe(struct call *c, const Cs__Config__Token *t, const json_t *last_uses)
{
    const int64_t used = cs_json_integer(last_uses, t->id);
    json_t *j = json_pack("{s:s,s:s,s:s,s:b}", "tokenId", t->id, "name", t->name, "userId",
                          t->user_id, "revoked", t->revoked);
    if (t->expires_at_ms != 0)
        json_object_set_new(j, "expiresAt", answer_time(t->expires_at_ms));
    if (used != 0)
        json_object_set_new(j, "lastUsedAt", answer_time(used));
    if (t->former_until_ms > cs_now_ms())
        json_object_set_new(j, "formerUntil", answer_time(t->former_until_ms));
    if (t->n_policy_ids > 0)
        json_object_set_new(j, "policies", policies_of(c, t));
    if (t->n_networks > 0)
        json_object_set_new(j, "networks", texts(t->networks, t->n_networks));
    return j;
}

/* Lists the caller's own tokens, or all tokens if the caller may read or manage users. */
void handle_token_list(struct call *c)
{
    const struct subject nothing = {0};
    struct cs_err err = {0};
    struct view_entity *all = NULL;
    size_t n = 0;
    const bool sees_all = authorize(c->who.user, ACTION_CHANGE_PEOPLE, &nothing) ||
                          authorize(c->who.user, ACTION_READ_PEOPLE, &nothing);
    json_t *tokens = json_array();
    json_t *last_uses = call_take_db(c, NULL) == CS_OK ? token_usage_last(c) : NULL;
    err.rc = view_list(c->g->view, c->route.organization, CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN,
                       c->a, &all, &n, &err);
    for (size_t i = 0; i < n && err.rc == CS_OK; i++) {
        const Cs__Config__Token *t = (const Cs__Config__Token *)all[i].message;
        if (!all[i].deleted && (sees_all || strcmp(t->user_id, c->who.user->id) == 0))
            json_array_append_new(tokens, describe(c, t, last_uses));
    }
    json_decref(last_uses);
    if (err.rc == CS_OK) {
        answer_json(c, 200, json_pack("{s:o}", "tokens", tokens));
        return;
    }
    json_decref(tokens);
    answer_error(c, &err);
}

/* Builds and applies the token's definition. A new secret is left in 'b'. Returns false after it
 * answered the call. */
static bool apply_definition(struct call *c, const struct cs_org_token *definition,
                             int64_t renews_until_ms, struct entity_build *b, bool *sent)
{
    struct cs_err err = {0};
    struct changes *ch = changes_new(c);
    if (ch == NULL)
        return false;
    err.rc = entity_build_begin(c, ch, b, &err);
    b->b.renews_token_until_ms = renews_until_ms;
    if (err.rc == CS_OK)
        err.rc = cs_build_entity(&b->b, cs_kind_of(CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN),
                                 c->route.organization, definition, &err);
    if (err.rc != CS_OK)
        entity_answer_error(c, cs_kind_of(CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN), definition,
                            b->b.at, &err);
    const bool made = err.rc == CS_OK && changes_apply(c, ch, sent);
    json_decref(ch->errors);
    return made;
}

static const char *owner_of(struct call *c, const char *user_id)
{
    struct view_entity e;
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, user_id, false, c->a, &e,
                 NULL) != CS_OK ||
        strcmp(e.organization, c->route.organization) != 0)
        return NULL;
    return ((const Cs__Config__User *)e.message)->slug;
}

static void read_texts(struct json_fields *f, const char *name, struct cs_org_texts *out)
{
    bool present = false;
    size_t n = 0;
    char **list = json_fields_texts(f, name, CS_ORG_MAX, &n, &present);
    for (size_t i = 0; present && i < n; i++)
        out->list[out->n++] = list[i];
}

static void answer_secret(struct call *c, const struct entity_build *b, const char *name,
                          const char *user_id, bool sent)
{
    answer_json(c, sent ? 201 : 202,
                json_pack("{s:s,s:s,s:s,s:s,s:b}", "tokenId", b->changes->list[0]->entity_id,
                          "name", name, "userId", user_id, "token",
                          b->secret == NULL ? "" : b->secret, "pending", !sent));
}

void handle_token_create(struct call *c)
{
    struct json_fields f = {.c = c};
    struct entity_build b;
    struct view_entity e;
    bool sent = false;
    char until[CS_TIME_TEXT];
    const char *name = json_fields_text(&f, "name", 100, true);
    const char *user_id = json_fields_id(&f, "userId", false);
    const int64_t expires = json_fields_time(&f, "expiresAt");
    if (user_id == NULL)
        user_id = c->who.user->id;
    struct cs_org_token *definition = cs_arena_alloc(c->a, sizeof(*definition));
    if (definition == NULL) {
        answer_later(c, "out of memory");
        return;
    }
    definition->user = owner_of(c, user_id);
    definition->name = name;
    if (expires != 0) {
        cs_time_format(expires, until);
        definition->expires = until;
    }
    if (definition->user == NULL)
        json_fields_error(&f, "userId", "user not found");
    if (name != NULL && !cs_slug_valid(name))
        json_fields_error(&f, "name", "must be 1 to 100 characters from a-z 0-9 . _ -");
    if (expires != 0 && expires <= cs_now_ms())
        json_fields_error(&f, "expiresAt", "must be in the future");
    if (name != NULL && view_find(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN, user_id, name,
                                  c->a, &e, NULL) == CS_OK)
        json_fields_error(&f, "name",
                          ((const Cs__Config__Token *)e.message)->revoked
                              ? "a revoked API token had the name '%s'; choose a different name to "
                                "keep the audit log unambiguous"
                              : "an API token named '%s' already exists; choose a different name",
                          name);
    read_texts(&f, "policies", &definition->policies);
    read_texts(&f, "networks", &definition->networks);
    if (json_fields_finish(&f) && apply_definition(c, definition, 0, &b, &sent))
        answer_secret(c, &b, name, user_id, sent);
}

/* Loads the token that the route names, and its definition. Returns false after it answered the
 * call. */
static bool load_token(struct call *c, struct view_entity *e, struct cs_org_token *definition)
{
    struct cs_err err = {0};
    struct entity_build b;
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN, c->route.request, false, c->a,
                 e, NULL) != CS_OK ||
        strcmp(e->organization, c->route.organization) != 0) {
        answer_forbidden(c);
        return false;
    }
    const struct cs_build_head head = {.kind = (int)e->kind, .id = e->id, .body = e->body};
    err.rc = definition == NULL ? CS_NOMEM : entity_build_begin(c, NULL, &b, &err);
    if (err.rc == CS_OK)
        err.rc = cs_build_export(&b.b, &head, definition, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}

/* Rotates the secret. The old one stays valid for overlapHours, so that clients can switch. */
void handle_token_rotate(struct call *c)
{
    struct json_fields f = {.c = c};
    struct entity_build b;
    struct view_entity e;
    bool sent = false;
    struct cs_org_token *definition = cs_arena_alloc(c->a, sizeof(*definition));
    const int64_t hours = json_fields_number(&f, "overlapHours", 0, MOST_HOURS, 24);
    if (!json_fields_finish(&f) || !load_token(c, &e, definition))
        return;
    const Cs__Config__Token *t = (const Cs__Config__Token *)e.message;
    if (t->revoked)
        answer_problem(c, 409, "token.revoked", NULL,
                       "this API token was revoked; create a new one");
    else if (apply_definition(c, definition, cs_now_ms() + hours * HOUR_MS, &b, &sent))
        answer_secret(c, &b, t->name, t->user_id, sent);
}

void handle_token_revoke(struct call *c)
{
    struct entity_build b;
    struct view_entity e;
    bool sent = false;
    struct cs_org_token *definition = cs_arena_alloc(c->a, sizeof(*definition));
    if (!load_token(c, &e, definition))
        return;
    if (definition->revoked) {
        answer_json(c, 200, json_object());
        return;
    }
    definition->revoked = true;
    if (apply_definition(c, definition, 0, &b, &sent))
        answer_json(c, sent ? 200 : 202, json_object());
}
