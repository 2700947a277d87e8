/* Lists, creates, changes, invites, disables and erases users.
 * SPDX-License-Identifier: Apache-2.0 */
#include "activity/record.h"
#include "activity/rows.h"
#include "admin/change_apply.h"
#include "admin/change_diff.h"
#include "admin/change_permissions.h"
#include "admin/entity_build.h"
#include "admin/entity_json.h"
#include "auth/accounts.h"
#include "auth/password_links.h"
#include "auth/sessions.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/str.h"
#include "core/authorize.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/json_fields.h"

#include <string.h>

enum { NAME = 200, ADDRESS = 254 };

/* --- showing ------------------------------------------------------------------------------------
 */

static const char *slug_of(struct call *c, const char *user_id)
{
    struct view_entity e;
    if (user_id[0] == '\0' || view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, user_id,
                                       true, c->a, &e, NULL) != CS_OK)
        return "";
    return ((const Cs__Config__User *)e.message)->slug;
}

static json_t *describe(struct call *c, const Cs__Config__User *u,
                        const struct cs_org_user *definition)
{
    json_t *roles = json_array();
    for (size_t i = 0; i < u->n_roles; i++)
        json_array_append_new(roles, json_string(u->roles[i]));
    json_t *j =
        json_pack("{s:s,s:s,s:b,s:b,s:b,s:o}", "userId", u->id, "slug", u->slug, "isCi", u->is_ci,
                  "disabled", u->disabled, "forgotten", u->forgotten, "roles", roles);
    answer_set(j, "responsible", slug_of(c, u->responsible_user_id));
    answer_set(j, "name", definition->name);
    answer_set(j, "email", definition->email);
    return j;
}

/* Adds the two-factor state, the last sign-in and the expiry of an open invitation. An account row
 * that no gateway sealed is ignored. */
static void put_account(struct call *c, const Cs__Config__User *u, json_t *j)
{
    Cs__Accounts__Account *m = NULL;
    bool recorded = false;
    int64_t signed_in_ms = 0;
    if (c->g->auth.sealing_keys == NULL || u->is_ci || u->forgotten ||
        account_read(c, u->id, &m, NULL) != CS_OK)
        return;
    json_object_set_new(j, "secondFactor", json_boolean(account_has_second_factor(m)));
    if (!u->disabled && m->invited_until_s * 1000 > cs_now_ms())
        json_object_set_new(j, "invitedUntil", answer_time(m->invited_until_s * 1000));
    if (activity_rows_available(c->g, c->db, c->a, &recorded, NULL) == CS_OK && recorded &&
        activity_rows_last_sign_in(c->db, u->id, c->a, &signed_in_ms, NULL) == CS_OK &&
        signed_in_ms != 0)
        json_object_set_new(j, "lastSignInAt", answer_time(signed_in_ms));
}

/* Fills *out with the user's current definition, as organization.yaml would have it. */
static enum cs_rc load_definition(struct call *c, const Cs__Config__User *u,
                                  struct cs_org_user *out, struct cs_err *err)
{
    struct cs_rows rows;
    const char *responsible = slug_of(c, u->responsible_user_id);
    const struct cs_value v[] = {CS_VT(u->id)};
    CS_TRY(call_take_db(c, err));
    CS_TRY(cs_db_query(c->db, "SELECT name, email FROM users_private WHERE user_id=?", v, 1, c->a,
                       &rows, err));
    *out = (struct cs_org_user){.slug = u->slug,
                                .name = rows.rows == 1 ? cs_cell_text(&rows, 0, 0) : "",
                                .email = rows.rows == 1 ? cs_cell_text(&rows, 0, 1) : "",
                                .ci = u->is_ci,
                                .responsible = responsible[0] == '\0' ? NULL : responsible,
                                .disabled = u->disabled,
                                .forgotten = u->forgotten};
    if (out->email[0] == '\0')
        out->email = NULL;
    for (size_t i = 0; i < u->n_roles && i < CS_ORG_MAX; i++)
        out->roles.list[out->roles.n++] = u->roles[i];
    return CS_OK;
}

