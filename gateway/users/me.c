/* Handles GET Me, and lists and revokes the caller's sessions; see me.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "me.h"

#include "activity/record.h"
#include "auth/sessions.h"
#include "auth/two_factor_rule.h"
#include "handlers.h"
#include "http/answer.h"
#include "instance/administrators.h"
#include "model/factors.h"
#include "requests/status.h"
#include "settings.h"

#include <string.h>

void me_set_principal(struct call *c, const struct Cs__Config__User *u,
                      const Cs__Accounts__Session *s)
{
    c->who = (struct principal){.user = u, .session = s, .key = s->session_id};
    cs__common__principal__init(&c->who.id);
    c->who.id.user_id = u->id;
    c->who.id.session_id = s->session_id;
    c->known = true;
}

static json_t *texts(char *const *list, size_t n)
{
    json_t *j = json_array();
    for (size_t i = 0; i < n; i++)
        json_array_append_new(j, json_string(list[i]));
    return j;
}

json_t *me_session(const struct call *c, const Cs__Accounts__Session *s)
{
    json_t *j =
        json_pack("{s:s,s:o,s:o,s:o,s:o,s:b,s:b}", "sessionId", s->session_id, "openedAt",
                  answer_time(s->opened_at_ms), "seenAt", answer_time(s->seen_at_ms), "endsAt",
                  answer_time(s->ends_at_ms), "openedWith", texts(s->opened_with, s->n_opened_with),
                  "strong", cs_factors_strong(s->opened_with, s->n_opened_with), "current",
                  c->who.session != NULL && strcmp(c->who.session->session_id, s->session_id) == 0);
    answer_set(j, "address", s->address);
    answer_set(j, "agent", s->agent);
    return j;
}

json_t *me_organization(struct call *c, const char *id)
{
    struct view_entity e;
    json_t *j = json_pack("{s:s}", "organizationId", id);
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION, id, false, c->a, &e,
                 NULL) == CS_OK)
        answer_set(j, "organizationName", ((const Cs__Config__Organization *)e.message)->name);
    return j;
}

static void put_person(struct call *c, json_t *j)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(c->who.user->id)};
    if (cs_db_query(c->db, "SELECT name, email FROM users_private WHERE user_id=?", v, 1, c->a,
                    &rows, NULL) != CS_OK ||
        rows.rows != 1)
        return;
    answer_set(j, "name", cs_cell_text(&rows, 0, 0));
    answer_set(j, "email", cs_cell_text(&rows, 0, 1));
}

json_t *me_document(struct call *c, const Cs__Accounts__Account *m)
{
    const Cs__Config__User *u = c->who.user;
    json_t *j = json_pack("{s:s,s:s,s:b,s:o}", "userId", u->id, "slug", u->slug, "isCi", u->is_ci,
                          "roles", texts(u->roles, u->n_roles));
    json_object_update_new(j, me_organization(c, u->organization_id));
    put_person(c, j);
    if (c->who.session != NULL) {
        json_object_set_new(j, "session", me_session(c, c->who.session));
        json_object_set_new(j, "csrfToken", json_string(session_csrf_token(c)));
    } else {
        json_t *token =
            json_pack("{s:s,s:s}", "tokenId", c->who.token->id, "name", c->who.token->name);
        if (c->who.token->expires_at_ms != 0)
            json_object_set_new(token, "expiresAt", answer_time(c->who.token->expires_at_ms));
        json_object_set_new(j, "token", token);
    }
    bool instance_administrator = false;
    if (m != NULL && c->who.session != NULL &&
        instance_administrator_check(c, m, &instance_administrator, NULL) == CS_OK &&
        instance_administrator)
        json_object_set_new(j, "instanceAdministrator", json_true());
    if (two_factor_required(c))
        json_object_set_new(j, "twoFactorRequired", json_true());
    if (!u->is_ci)
        json_object_set_new(j, "settings", settings_document(settings_read(c, u->id)));
    if (m != NULL)
        json_object_set_new(
            j, "account",
            json_pack("{s:b,s:b,s:b,s:i,s:i,s:i}", "password", m->password_hash[0] != '\0',
                      "secondFactor", account_has_second_factor(m), "authenticator",
                      m->totp_secret.len > 0, "passkeys", (int)m->n_passkeys, "recoveryCodesLeft",
                      (int)m->n_recovery_sha256, "identities", (int)m->n_identities));
    return j;
}

void handle_me(struct call *c)
{
    Cs__Accounts__Account *m = NULL;
    if (c->g->auth.sealing_keys == NULL || c->who.user->is_ci ||
        account_read(c, c->who.user->id, &m, NULL) != CS_OK)
        m = NULL; /* the rest of the response is still useful */
    answer_json(c, 200, me_document(c, m));
}

/* --- sessions -----------------------------------------------------------------------------------
 */

void handle_session_list(struct call *c)
{
    struct cs_err err = {0};
    const Cs__Accounts__Session **all = NULL;
    size_t n = 0;
    err.rc = session_list(c, c->who.user->id, &all, &n, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    json_t *list = json_array();
    for (size_t i = 0; i < n; i++)
        json_array_append_new(list, me_session(c, all[i]));
    answer_json(c, 200, json_pack("{s:o}", "sessions", list));
}

/* DELETE Sessions revokes all of the caller's sessions, or only one if the route has an id. */
static enum cs_rc revoke_sessions(struct call *c, struct cs_err *err)
{
    const Cs__Accounts__Session **all = NULL;
    size_t n = 0;
    if (c->route.request[0] == '\0')
        return session_close_all(c, c->who.user->id, NULL, err);
    CS_TRY(session_list(c, c->who.user->id, &all, &n, err));
    for (size_t i = 0; i < n; i++) {
        if (strcmp(all[i]->session_id, c->route.request) == 0)
            return session_close(c, all[i], err);
    }
    return cs_err_set(err, CS_NOT_FOUND, "session not found");
}

void handle_session_revoke(struct call *c)
{
    struct cs_err err = {0};
    err.rc = revoke_sessions(c, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    activity_record(c, CS_ACTION_SIGN_OUT, c->who.user->id,
                    c->route.request[0] == '\0' ? "all-sessions" : NULL);
    const bool own =
        c->who.session != NULL &&
        (c->route.request[0] == '\0' || strcmp(c->route.request, c->who.session->session_id) == 0);
    if (own)
        session_clear_cookie(c);
    answer_json(c, 200, json_object());
}
