/* Implements `countersign login`, `logout`, `whoami` and `authenticator`.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/mem.h"
#include "base/str.h"
#include "browser_login.h"
#include "cli.h"
#include "codec/json_members.h"
#include "connection_options.h"
#include "http.h"
#include "output.h"
#include "profile.h"
#include "prompt.h"
#include "session.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LINE = 1024, TOKEN_LINE = 4096 };

/* --- whoami ----------------------------------------------------------------------------------- */

static void print_list(const char *before, const json_t *list)
{
    const json_t *one = NULL;
    size_t i = 0;
    json_array_foreach(list, i, one)
        printf("%s%s", i == 0 ? before : ", ",
               json_string_value(one) == NULL ? "" : json_string_value(one));
}

static void print_me(const json_t *me)
{
    const json_t *session = json_object_get(me, "session");
    const json_t *account = json_object_get(me, "account");
    char user[CLI_USER_TEXT];
    printf("%s, ", cli_user_text(me, user));
    cli_print_escaped(cli_member(me, "organizationName"));
    print_list("\n  roles: ", json_object_get(me, "roles"));
    if (session != NULL) {
        print_list("\n  signed in with: ", json_object_get(session, "openedWith"));
        printf("\n  session expires: %s at the latest", cli_member(session, "endsAt"));
    } else {
        printf("\n  API token: %s", cli_member(json_object_get(me, "token"), "name"));
    }
    if (session != NULL && !cs_json_is_true(account, "secondFactor"))
        printf("\n  two-factor authentication is off; to turn it on, run: countersign "
               "authenticator add");
    putchar('\n');
}

static int run_whoami(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) me = NULL;
    struct cs_err err = {0};
    const struct cli_request q = {.method = "GET", .path = "//Me", .out_fd = -1};
    err.rc = cli_http_open(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = cli_http_json(h, &q, &me, &err);
    if (err.rc != CS_OK)
        return cli_fail(a, &err);
    if (cli_wants_json(a))
        cli_print_json(json_incref(me));
    else
        print_me(me);
    return CLI_DONE;
}

/* --- login ------------------------------------------------------------------------------------ */

/* Prompts for an authenticator code only if the gateway asks for one. */
static enum cs_rc sign_in(struct cli_http *h, const char *address, const char *password,
                          json_t **me, struct cs_err *err)
{
    char code[LINE];
    CS_AUTO(json_t) body = json_pack("{s:s,s:s}", "address", address, "password", password);
    const struct cli_request q = {
        .method = "POST", .path = "//Sessions", .json = body, .out_fd = -1};
    const enum cs_rc rc = cli_http_json(h, &q, me, err);
    if (rc == CS_OK || strcmp(err->code, "session.code_missing") != 0)
        return rc;
    CS_TRY(cli_prompt("Authenticator code", false, code, sizeof(code), err));
    json_object_set_new(body, "code", json_string(code));
    return cli_http_json(h, &q, me, err);
}

static enum cs_rc save_session(const struct cli_args *a, struct cli_http *h, const json_t *me,
                               struct cs_err *err)
{
    struct cli_session s;
    CS_TRY(cs_strf(s.cookie, sizeof(s.cookie), err, "%s", cli_http_cookie(h)));
    CS_TRY(cs_strf(s.proof, sizeof(s.proof), err, "%s", cli_member(me, "csrfToken")));
    CS_TRY(cs_strf(s.organization, sizeof(s.organization), err, "%s",
                   cli_member(me, "organizationId")));
    return cli_session_save(a, cli_value(a, "url"), &s, err);
}

static enum cs_rc with_password(const struct cli_args *a, struct cli_http *h, json_t **me,
                                struct cs_err *err)
{
    char address[LINE];
    char password[LINE];
    if (cli_value(a, "address") != NULL)
        CS_TRY(cs_strf(address, sizeof(address), err, "%s", cli_value(a, "address")));
    else
        CS_TRY(cli_prompt("E-mail", false, address, sizeof(address), err));
    CS_TRY(cli_prompt("Password", true, password, sizeof(password), err));
    const enum cs_rc rc = sign_in(h, address, password, me, err);
    explicit_bzero(password, sizeof(password));
    return rc;
}

/* Reads an API token. Strips whitespace and the byte order mark that Windows writes to pipes. */
static enum cs_rc read_token(char line[TOKEN_LINE], const char **out, struct cs_err *err)
{
    CS_TRY(cli_prompt("API token", true, line, TOKEN_LINE, err));
    char *token = line + (cs_str_starts(line, "\xef\xbb\xbf") ? 3 : 0);
    token += strspn(token, " \t");
    size_t n = 0;
    while (token[n] > ' ' && token[n] <= '~')
        n++;
    if (n == 0 || token[n + strspn(token + n, " \t")] != '\0')
        return cli_usage_error(err, "standard input is not an API token: expected one ASCII word, "
                                    "without 'Bearer' and not encoded as UTF-16");
    token[n] = '\0';
    *out = token;
    return CS_OK;
}