static void list(struct call *c)
{
    struct cs_err err = {0};
    struct view_entity *all = NULL;
    size_t n = 0;
    json_t *users = json_array();
    struct cs_org_user *definition = cs_arena_alloc(c->a, sizeof(*definition));
    err.rc = definition == NULL
                 ? CS_NOMEM
                 : view_list(c->g->view, c->route.organization,
                             CS__CONFIG__ENTITY_KIND__ENTITY_USER, c->a, &all, &n, &err);
    for (size_t i = 0; i < n && err.rc == CS_OK; i++) {
        const Cs__Config__User *u = (const Cs__Config__User *)all[i].message;
        if (all[i].deleted)
            continue;
        err.rc = load_definition(c, u, definition, &err);
        if (err.rc != CS_OK)
            continue;
        json_t *one = describe(c, u, definition);
        json_object_set_new(one, "revision", json_integer((json_int_t)all[i].revision));
        json_array_append_new(users, one);
        put_account(c, u, one);
    }
    if (err.rc == CS_OK) {
        answer_json(c, 200, json_pack("{s:o}", "users", users));
        return;
    }
    json_decref(users);
    answer_error(c, &err);
}

/* --- changing -----------------------------------------------------------------------------------
 */

/* Builds and applies the definition. Returns false after it answered with an error or with 202. */
static bool apply_definition(struct call *c, const struct cs_org_user *definition,
                             struct view_entity *out, bool *sent)
{
    struct cs_err err = {0};
    struct entity_build b;
    struct changes *ch = changes_new(c);
    if (ch == NULL)
        return false;
    err.rc = entity_build_begin(c, ch, &b, &err);
    if (err.rc == CS_OK)
        err.rc = cs_build_entity(&b.b, cs_kind_of(CS__CONFIG__ENTITY_KIND__ENTITY_USER),
                                 c->route.organization, definition, &err);
    if (err.rc != CS_OK)
        entity_answer_error(c, cs_kind_of(CS__CONFIG__ENTITY_KIND__ENTITY_USER), definition, b.b.at,
                            &err);
    bool made = err.rc == CS_OK && changes_apply(c, ch, sent);
    json_decref(ch->errors);
    if (made && view_find(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, c->route.organization,
                          definition->slug, c->a, out, NULL) != CS_OK) {
        answer_json(c, 202, json_pack("{s:b}", "pending", 1)); /* Kafka is unavailable */
        made = false;
    }
    return made;
}

static void read_roles(struct json_fields *f, struct cs_org_user *definition)
{
    bool present = false;
    size_t n = 0;
    char **roles = json_fields_texts(f, "roles", CS_ORG_MAX, &n, &present);
    if (!present)
        return;
    definition->roles.n = 0;
    for (size_t i = 0; i < n; i++)
        definition->roles.list[definition->roles.n++] = roles[i];
}

