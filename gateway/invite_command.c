/* Implements 'countersign-gateway invite' and the related commands; see invite_command.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "invite_command.h"

#include "auth/password_links.h"
#include "base/str.h"
#include "codec/message.h"
#include "instance/administrators.h"
#include "instance/signup_links.h"
#include "storage/revision_queries.h"

#include "proto/config.pb-c.h"

#include <stdio.h>
#include <string.h>

static enum cs_rc find_user(struct call *c, const char *slug, const char *organization,
                            const Cs__Config__User **out, struct cs_err *err)
{
    struct cs_column users;
    ProtobufCMessage *m = NULL;
    CS_TRY(revision_query_users_by_slug(c->db, slug, organization, c->a, &users, err));
    if (users.n == 0)
        return cs_err_set(err, CS_NOT_FOUND, "user '%s' not found", slug);
    if (users.n > 1)
        return cs_err_set(err, CS_INVALID,
                          "user '%s' exists in %zu organizations; choose one with --organization",
                          slug, users.n);
    CS_TRY(cs_message_unpack(&cs__config__user__descriptor, users.of[0], c->a, &m, err));
    *out = (const Cs__Config__User *)m;
    return CS_OK;
}

static enum cs_rc connect_services(struct call *c, const struct cs_options *o, struct cs_err *err)
{
    CS_TRY(wiring_open(c->g, o, err));
    c->g->public_url = cs_option_text(o, "public_url");
    if (c->g->auth.sealing_keys == NULL)
        return cs_err_set(err, CS_INVALID, "sign-in is disabled because accounts.key is not set");
    return dbpool_take(c->g->db, &c->db, err);
}

/* Connects, and finds the user that --user and --organization name. */
static enum cs_rc select_user(struct call *c, const struct cs_options *o,
                              const Cs__Config__User **out, struct cs_err *err)
{
    const char *slug = cs_option_text(o, "user");
    if (slug[0] == '\0')
        return cs_err_set(err, CS_INVALID, "missing required option --user");
    CS_TRY(connect_services(c, o, err));
    return find_user(c, slug, cs_option_text(o, "organization"), out, err);
}

static enum cs_rc invite(struct call *c, const struct cs_options *o, struct cs_err *err)
{
    struct password_link_options order = {.invitation = true};
    const char *link = NULL;
    int64_t until = 0;
    CS_TRY(select_user(c, o, &order.user, err));
    if (order.user->is_ci || order.user->disabled)
        return cs_err_set(err, CS_INVALID,
                          "cannot invite '%s': the user is a CI user or is disabled",
                          order.user->slug);
    CS_TRY(password_link_create(c, &order, &link, &until, err));
    puts(link);
    return CS_OK;
}

static enum cs_rc print_setup_link(struct call *c, const struct cs_options *o, struct cs_err *err)
{
    struct signup_link link = {0};
    if (cs_option_text(o, "public_url")[0] == '\0')
        return cs_err_set(err, CS_INVALID, "missing required option --public_url");
    CS_TRY(connect_services(c, o, err));
    CS_TRY(signup_link_create(c, NULL, &link, err));
    puts(link.url);
    return CS_OK;
}

static enum cs_rc grant_role(struct call *c, const struct cs_options *o, struct cs_err *err)
{
    const Cs__Config__User *u = NULL;
    CS_TRY(select_user(c, o, &u, err));
    if (u->is_ci || u->disabled)
        return cs_err_set(err, CS_INVALID,
                          "cannot grant the role to '%s': the user is a CI user or is disabled",
                          u->slug);
    CS_TRY(instance_administrator_set(c, u->id, true, err));
    printf("%s is an instance administrator\n", u->slug);
    return CS_OK;
}

static enum cs_rc remove_role(struct call *c, const struct cs_options *o, struct cs_err *err)
{
    const Cs__Config__User *u = NULL;
    CS_TRY(select_user(c, o, &u, err));
    CS_TRY(instance_administrator_set(c, u->id, false, err));
    printf("%s is not an instance administrator\n", u->slug);
    return CS_OK;
}

static const struct command {
    const char *name;
    enum cs_rc (*run)(struct call *c, const struct cs_options *o, struct cs_err *err);
} commands[] = {{"invite", invite},
                {"setup-link", print_setup_link},
                {"grant-instance-administrator", grant_role},
                {"remove-instance-administrator", remove_role}};

static int run_command(const struct command *command, const struct cs_options *o)
{
    struct gateway g = {0};
    struct call c = {.g = &g, .a = cs_arena_new(1 << 20)};
    struct cs_err err = {0};
    const enum cs_rc rc =
        c.a == NULL ? cs_err_set(&err, CS_NOMEM, "out of memory") : command->run(&c, o, &err);
    if (rc != CS_OK)
        fprintf(stderr, "countersign-gateway %s: %s\n", command->name, err.msg);
    if (c.db != NULL)
        dbpool_give(g.db, c.db);
    wiring_close(&g);
    cs_arena_free(c.a);
    return rc == CS_OK ? 0 : 1;
}

bool account_command_run(const char *name, const struct cs_options *o, int *status)
{
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        if (strcmp(name, commands[i].name) == 0) {
            *status = run_command(&commands[i], o);
            return true;
        }
    }
    return false;
}
