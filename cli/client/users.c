/* Implements `countersign users` and `tokens`, which manage users and API tokens.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/str.h"
#include "cli.h"
#include "codec/json_members.h"
#include "connection_options.h"
#include "http.h"
#include "output.h"

#include <stdio.h>
#include <string.h>

enum { PATH_ROOM = 256 };

static enum cs_rc call_api(struct cli_http *h, const char *method, const char *path, json_t *body,
                           json_t **out, struct cs_err *err)
{
    const struct cli_request q = {.method = method, .path = path, .json = body, .out_fd = -1};
    return cli_http_json(h, &q, out, err);
}

static int finish(const struct cli_args *a, const struct cs_err *err, json_t *answer,
                  void (*print)(const json_t *answer))
{
    if (err->rc != CS_OK)
        return cli_fail(a, err);
    if (cli_wants_json(a))
        cli_print_json(json_incref(answer));
    else
        print(answer);
    return CLI_DONE;
}

static void print_nothing(const json_t *j)
{
    (void)j;
}

/* --- users ------------------------------------------------------------------------------------ */

static void print_user(const json_t *u)
{
    const json_t *role = NULL;
    size_t i = 0;
    /* The CI column precedes the name, so that no name can imitate it. */
    printf("%-20s %-6s  ", cli_member(u, "slug"), cs_json_is_true(u, "isCi") ? "CI" : "person");
    cli_print_escaped(cli_member(u, "name"));
    printf("  %s%s", cli_member(u, "email"), cs_json_is_true(u, "disabled") ? "  disabled" : "");
    json_array_foreach(json_object_get(u, "roles"), i, role)
        printf("  %s", json_string_value(role));
    putchar('\n');
}

static void print_users(const json_t *j)
{
    const json_t *u = NULL;
    size_t i = 0;
    json_array_foreach(json_object_get(j, "users"), i, u) print_user(u);
}