static bool send_invitation(struct call *c, const Cs__Config__User *u, bool resets, int64_t *until)
{
    struct cs_err err = {0};
    const struct password_link_options o = {
        .user = u, .invitation = true, .resets_second_factor = resets};
    err.rc = call_take_db(c, &err);
    if (err.rc == CS_OK)
        err.rc = password_link_send(c, &o, until, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else
        cs_log_info("account.invited", CS_KS("user", u->slug), CS_KS("by", c->who.user->slug));
    return err.rc == CS_OK;
}

static void answer_user(struct call *c, unsigned status, const struct view_entity *e)
{
    struct cs_err err = {0};
    struct cs_org_user *definition = cs_arena_alloc(c->a, sizeof(*definition));
    const Cs__Config__User *u = (const Cs__Config__User *)e->message;
    err.rc = definition == NULL ? CS_NOMEM : load_definition(c, u, definition, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    json_t *j = describe(c, u, definition);
    json_object_set_new(j, "revision", json_integer((json_int_t)e->revision));
    put_account(c, u, j);
    change_diff_set_etag(c, e);
    answer_json(c, status, j);
}

static void create_user(struct call *c)
{
    struct json_fields f = {.c = c};
    struct view_entity e;
    int64_t until = 0;
    bool sent = false;
    struct cs_org_user *definition = cs_arena_alloc(c->a, sizeof(*definition));
    if (definition == NULL) {
        answer_later(c, "out of memory");
        return;
    }
    definition->slug = json_fields_text(&f, "slug", 100, true);
    definition->name = json_fields_text(&f, "name", NAME, true);
    definition->ci = json_fields_boolean(&f, "isCi", false);
    definition->email = json_fields_text(&f, "email", ADDRESS, !definition->ci);
    definition->responsible = json_fields_text(&f, "responsible", 100, definition->ci);
    const bool invites =
        json_fields_boolean(&f, "invite", !definition->ci && c->g->auth.sealing_keys != NULL);
    read_roles(&f, definition);
    if (definition->slug != NULL && !cs_slug_valid(definition->slug))
        json_fields_error(&f, "slug", "must be 1 to 100 characters from a-z 0-9 . _ -");
    if (definition->slug != NULL &&
        view_find(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, c->route.organization,
                  definition->slug, c->a, &e, NULL) == CS_OK)
        json_fields_error(&f, "slug", "user '%s' already exists", definition->slug);
    if (invites && definition->ci)
        json_fields_error(&f, "invite", "a CI user cannot sign in");
    if (!json_fields_finish(&f) || !apply_definition(c, definition, &e, &sent))
        return;
    if (!invites || send_invitation(c, (const Cs__Config__User *)e.message, false, &until))
        answer_user(c, 201, &e);
}

/* An erased user has no name, address or roles. */
static void erase_definition(struct cs_org_user *definition)
{
    definition->name = NULL;
    definition->email = NULL;
    definition->roles.n = 0;
    definition->forgotten = true;
}

/* The owner of an enabled CI user cannot be erased. Without an owner on record, nothing would stop
 * the former owner from approving that CI user's requests. */
static bool check_owns_no_ci_user(struct call *c, const char *user_id)
{
    struct cs_err err = {0};
    struct view_entity *all = NULL;
    size_t n = 0;
    err.rc = view_list(c->g->view, c->route.organization, CS__CONFIG__ENTITY_KIND__ENTITY_USER,
                       c->a, &all, &n, &err);
    for (size_t i = 0; i < n && err.rc == CS_OK; i++) {
        const Cs__Config__User *u = (const Cs__Config__User *)all[i].message;
        if (!u->disabled && !u->forgotten && strcmp(u->responsible_user_id, user_id) == 0)
            err.rc = cs_err_code(
                &err, CS_CONFLICT, "user.responsible",
                "this user is the owner of CI user '%s'; assign another owner first", u->slug);
    }
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}

/* Only the given members change. Signing policies contain a hash of each approver's address, so
 * a new address gives them a new revision. */
static void update_user(struct call *c, const struct view_entity *is)
{
    const Cs__Config__User *u = (const Cs__Config__User *)is->message;
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    struct view_entity e;
    bool sent = false;
    struct cs_org_user *definition = cs_arena_alloc(c->a, sizeof(*definition));
    err.rc = definition == NULL ? CS_NOMEM : load_definition(c, u, definition, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    const char *name = json_fields_text(&f, "name", NAME, false);
    const char *email = json_fields_text(&f, "email", ADDRESS, false);
    const char *responsible = json_fields_text(&f, "responsible", 100, false);
    definition->name = name == NULL ? definition->name : name;
    definition->email = email == NULL ? definition->email : email;
    definition->responsible = responsible == NULL ? definition->responsible : responsible;
    definition->disabled = json_fields_boolean(&f, "disabled", definition->disabled);
    read_roles(&f, definition);
    if (u->forgotten)
        json_fields_error(&f, "disabled",
                          "a user whose personal data was erased cannot be enabled again");
    const bool forgets = json_fields_boolean(&f, "forgotten", false);
    if (forgets)
        erase_definition(definition);
    if (!json_fields_finish(&f) || (forgets && !check_owns_no_ci_user(c, u->id)) ||
        !change_diff_check_if_match(c, is) || !apply_definition(c, definition, &e, &sent))
        return;
    if ((definition->disabled || definition->forgotten) && c->g->auth.sealing_keys != NULL)
        cs_ignore(session_close_all(c, u->id, NULL, NULL),
                  "sessions of a disabled user are rejected anyway");
    answer_user(c, 200, &e);
}

static void withdraw(struct call *c, const Cs__Config__User *u)
{
    struct cs_err err = {0};
    const char *why = change_permissions_check_user(c, u);
    if (why != NULL) {
        answer_problem(c, 403, "not_allowed", NULL, "%s", why);
        return;
    }
    err.rc = call_take_db(c, &err);
    if (err.rc == CS_OK && c->g->auth.sealing_keys != NULL)
        err.rc = password_link_revoke(c, u->id, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    activity_record(c, CS_ACTION_INVITATION_REVOKED, u->id, NULL);
    cs_log_info("account.withdrawn", CS_KS("user", u->slug), CS_KS("by", c->who.user->slug));
    answer_json(c, 200, json_object());
}

static void invite(struct call *c, const Cs__Config__User *u)
{
    struct json_fields f = {.c = c};
    int64_t until = 0;
    const char *why = change_permissions_check_user(c, u);
    const bool resets = json_fields_boolean(&f, "resetSecondFactor", false);
    if (!json_fields_finish(&f))
        return;
    if (why != NULL)
        answer_problem(c, 403, "not_allowed", NULL, "%s", why);
    else if (u->is_ci || u->disabled)
        answer_problem(c, 409, "account.nobody", NULL,
                       "CI users and disabled users cannot sign in");
    else if (c->g->auth.sealing_keys == NULL)
        answer_problem(c, 403, "session.off", NULL,
                       "sign-in is disabled because the gateway's accounts.key is not set");
    else if (send_invitation(c, u, resets, &until))
        answer_json(c, 202, json_pack("{s:o}", "invitedUntil", answer_time(until)));
}

/* Every route in this file needs this permission. Returns false after it answered the call. */
static bool check_may_read_users(struct call *c)
{
    const struct subject nothing = {0};
    if (authorize(c->who.user, ACTION_READ_PEOPLE, &nothing))
        return true;
    answer_problem(c, 403, "not_allowed", NULL,
                   "viewing users requires the Global administrator, User administrator or Global "
                   "reader role");
    return false;
}

/* Finds the user in the path, if the caller may read users. Returns false after it answered the
 * call. */
static bool find_user_in_path(struct call *c, struct view_entity *out)
{
    if (!check_may_read_users(c))
        return false;
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, c->route.request, false, c->a,
                 out, NULL) != CS_OK ||
        strcmp(out->organization, c->route.organization) != 0) {
        answer_forbidden(c);
        return false;
    }
    return true;
}

void handle_user_list(struct call *c)
{
    if (check_may_read_users(c))
        list(c);
}

void handle_user_create(struct call *c)
{
    if (check_may_read_users(c))
        create_user(c);
}

void handle_user_get(struct call *c)
{
    struct view_entity e;
    if (find_user_in_path(c, &e))
        answer_user(c, 200, &e);
}

void handle_user_update(struct call *c)
{
    struct view_entity e;
    if (find_user_in_path(c, &e))
        update_user(c, &e);
}

void handle_invitation_send(struct call *c)
{
    struct view_entity e;
    if (find_user_in_path(c, &e))
        invite(c, (const Cs__Config__User *)e.message);
}

void handle_invitation_withdraw(struct call *c)
{
    struct view_entity e;
    if (find_user_in_path(c, &e))
        withdraw(c, (const Cs__Config__User *)e.message);
}
