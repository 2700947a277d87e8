/* countersign config apply|submit: configuration as code.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin_key.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/secret_file.h"
#include "base/str.h"
#include "change_file.h"
#include "cli.h"
#include "client/http.h"
#include "config_changes.h"
#include "config_pending.h"
#include "output.h"
#include "tables/admin.h"

#include "proto/config.pb-c.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ARENA = 64 << 20, MAX_FILE = 1 << 20, MAX_WAIT_S = 86400 };

/* If NAME is not set, NAME_FILE may name a file with its value, such as a webhook's secret. */
static const char *from_environment(const char *name)
{
    static char secret[CS_SECRET_SIZE];
    char file_variable[512];
    struct cs_err err = {0};
    snprintf(file_variable, sizeof(file_variable), "%s_FILE", name);
    const char *path = getenv(file_variable);
    if (getenv(name) != NULL || path == NULL)
        return getenv(name);
    if (cs_secret_file_read(path, secret, &err) == CS_OK)
        return secret;
    fprintf(stderr, "%s: %s\n", file_variable, err.msg);
    return NULL;
}

static enum cs_rc read_file(const char *path, struct cs_arena *a, struct cs_organization *out,
                            struct cs_err *err)
{
    CS_AUTO_BUF yaml = CS_BUF_INIT(MAX_FILE);
    CS_AUTO_BUF problems = CS_BUF_INIT(64 * 1024);
    CS_TRY(cs_file_read(path, &yaml, err));
    const enum cs_rc rc =
        cs_organization_parse(cs_buf_view(&yaml), from_environment, a, out, &problems);
    if (rc == CS_OK)
        return CS_OK;
    fprintf(stderr, "%s", problems.len > 0 ? cs_buf_cstr(&problems) : "");
    return cs_err_set(err, CS_INVALID, "%s: nothing was changed", path);
}

/* What the file does not name any more. */
static void prune(struct config_apply *a, bool remove)
{
    for (size_t i = 0; i < a->b.n_heads; i++) {
        const struct cs_build_head *h = &a->b.heads[i];
        const bool bootstrap =
            h->kind == CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN && strcmp(h->slug, "bootstrap") == 0;
        if (h->named || h->deleted || bootstrap)
            continue;
        config_apply_report(a, remove ? "removed" : "kept", h->slug, 0,
                            remove ? "not in the file"
                                   : "not in the file (use --prune to remove it)");
        CS_AUTO_STR body = cs_base64_encode(h->body.ptr, h->body.len);
        if (remove && body != NULL) {
            json_array_append_new(a->changes,
                                  json_pack("{s:i,s:s,s:I,s:s,s:b}", "kind", h->kind, "id", h->id,
                                            "revision", (json_int_t)h->revision + 1, "body", body,
                                            "deleted", 1));
            a->n_changed++;
        }
    }
}

static json_t *request_body(json_t *changes, json_t *people, json_t *webhooks)
{
    json_t *body = json_pack("{s:O,s:O}", "changes", changes, "people", people);
    if (json_array_size(webhooks) > 0) /* an older gateway knows none */
        json_object_set(body, "webhooks", webhooks);
    return body;
}

/* Returns why a dry run succeeds despite this error, or NULL. Pipelines preview changes with a
 * read-only API token, and that must keep working. */
static const char *why_unchecked(const char *code)
{
    if (strcmp(code, "route") == 0 || strcmp(code, "method") == 0)
        return "the gateway is too old for a dry run of these changes";
    if (strcmp(code, "not_allowed") == 0 || strcmp(code, "token.narrow") == 0)
        return "this API token may not apply these changes";
    return NULL;
}

/* Has the gateway check the changes without saving them. */
static enum cs_rc check_changes(const struct config_apply *a, struct cli_http *h,
                                struct cs_err *err)
{
    CS_AUTO(json_t) body = request_body(a->changes, a->people, a->webhooks);
    CS_AUTO(json_t) answer = NULL;
    const struct cli_request q = {
        .method = "POST", .path = "/Configuration/Trial", .json = body, .out_fd = -1};
    const enum cs_rc rc = cli_http_json(h, &q, &answer, err);
    const char *why = rc == CS_OK ? NULL : why_unchecked(err->code);
    if (why == NULL)
        return rc;
    cs_err_clear(err);
    fprintf(stderr, "Warning: %s; they were not checked and may still be rejected\n", why);
    return CS_OK;
}

/* They are made when this returns CS_OK. */
static enum cs_rc send_changes(const struct cli_args *args, json_t *changes, json_t *people,
                               json_t *webhooks, struct cli_http *h, struct cs_err *err)
{
    long seconds = 0;
    CS_AUTO(json_t) body = request_body(changes, people, webhooks);
    CS_AUTO(json_t) answer = NULL;
    const struct cli_request q = {
        .method = "POST", .path = "/Configuration", .json = body, .out_fd = -1};
    CS_TRY(cli_seconds(args, "timeout", MAX_WAIT_S, &seconds, err));
    CS_TRY(cli_http_json(h, &q, &answer, err));
    return config_pending_wait(h, answer, seconds, err);
}