/* Saves the token only after the gateway has accepted it. */
static enum cs_rc with_token(const struct cli_args *a, struct cli_http *h, json_t **me,
                             struct cs_err *err)
{
    char line[TOKEN_LINE];
    const char *token = NULL;
    const struct cli_request q = {.method = "GET", .path = "//Me", .out_fd = -1};
    enum cs_rc rc = read_token(line, &token, err);
    if (rc == CS_OK)
        rc = cli_http_use_token(h, token, err);
    if (rc == CS_OK)
        rc = cli_http_json(h, &q, me, err);
    if (rc == CS_OK)
        rc = profile_save(a, cli_member(*me, "organizationId"), token, err);
    explicit_bzero(line, sizeof(line));
    return rc;
}

static enum cs_rc login(const struct cli_args *a, json_t **me, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    const char *provider = cli_value(a, "provider");
    const char *url = NULL;
    if (provider != NULL && cli_switch(a, "with-token"))
        return cli_usage_error(err, "--provider and --with-token cannot be used together");
    CS_TRY(cli_need(a, "url", &url, err));
    CS_TRY(cli_http_open_anybody(a, &h, err));
    if (cli_switch(a, "with-token"))
        return with_token(a, h, me, err);
    CS_TRY(provider != NULL ? browser_login(h, url, provider, me, err)
                            : with_password(a, h, me, err));
    CS_TRY(profile_save(a, cli_member(*me, "organizationId"), NULL, err));
    return save_session(a, h, *me, err);
}

static int run_login(const struct cli_args *a)
{
    CS_AUTO(json_t) me = NULL;
    struct cs_err err = {0};
    err.rc = login(a, &me, &err);
    if (err.rc != CS_OK)
        return cli_fail(a, &err);
    if (cli_value(a, "token") != NULL || cli_value(a, "token-file") != NULL)
        fputs("countersign: warning: COUNTERSIGN_TOKEN is set and overrides this login; unset it "
              "to use the login\n",
              stderr);
    if (cli_wants_json(a))
        cli_print_json(json_incref(me));
    else
        print_me(me);
    return CLI_DONE;
}

/* --- logout ----------------------------------------------------------------------------------- */

static enum cs_rc logout(const struct cli_args *a, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) me = NULL;
    CS_AUTO(json_t) answer = NULL;
    char path[128] = "//Sessions";
    const char *url = NULL;
    const struct cli_request who = {.method = "GET", .path = "//Me", .out_fd = -1};
    const struct cli_request end = {.method = "DELETE", .path = path, .out_fd = -1};
    struct cli_session session;
    bool had_token = false;
    CS_TRY(cli_need(a, "url", &url, err));
    CS_TRY(profile_delete_token(a, &had_token, err));
    if (had_token && cli_session_load(a, url, &session, NULL) == CS_NOT_FOUND)
        return CS_OK;
    CS_TRY(cli_http_open_session(a, &h, err));
    enum cs_rc rc = cli_http_json(h, &who, &me, err);
    const char *id = cli_member(json_object_get(me, "session"), "sessionId");
    if (rc == CS_OK && !cli_switch(a, "everywhere"))
        rc = cs_strf(path, sizeof(path), err, "//Sessions/%s", id);
    if (rc == CS_OK)
        rc = cli_http_json(h, &end, &answer, err);
    if (rc != CS_OK && strcmp(err->code, "session.ended") != 0)
        return rc;
    return cli_session_delete(a, url, err);
}

static int run_logout(const struct cli_args *a)
{
    struct cs_err err = {0};
    err.rc = logout(a, &err);
    if (err.rc != CS_OK)
        return cli_fail(a, &err);
    if (cli_wants_json(a))
        cli_print_json(json_object());
    return CLI_DONE;
}

/* --- authenticator ---------------------------------------------------------------------------- */

static void print_codes(const json_t *codes)
{
    const json_t *one = NULL;
    size_t i = 0;
    puts("Two-factor authentication is on. Store these recovery codes in a safe place. If you lose "
         "your authenticator, you can use each code once to sign in:");
    json_array_foreach(codes, i, one) printf("  %s\n", json_string_value(one));
}

static enum cs_rc add_authenticator(const struct cli_args *a, json_t **out, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) begun = NULL;
    CS_AUTO(json_t) body = json_object();
    char code[LINE];
    const struct cli_request begin = {
        .method = "POST", .path = "//Me/SecondFactor", .json = body, .out_fd = -1};
    const struct cli_request confirm = {
        .method = "PUT", .path = "//Me/SecondFactor", .json = body, .out_fd = -1};
    CS_TRY(cli_http_open_session(a, &h, err));
    CS_TRY(cli_http_json(h, &begin, &begun, err));
    fprintf(stderr, "Enter this secret in your authenticator app: %s\n(or open %s)\n",
            cli_member(begun, "secret"), cli_member(begun, "uri"));
    CS_TRY(cli_prompt("Authenticator code", false, code, sizeof(code), err));
    json_object_set_new(body, "code", json_string(code));
    CS_TRY(cli_http_json(h, &confirm, out, err));
    return save_session(a, h, json_object_get(*out, "me"), err);
}

