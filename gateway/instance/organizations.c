/* Lets instance administrators list and create organizations. They see each organization's name,
 * slug and creation time, and none of its data.
 * SPDX-License-Identifier: Apache-2.0 */
#include "administrators.h"
#include "auth/password_links.h"
#include "base/log.h"
#include "handlers.h"
#include "http/answer.h"
#include "new_organization.h"
#include "storage/instance_queries.h"

#include <string.h>

/* The routes also require a session, because an organization's administrator can create API tokens
 * for its users. Returns false after it answered the call. */
static bool require_instance_administrator(struct call *c)
{
    struct cs_err err = {0};
    Cs__Accounts__Account *m = NULL;
    bool has_role = false;
    if (account_read(c, c->who.user->id, &m, &err) != CS_OK ||
        instance_administrator_check(c, m, &has_role, &err) != CS_OK)
        answer_error(c, &err);
    else if (!has_role)
        answer_problem(c, 403, "not_allowed", NULL,
                       "managing organizations requires the Instance administrator role, which an "
                       "operator grants");
    return has_role;
}

/* Returns the organization's only user if that user has never set up an account, or else NULL. */
static const Cs__Config__User *pending_administrator(struct call *c,
                                                     const struct organization_row *row)
{
    Cs__Accounts__Account *m = NULL;
    const Cs__Config__User *u =
        row->only_user_id[0] == '\0' ? NULL : account_user(c, row->only_user_id);
    if (u == NULL || account_read(c, u->id, &m, NULL) != CS_OK)
        return NULL;
    return m->password_hash[0] == '\0' && m->n_identities == 0 ? u : NULL;
}

void handle_organization_list(struct call *c)
{
    struct cs_err err = {0};
    const struct organization_row *rows = NULL;
    size_t n = 0;
    if (!require_instance_administrator(c))
        return;
    if (instance_query_organizations(c->db, c->a, &rows, &n, &err) != CS_OK) {
        answer_error(c, &err);
        return;
    }
    json_t *list = json_array();
    for (size_t i = 0; i < n; i++) {
        struct view_entity e;
        if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION, rows[i].id, false,
                     c->a, &e, NULL) != CS_OK)
            continue; /* it is not on cs.config yet */
        const Cs__Config__Organization *o = (const Cs__Config__Organization *)e.message;
        json_array_append_new(
            list, json_pack("{s:s,s:s,s:s,s:o,s:b}", "organizationId", rows[i].id,
                            "organizationSlug", o->slug, "organizationName", o->name, "createdAt",
                            answer_time(rows[i].created_at_ms), "awaitsAdministrator",
                            pending_administrator(c, &rows[i]) != NULL));
    }
    answer_json(c, 200, json_pack("{s:o}", "organizations", list));
}

static enum cs_rc invite(struct call *c, const Cs__Config__User *u, int64_t *until_ms,
                         struct cs_err *err)
{
    const struct password_link_options o = {.user = u, .invitation = true};
    CS_TRY(call_take_db(c, err));
    return password_link_send(c, &o, until_ms, err);
}

void handle_organization_create(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    struct new_organization o = {0};
    int64_t until_ms = 0;
    if (!require_instance_administrator(c))
        return;
    new_organization_read(&f, &o);
    if (!json_fields_finish(&f))
        return;
    if (new_organization_build(c, &o, &err) != CS_OK ||
        new_organization_lock_and_store(c, &o, &c->who.id, &err) != CS_OK) {
        new_organization_answer_error(c, &err);
        return;
    }
    const bool applied = new_organization_wait(c, &o);
    json_t *j = json_pack("{s:s,s:b}", "organizationId", o.id, "pending", !applied);
    /* The organization exists now, so a failed invitation must not make the call fail. */
    if (applied && invite(c, o.user, &until_ms, &err) == CS_OK)
        json_object_set_new(j, "invitedUntil", answer_time(until_ms));
    else if (applied)
        cs_log_warn("organization.not_invited", CS_KS("organization", o.slug), CS_KERR(&err));
    answer_json(c, applied ? 201 : 202, j);
}

static enum cs_rc invite_again(struct call *c, int64_t *until_ms, struct cs_err *err)
{
    const struct organization_row *rows = NULL;
    size_t n = 0;
    CS_TRY(instance_query_organizations(c->db, c->a, &rows, &n, err));
    for (size_t i = 0; i < n; i++) {
        if (strcmp(rows[i].id, c->route.request) != 0)
            continue;
        const Cs__Config__User *u = pending_administrator(c, &rows[i]);
        if (u != NULL)
            return invite(c, u, until_ms, err);
        return cs_err_code(err, CS_CONFLICT, "organization.active",
                           "this organization is in use, so only its own administrators can "
                           "invite users");
    }
    return cs_err_set(err, CS_NOT_FOUND, "organization not found");
}

void handle_organization_invite(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    int64_t until_ms = 0;
    if (!require_instance_administrator(c) || !json_fields_finish(&f))
        return;
    if (invite_again(c, &until_ms, &err) == CS_OK)
        answer_json(c, 202, json_pack("{s:o}", "invitedUntil", answer_time(until_ms)));
    else
        answer_error(c, &err);
}
