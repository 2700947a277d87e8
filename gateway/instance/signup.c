/* Creates an organization and its first account from a first-run link or a registration link.
 * SPDX-License-Identifier: Apache-2.0 */
#include "auth/accounts.h"
#include "auth/passwords.h"
#include "base/clock.h"
#include "base/log.h"
#include "handlers.h"
#include "http/answer.h"
#include "new_organization.h"
#include "signup_links.h"
#include "storage/instance_queries.h"

#include <string.h>

enum { TOKEN = 200, PASSWORD = 4096 };

/* One submission of the form. */
struct signup {
    const char *token;
    struct signup_link link;
    struct new_organization organization;
    char *password_hash;
};

static void answer_signup_error(struct call *c, const struct cs_err *err)
{
    if (strcmp(err->code, "signup.link") == 0)
        answer_problem(c, 403, err->code, NULL, "%s", err->msg);
    else
        new_organization_answer_error(c, err);
}

void handle_signup_options(struct call *c)
{
    struct cs_err err = {0};
    bool first_run = false;
    if (signup_is_first_run(c, &first_run, &err) != CS_OK) {
        answer_error(c, &err);
        return;
    }
    const bool registration = !first_run && c->g->auth.sealing_keys != NULL &&
                              cs_option_number(c->g->options, "registration.enabled") != 0;
    answer_json(c, 200,
                json_pack("{s:b,s:b}", "firstRun", first_run, "registration", registration));
}

void handle_signup_link(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    struct signup_link link = {0};
    const char *token = json_fields_text(&f, "token", TOKEN, true);
    if (!json_fields_finish(&f))
        return;
    if (signup_link_verify(c, token, &link, &err) != CS_OK) {
        answer_signup_error(c, &err);
        return;
    }
    json_t *j = json_pack("{s:b,s:o}", "firstRun", link.email == NULL, "expiresAt",
                          answer_time(link.expires_at_ms));
    if (link.email != NULL)
        answer_set(j, "address", link.email);
    answer_json(c, 200, j);
}

/* The user of a first-run link typed their address, and a registration link was mailed to it. */
static enum cs_rc create_account(struct call *c, const struct signup *s, struct cs_err *err)
{
    Cs__Accounts__Account *m = NULL;
    CS_TRY(account_read(c, s->organization.user->id, &m, err));
    m->password_hash = s->password_hash;
    m->password_at_ms = cs_now_ms();
    m->instance_administrator_since = s->link.email == NULL ? 1 : 0;
    m->address_confirmed_since = s->link.email == NULL ? 0 : 1;
    return account_write(c, m, err);
}

/* Runs under the lock. It verifies the link again, because another call may have used it. */
static enum cs_rc redeem_link(struct call *c, struct signup *s, struct cs_err *err)
{
    Cs__Common__Principal by = CS__COMMON__PRINCIPAL__INIT;
    by.user_id = s->organization.user->id;
    CS_TRY(signup_link_verify(c, s->token, &s->link, err));
    CS_TRY(new_organization_store(c, &s->organization, &by, err));
    if (create_account(c, s, err) == CS_OK && signup_link_delete(c, &s->link, err) == CS_OK)
        return CS_OK;
    cs_log_warn("signup.incomplete", CS_KS("organization", s->organization.slug), CS_KERR(err));
    return cs_err_code(err, CS_CONFLICT, "signup.incomplete",
                       "the organization was created, but the database then failed; if you cannot "
                       "sign in, ask the operator to run 'countersign-gateway invite' for you");
}

static enum cs_rc sign_up(struct call *c, struct signup *s, const char *password,
                          struct cs_err *err)
{
    CS_TRY(new_organization_build(c, &s->organization, err));
    CS_TRY(passwords_hash(c, password, &s->password_hash, err));
    CS_TRY(instance_query_lock(c->db, c->a, err));
    const enum cs_rc rc = redeem_link(c, s, err);
    instance_query_unlock(c->db, c->a);
    return rc;
}

void handle_signup(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    struct signup s = {.token = json_fields_text(&f, "token", TOKEN, true)};
    if (s.token != NULL && signup_link_verify(c, s.token, &s.link, &err) != CS_OK) {
        answer_signup_error(c, &err);
        return;
    }
    s.organization.user_email = s.link.email;
    new_organization_read(&f, &s.organization);
    const char *password = json_fields_text(&f, "password", PASSWORD, true);
    if (password != NULL && cs_password_validate(password, &err) != CS_OK)
        json_fields_error(&f, "password", "%s", err.msg);
    if (!json_fields_finish(&f) || s.token == NULL)
        return;
    if (sign_up(c, &s, password, &err) != CS_OK) {
        answer_signup_error(c, &err);
        return;
    }
    const bool applied = new_organization_wait(c, &s.organization);
    answer_json(c, applied ? 201 : 202,
                json_pack("{s:s,s:b}", "organizationId", s.organization.id, "pending", !applied));
}