static enum cs_rc directory_of(struct config_apply *a, const char *path, struct cs_err *err)
{
    const char *slash = strrchr(path, '/');
    a->directory = slash == NULL ? "." : cs_arena_strndup(a->b.a, path, (size_t)(slash - path));
    return a->directory != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* The secrets are written first, so that a token never exists without its file. */
static enum cs_rc send_built(const struct cli_args *args, const struct config_apply *a,
                             struct cli_http *h, struct cs_err *err)
{
    const enum cs_rc rc = send_changes(args, a->changes, a->people, a->webhooks, h, err);
    if (rc != CS_OK && json_object_size(a->written) > 0)
        fprintf(stderr,
                "Note: the new secrets in %s are not valid unless the changes are applied\n",
                a->tokens_directory);
    return rc;
}

static enum cs_rc finish(const struct cli_args *args, struct config_apply *a, struct cli_http *h,
                         struct cs_err *err)
{
    const char *export = cli_value(args, "export");
    if (a->dry_run) /* an export sends nothing, and its changes may still lack signatures */
        return export == NULL ? check_changes(a, h, err) : CS_OK;
    if (export == NULL)
        return send_built(args, a, h, err);
    CS_AUTO(json_t) file =
        change_file_new(a->b.environment, a->b.organization_id, a->changes, a->people);
    return file == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                        : change_file_save(export, file, err);
}

enum cs_rc config_build(const struct cli_args *args, struct config_apply *a, const char *path,
                        struct cli_http **h, struct cs_err *err)
{
    struct cs_organization *o = cs_arena_alloc(a->b.a, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    a->path = path;
    a->file = o;
    CS_TRY(read_file(path, a->b.a, o, err));
    CS_TRY(directory_of(a, path, err));
    CS_TRY(cli_http_open(args, h, err));
    a->b.organization_id = cli_value(args, "organization-id");
    CS_TRY(config_read_heads(&a->b, *h, err));
    CS_TRY(config_add_heads(&a->b, a->upon, err));
    const enum cs_rc rc = cs_build_organization(&a->b, o, err);
    if (a->b.n_wrong == 1)
        *err = a->first;
    return rc;
}

static enum cs_rc apply(const struct cli_args *args, struct config_apply *a, const char *path,
                        struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(admin_key) key = NULL;
    const struct admin_key_options k = {.where = cli_value(args, "key"),
                                        .passphrase = "COUNTERSIGN_KEY_PASSPHRASE",
                                        .what = "your key"};
    if (k.where != NULL)
        CS_TRY(admin_key_open(&k, &key, err));
    a->key = key == NULL ? NULL : admin_key_signing_key(key);
    a->b.signs = key != NULL;
    a->tokens_directory = cli_value(args, "tokens-directory");
    a->dry_run = cli_switch(args, "dry-run");
    a->b.renew_policies = cli_switch(args, "renew-policies");
    CS_TRY(config_build(args, a, path, &h, err));
    if (key != NULL)
        CS_TRY(admin_key_check(key, err));
    prune(a, cli_switch(args, "prune"));
    return finish(args, a, h, err);
}

static int answer(const struct cli_args *args, struct config_apply *a, const struct cs_err *err)
{
    const char *export = cli_value(args, "export");
    if (err->rc != CS_OK)
        return cli_fail(args, err);
    if (a->report != NULL)
        cli_print_json(json_pack("{s:I,s:b,s:s*,s:O}", "changes", (json_int_t)a->n_changed,
                                 "dryRun", a->dry_run, "export", export, "report", a->report));
    else if (export != NULL && !a->dry_run)
        printf("%zu changes written to %s; none are applied yet. Collect signatures with "
               "'countersign policy sign %s', then run 'countersign config submit %s'\n",
               a->n_changed, export, export, export);
    else
        printf("%zu changes %s\n", a->n_changed, a->dry_run ? "would be made" : "made");
    return CLI_DONE;
}

int config_run_apply(const struct cli_args *args)
{
    CS_AUTO(cs_arena) arena = cs_arena_new(ARENA);
    CS_AUTO(json_t) changes = json_array();
    CS_AUTO(json_t) people = json_array();
    CS_AUTO(json_t) webhooks = json_array();
    CS_AUTO(json_t) written = json_object();
    CS_AUTO(json_t) report = cli_wants_json(args) ? json_array() : NULL;
    struct config_apply a = {.b = {.a = arena},
                             .changes = changes,
                             .people = people,
                             .webhooks = webhooks,
                             .written = written,
                             .report = report};
    struct cs_err err = {0};
    config_apply_init(&a);
    err.rc = arena == NULL ? cs_err_set(&err, CS_NOMEM, "out of memory")
                           : apply(args, &a, cli_word(args), &err);
    return answer(args, &a, &err);
}

static enum cs_rc submit(const struct cli_args *args, size_t *n, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) file = NULL;
    CS_TRY(change_file_load(cli_word(args), &file, err));
    json_t *changes = json_object_get(file, "changes");
    *n = json_array_size(changes);
    CS_TRY(cli_http_open(args, &h, err));
    return send_changes(args, changes, json_object_get(file, "people"), NULL, h, err);
}

int config_run_submit(const struct cli_args *args)
{
    struct cs_err err = {0};
    size_t n = 0;
    if (submit(args, &n, &err) != CS_OK)
        return cli_fail(args, &err);
    if (cli_wants_json(args))
        cli_print_json(json_pack("{s:I}", "changes", (json_int_t)n));
    else
        printf("%zu changes made\n", n);
    return CLI_DONE;
}