static int run_authenticator_add(const struct cli_args *a)
{
    CS_AUTO(json_t) answer = NULL;
    struct cs_err err = {0};
    err.rc = add_authenticator(a, &answer, &err);
    if (err.rc != CS_OK)
        return cli_fail(a, &err);
    if (cli_wants_json(a))
        cli_print_json(json_incref(answer));
    else
        print_codes(json_object_get(answer, "recoveryCodes"));
    return CLI_DONE;
}

static int run_authenticator_remove(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    CS_AUTO(json_t) body = json_object();
    struct cs_err err = {0};
    char code[LINE];
    const struct cli_request q = {
        .method = "POST", .path = "//Me/SecondFactor/Remove", .json = body, .out_fd = -1};
    err.rc = cli_http_open_session(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = cli_prompt("Authenticator code or recovery code", false, code, sizeof(code), &err);
    if (err.rc == CS_OK) {
        json_object_set_new(body, "code", json_string(code));
        err.rc = cli_http_json(h, &q, &answer, &err);
    }
    if (err.rc != CS_OK)
        return cli_fail(a, &err);
    if (cli_wants_json(a))
        cli_print_json(json_incref(answer));
    return CLI_DONE;
}

static const struct cli_flag login_flags[] = {
    CLI_GATEWAY_OPTIONS,
    {"address", CLI_VALUE, "COUNTERSIGN_ADDRESS", NULL, "Your e-mail address."},
    {"provider", CLI_VALUE, NULL, NULL,
     "Sign in with this identity provider, in a browser on this machine."},
    {"with-token", CLI_SWITCH, NULL, NULL,
     "Read an API token from standard input and save it in the profile. Use this on a build "
     "agent."},
    {"project", CLI_VALUE, "COUNTERSIGN_PROJECT", NULL,
     "Save this project as the profile's default."},
    {"policy", CLI_VALUE, "COUNTERSIGN_POLICY", NULL,
     "Save this signing policy as the profile's default."},
    CLI_FLAGS_END};
static const struct cli_flag logout_flags[] = {
    CLI_GATEWAY_OPTIONS,
    {"everywhere", CLI_SWITCH, NULL, NULL, "End all of your sessions, on every device."},
    CLI_FLAGS_END};
static const struct cli_flag plain_flags[] = {CLI_GATEWAY_OPTIONS, CLI_FLAGS_END};

const struct cli_command cli_login[] = {
    {.name = "login",
     .summary = "Sign in and save a profile",
     .description = "Prompts for your password and, if required, an authenticator code. Without a "
                    "terminal, it reads them as lines from standard input. The gateway's URL and "
                    "the other options are saved as a profile, which later commands use.",
     .examples = "# Sign in with your password\n"
                 "countersign login --url https://sign.example.com --address ada@example.com\n"
                 "# Save an API token on a build agent\n"
                 "countersign login --url https://sign.example.com --with-token \\\n"
                 "  --project hello --policy test-signing < token.txt\n",
     .words = "",
     .flags = login_flags,
     .run = run_login},
    {.name = "logout",
     .summary = "Sign out",
     .description = "Ends your session and deletes the profile's API token from this machine. The "
                    "token is not revoked.",
     .examples = "# Sign out on all devices\n"
                 "countersign logout --everywhere\n",
     .words = "",
     .flags = logout_flags,
     .run = run_logout},
    {.name = "whoami",
     .summary = "Show the current user",
     .description =
         "Prints the user, organization and roles that belong to your session or API token.",
     .examples = "# Check whose API token a file contains\n"
                 "countersign whoami --token-file build.token\n",
     .words = "",
     .flags = plain_flags,
     .run = run_whoami},
    {.name = "authenticator add",
     .summary = "Turn on two-factor authentication",
     .description = "Prints a secret for your authenticator app, prompts for its first code, and "
                    "prints your recovery codes. You must be signed in.",
     .examples = "countersign authenticator add\n",
     .words = "",
     .flags = plain_flags,
     .run = run_authenticator_add},
    {.name = "authenticator remove",
     .summary = "Turn off two-factor authentication",
     .description = "Prompts for a code from your authenticator app or a recovery code. You must "
                    "be signed in.",
     .examples = "countersign authenticator remove\n",
     .words = "",
     .flags = plain_flags,
     .run = run_authenticator_remove},
    {.name = NULL}};
