/* countersign-gateway bootstrap: the organisation, its first administrator and a token for it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin/config_writer.h"
#include "admin/outbox.h"
#include "auth/password_links.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/str.h"
#include "gateway.h"
#include "instance/new_organization.h"
#include "invite_command.h"
#include "model/address.h"
#include "model/ids.h"
#include "storage/purge.h"
#include "store/registry.h"

#include <stdio.h>
#include <string.h>

enum { TURN_S = 3 };

static enum cs_rc need(const struct cs_options *o, const char *name, const char **out,
                       struct cs_err *err)
{
    *out = cs_option_text(o, name);
    return **out != '\0' ? CS_OK
                         : cs_err_set(err, CS_INVALID, "missing required option --%s", name);
}

/* The token is saved first, because it cannot be retrieved later. */
static enum cs_rc write_all(struct call *c, struct new_organization *organization,
                            const char *token_file, struct cs_err *err)
{
    const char *line = cs_arena_printf(c->a, "%s\n", organization->token);
    if (line == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_file_write_atomic(token_file, line, strlen(line), 0600, err));
    CS_TRY(dbpool_take(c->g->db, &c->db, err));
    CS_TRY(cs_registry_catch_up(c->db, c->g->live, err));
    CS_TRY(config_writer_registry(c->g->admin.writer, c->db, err));
    enum cs_rc rc = new_organization_lock_and_store(c, organization, NULL, err);
    if (rc == CS_CONFLICT)
        return cs_err_set(err, rc, "this organization, administrator or API token already exists");
    if (rc == CS_OK)
        rc = outbox_send(c->db, c->g->publisher, TURN_S, err);
    return rc == CS_CONFLICT ? CS_OK : rc; /* a gateway that runs already brings it to cs.config */
}

/* The organization works without the invitation, so a failure is only a warning. */
static void invite_administrator(struct call *c, const struct new_organization *organization)
{
    const struct password_link_options link = {.user = organization->user, .invitation = true};
    struct cs_err err = {0};
    int64_t until_ms = 0;
    c->g->public_url = cs_option_text(c->g->options, "public_url");
    if (c->g->auth.sealing_keys == NULL || c->g->public_url[0] == '\0')
        cs_err_set(&err, CS_INVALID, "accounts.key or public_url is not set");
    else
        err.rc = password_link_send(c, &link, &until_ms, &err);
    if (err.rc == CS_OK)
        fprintf(stderr, "An invitation will be e-mailed to %s.\n", organization->user_email);
    else
        fprintf(stderr,
                "countersign-gateway bootstrap: no invitation was sent: %s; 'countersign-gateway "
                "invite' prints a link\n",
                err.msg);
}

static enum cs_rc bootstrap(struct call *c, const struct cs_options *o, struct cs_err *err)
{
    const char *token_file = NULL;
    struct new_organization organization = {.user_slug = cs_option_text(o, "administrator"),
                                            .user_name = cs_option_text(o, "administrator_name"),
                                            .with_token = true};
    char address[CS_MAIL_ADDRESS];
    CS_TRY(need(o, "organization", &organization.slug, err));
    CS_TRY(need(o, "name", &organization.name, err));
    CS_TRY(need(o, "administrator_email", &organization.user_email, err));
    if (cs_mail_address(organization.user_email, address, err) != CS_OK)
        return cs_err_wrap(err, "administrator_email");
    CS_TRY(need(o, "token_file", &token_file, err));
    if (!cs_slug_valid(organization.slug))
        return cs_err_set(err, CS_INVALID, "invalid organization slug '%s': use only a-z 0-9 . _ -",
                          organization.slug);
    CS_TRY(wiring_open(c->g, o, err));
    CS_TRY(new_organization_build(c, &organization, err));
    CS_TRY(write_all(c, &organization, token_file, err));
    if (cs_option_number(o, "administrator_invitation") != 0)
        invite_administrator(c, &organization);
    printf("organization %s\nadministrator %s\ntoken in %s\n", organization.id,
           organization.user->id, token_file);
    return CS_OK;
}

/* countersign-backup holds the same lock while it copies what the database names. */
static enum cs_rc purge_alone(struct gateway *g, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(4096);
    struct cs_db *db = NULL;
    struct cs_rows rows;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(dbpool_take(g->db, &db, err));
    enum cs_rc rc =
        cs_db_query(db, "SELECT GET_LOCK(CONCAT('purge.', DATABASE()), 0)", NULL, 0, a, &rows, err);
    if (rc == CS_OK && CS_GUARD("gateway-purge-alone") && cs_cell_int(&rows, 0, 0) != 1)
        rc = cs_err_set(
            err, CS_CONFLICT,
            "nothing was deleted because a backup or another purge is running; try again later");
    if (rc == CS_OK)
        rc = purge_run(g, err);
    dbpool_give(g->db, db); /* the lock ends with the process */
    return rc;
}

static int run_purge(const struct cs_options *o)
{
    struct gateway g = {0};
    struct cs_err err = {0};
    enum cs_rc rc = wiring_open(&g, o, &err);
    if (rc == CS_OK)
        rc = purge_alone(&g, &err);
    if (rc != CS_OK)
        fprintf(stderr, "countersign-gateway purge: %s\n", err.msg);
    wiring_close(&g);
    return rc == CS_OK ? 0 : 1;
}

static int run_bootstrap(const struct cs_options *o)
{
    struct gateway g = {0};
    struct call c = {.g = &g, .a = cs_arena_new(1 << 20)};
    struct cs_err err = {0};
    const enum cs_rc rc = c.a == NULL ? CS_NOMEM : bootstrap(&c, o, &err);
    if (rc != CS_OK)
        fprintf(stderr, "countersign-gateway bootstrap: %s\n", err.msg);
    if (c.db != NULL)
        dbpool_give(g.db, c.db);
    wiring_close(&g);
    cs_arena_free(c.a);
    return rc == CS_OK ? 0 : 1;
}

int gateway_command(const struct cs_options *o, const char *const *words, size_t n)
{
    if (n == 1 && strcmp(words[0], "bootstrap") == 0)
        return run_bootstrap(o);
    if (n == 1 && strcmp(words[0], "purge") == 0)
        return run_purge(o);
    int status = 0;
    if (n == 1 && account_command_run(words[0], o, &status))
        return status;
    fprintf(stderr, "countersign-gateway: unknown command; the commands are 'bootstrap', 'invite', "
                    "'purge', 'setup-link', 'grant-instance-administrator' and "
                    "'remove-instance-administrator'\n");
    return 2;
}