static int run_users(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    struct cs_err err = {0};
    err.rc = cli_http_open(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = call_api(h, "GET", "/Users", NULL, &answer, &err);
    return finish(a, &err, answer, print_users);
}

/* Builds "/Users/ID" followed by 'rest' for the user with this slug. */
static enum cs_rc path_of_user(struct cli_http *h, const char *slug, const char *rest,
                               char out[PATH_ROOM], struct cs_err *err)
{
    CS_AUTO(json_t) all = NULL;
    const json_t *u = NULL;
    size_t i = 0;
    CS_TRY(call_api(h, "GET", "/Users", NULL, &all, err));
    json_array_foreach(json_object_get(all, "users"), i, u)
    {
        if (strcmp(cli_member(u, "slug"), slug) == 0)
            return cs_strf(out, PATH_ROOM, err, "/Users/%s%s", cli_member(u, "userId"), rest);
    }
    return cs_err_set(err, CS_NOT_FOUND,
                      "user '%s' not found; run countersign users to list the users", slug);
}

static void print_invited(const json_t *j)
{
    printf("The invitation e-mail is being sent. Its link expires at %s.\n",
           cli_member(j, "invitedUntil"));
}

static int run_invite(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    CS_AUTO(json_t) body =
        json_pack("{s:b}", "resetSecondFactor", cli_switch(a, "reset-authenticator"));
    char path[PATH_ROOM];
    struct cs_err err = {0};
    err.rc = cli_http_open(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = path_of_user(h, cli_word(a), "/Invite", path, &err);
    if (err.rc == CS_OK)
        err.rc = call_api(h, "POST", path, body, &answer, &err);
    return finish(a, &err, answer, print_invited);
}

static void print_withdrawn(const json_t *j)
{
    (void)j;
    puts("The invitation was withdrawn. Its link no longer works.");
}

static int run_withdraw(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    char path[PATH_ROOM];
    struct cs_err err = {0};
    err.rc = cli_http_open(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = path_of_user(h, cli_word(a), "/Invite", path, &err);
    if (err.rc == CS_OK)
        err.rc = call_api(h, "DELETE", path, NULL, &answer, &err);
    return finish(a, &err, answer, print_withdrawn);
}

static void put_roles(const struct cli_args *a, json_t *body)
{
    json_t *roles = json_array();
    for (size_t i = 0; cli_nth(a, "role", i) != NULL; i++)
        json_array_append_new(roles, json_string(cli_nth(a, "role", i)));
    json_object_set_new(body, "roles", roles);
}

static int run_add(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    const char *name = NULL;
    const char *email = NULL;
    struct cs_err err = {0};
    err.rc = cli_need(a, "name", &name, &err);
    if (err.rc == CS_OK)
        err.rc = cli_need(a, "email", &email, &err);
    CS_AUTO(json_t) body =
        json_pack("{s:s,s:s*,s:s*}", "slug", cli_word(a), "name", name, "email", email);
    put_roles(a, body);
    if (err.rc == CS_OK)
        err.rc = cli_http_open(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = call_api(h, "POST", "/Users", body, &answer, &err);
    return finish(a, &err, answer, print_user);
}

static int update_user(const struct cli_args *a, json_t *body)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    char path[PATH_ROOM];
    struct cs_err err = {0};
    err.rc = cli_http_open(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = path_of_user(h, cli_word(a), "", path, &err);
    if (err.rc == CS_OK)
        err.rc = call_api(h, "PUT", path, body, &answer, &err);
    return finish(a, &err, answer, print_user);
}

static int run_disable(const struct cli_args *a)
{
    CS_AUTO(json_t) body = json_pack("{s:b}", "disabled", 1);
    return update_user(a, body);
}

static int run_enable(const struct cli_args *a)
{
    CS_AUTO(json_t) body = json_pack("{s:b}", "disabled", 0);
    return update_user(a, body);
}

static int run_roles(const struct cli_args *a)
{
    CS_AUTO(json_t) body = json_object();
    put_roles(a, body);
    return update_user(a, body);
}

/* --- tokens ----------------------------------------------------------------------------------- */

static void print_tokens(const json_t *j)
{
    const json_t *t = NULL;
    size_t i = 0;
    json_array_foreach(json_object_get(j, "tokens"), i, t)
        printf("%s  %-20s %s%s\n", cli_member(t, "tokenId"), cli_member(t, "name"),
               cs_json_is_true(t, "revoked")           ? "revoked"
               : cli_member(t, "expiresAt")[0] == '\0' ? "never expires"
                                                       : "until ",
               cs_json_is_true(t, "revoked") ? "" : cli_member(t, "expiresAt"));
}

static int run_tokens(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    struct cs_err err = {0};
    err.rc = cli_http_open(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = call_api(h, "GET", "/Tokens", NULL, &answer, &err);
    return finish(a, &err, answer, print_tokens);
}

static enum cs_rc create_token(const struct cli_args *a, json_t **out, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    char line[PATH_ROOM];
    char path[PATH_ROOM];
    const char *file = NULL;
    CS_AUTO(json_t) body =
        json_pack("{s:s,s:s*}", "name", cli_word(a), "expiresAt", cli_value(a, "expires"));
    CS_TRY(cli_need(a, "output", &file, err));
    CS_TRY(cli_http_open(a, &h, err));
    if (cli_value(a, "user") != NULL) {
        CS_TRY(path_of_user(h, cli_value(a, "user"), "", path, err));
        json_object_set_new(body, "userId", json_string(path + strlen("/Users/")));
    }
    CS_TRY(call_api(h, "POST", "/Tokens", body, out, err));
    CS_TRY(cs_strf(line, sizeof(line), err, "%s\n", cli_member(*out, "token")));
    json_object_del(*out, "token"); /* the secret goes only to the file */
    return cs_file_write_atomic(file, line, strlen(line), 0600, err);
}

static void print_token(const json_t *j)
{
    printf("%s\n", cli_member(j, "tokenId"));
}

static int run_token_create(const struct cli_args *a)
{
    CS_AUTO(json_t) answer = NULL;
    struct cs_err err = {0};
    err.rc = create_token(a, &answer, &err);
    return finish(a, &err, answer, print_token);
}

/* Builds "/Tokens/ID" from an id or from USER/NAME, the form used by freezes and the audit log. */
static enum cs_rc path_of_token(struct cli_http *h, const char *word, char out[PATH_ROOM],
                                struct cs_err *err)
{
    CS_AUTO(json_t) all = NULL;
    const json_t *t = NULL;
    char user[PATH_ROOM];
    size_t i = 0;
    const char *slash = strchr(word, '/');
    if (slash == NULL)
        return cs_strf(out, PATH_ROOM, err, "/Tokens/%s", word);
    CS_TRY(cs_strf(out, PATH_ROOM, err, "%.*s", (int)(slash - word), word));
    CS_TRY(path_of_user(h, out, "", user, err));
    CS_TRY(call_api(h, "GET", "/Tokens", NULL, &all, err));
    json_array_foreach(json_object_get(all, "tokens"), i, t)
    {
        if (strcmp(cli_member(t, "name"), slash + 1) == 0 &&
            strcmp(cli_member(t, "userId"), user + strlen("/Users/")) == 0)
            return cs_strf(out, PATH_ROOM, err, "/Tokens/%s", cli_member(t, "tokenId"));
    }
    return cs_err_set(err, CS_NOT_FOUND,
                      "API token '%s' not found; run countersign tokens to list the tokens", word);
}

static int run_token_revoke(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    char path[PATH_ROOM];
    struct cs_err err = {0};
    err.rc = cli_http_open(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = path_of_token(h, cli_word(a), path, &err);
    if (err.rc == CS_OK)
        err.rc = call_api(h, "DELETE", path, NULL, &answer, &err);
    return finish(a, &err, answer, print_nothing);
}

static const struct cli_flag plain_flags[] = {CLI_GATEWAY_OPTIONS, CLI_FLAGS_END};
static const struct cli_flag invite_flags[] = {
    CLI_GATEWAY_OPTIONS,
    {"reset-authenticator", CLI_SWITCH, NULL, NULL,
     "Also reset two-factor authentication, for a user who has lost the authenticator and the "
     "recovery codes. Verify the user's identity first."},
    CLI_FLAGS_END};
static const struct cli_flag role_flags[] = {
    CLI_GATEWAY_OPTIONS,
    {"role", CLI_LIST, NULL, NULL,
     "A role, such as operator or global-reader. See docs/reference/permissions.md."},
    CLI_FLAGS_END};
static const struct cli_flag add_flags[] = {
    CLI_GATEWAY_OPTIONS,
    {"name", CLI_VALUE, NULL, NULL, "The user's full name (required)."},
    {"email", CLI_VALUE, NULL, NULL,
     "The user's e-mail address, which receives the invitation (required)."},
    {"role", CLI_LIST, NULL, NULL,
     "A role, such as operator or global-reader. Submitters and approvers need none. See "
     "docs/reference/permissions.md."},
    CLI_FLAGS_END};
static const struct cli_flag token_flags[] = {
    CLI_GATEWAY_OPTIONS,
    {"output", CLI_VALUE, NULL, NULL, "Write the token's secret to this file (required)."},
    {"expires", CLI_VALUE, NULL, NULL, "Expiration time, such as 2027-12-31T23:59:59Z."},
    {"user", CLI_VALUE, NULL, NULL,
     "Slug of the user who owns the token, such as a CI user. By default, you own it."},
    CLI_FLAGS_END};

const struct cli_command cli_people[] = {
    {.name = "users",
     .summary = "List users",
     .description = "Lists the organization's users with their e-mail addresses and roles.",
     .examples = "countersign users\n",
     .words = "",
     .flags = plain_flags,
     .run = run_users},
    {.name = "users add",
     .summary = "Add a user and send an invitation",
     .description = "SLUG is the user's short name in commands and URLs. The user receives an "
                    "e-mail with a link to set a password.",
     .examples = "countersign users add alice --name \"Alice Approver\" \\\n"
                 "  --email alice@example.com\n",
     .words = "SLUG",
     .flags = add_flags,
     .run = run_add},
    {.name = "users invite",
     .summary = "Send a user a link to set a password",
     .description = "Use it to repeat an invitation, or to help a user who can no longer sign in.",
     .examples = "countersign users invite alice\n"
                 "# Also reset two-factor authentication\n"
                 "countersign users invite alice --reset-authenticator\n",
     .words = "SLUG",
     .flags = invite_flags,
     .run = run_invite},
    {.name = "users withdraw",
     .summary = "Withdraw an unused invitation",
     .description = "The link in the invitation e-mail stops working.",
     .examples = "countersign users withdraw alice\n",
     .words = "SLUG",
     .flags = plain_flags,
     .run = run_withdraw},
    {.name = "users roles",
     .summary = "Set a user's roles",
     .description =
         "Replaces all of the user's roles with those given. Without --role, it removes all roles.",
     .examples = "countersign users roles alice --role operator --role global-reader\n",
     .words = "SLUG",
     .flags = role_flags,
     .run = run_roles},
    {.name = "users disable",
     .summary = "Disable a user",
     .description =
         "The user can no longer sign in, and the user's sessions and API tokens stop working.",
     .examples = "countersign users disable alice\n",
     .words = "SLUG",
     .flags = plain_flags,
     .run = run_disable},
    {.name = "users enable",
     .summary = "Enable a disabled user",
     .description = "The user can sign in again.",
     .examples = "countersign users enable alice\n",
     .words = "SLUG",
     .flags = plain_flags,
     .run = run_enable},
    {.name = "tokens",
     .summary = "List API tokens",
     .description = "Lists your API tokens. User administrators see the tokens of all users.",
     .examples = "countersign tokens\n",
     .words = "",
     .flags = plain_flags,
     .run = run_tokens},
    {.name = "tokens create",
     .summary = "Create an API token",
     .description = "Writes the token's secret to the output file and prints the token's ID. The "
                    "secret cannot be retrieved later.",
     .examples = "# Create the token \"build\" for the CI user \"ci\"\n"
                 "countersign tokens create build --user ci --expires 2027-12-31T23:59:59Z \\\n"
                 "  -o build.token\n",
     .words = "NAME",
     .flags = token_flags,
     .run = run_token_create},
    {.name = "tokens revoke",
     .summary = "Revoke an API token",
     .description = "The token stops working immediately. This cannot be undone; to suspend a "
                    "token, use `freeze token`.",
     .examples = "# Revoke the token \"build\" of the user \"ci\"\n"
                 "countersign tokens revoke ci/build\n",
     .words = "ID|USER/NAME",
     .flags = plain_flags,
     .run = run_token_revoke},
    {.name = NULL}};
