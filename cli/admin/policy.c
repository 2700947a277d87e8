/* Implements `countersign policy key`, `sign` and `drafts`, with which administrators review
 * signing policy revisions and sign them with their own keys.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin_key.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "change_file.h"
#include "cli.h"
#include "client/http.h"
#include "codec/envelope.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "config_changes.h"
#include "output.h"
#include "policy_check.h"
#include "policy_show.h"
#include "tables/admin.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { ARENA = 64 << 20, ANSWER = 16, PATH_ROOM = 64 };

struct signing {
    const struct cli_args *args;
    struct cs_build b; /* the gateway's configuration with the changes merged in */
    bool asked;        /* whether the gateway was queried */
    json_t *file;
    json_t *names;      /* id -> slug */
    struct cli_http *h; /* NULL until the gateway is first needed */
    size_t n_policies;
};

/* --- showing the changes ---------------------------------------------------------------------- */

/* Maps the ids of existing and new entities to slugs. New entities are marked "(new)", because a
 * new user could otherwise pass for a well-known one with the same slug. */
static enum cs_rc read_names(struct signing *s, struct cs_err *err)
{
    const size_t known = s->b.n_heads;
    CS_TRY(config_add_heads(&s->b, json_object_get(s->file, "changes"), err));
    for (size_t i = 0; i < s->b.n_heads; i++) {
        const struct cs_build_head *h = &s->b.heads[i];
        const char *name = i < known ? h->slug : cs_arena_printf(s->b.a, "%s (new)", h->slug);
        if (name != NULL && h->slug[0] != '\0')
            json_object_set_new(s->names, h->id, json_string(name));
    }
    return CS_OK;
}

/* Returns the entity's current revision, or NULL if it has none or the gateway was not queried. */
static const struct cs_build_head *find_head(const struct signing *s, const char *id)
{
    for (size_t i = 0; i < s->b.n_heads; i++) {
        if (strcmp(s->b.heads[i].id, id) == 0)
            return &s->b.heads[i];
    }
    return NULL;
}

/* Returns the baseline for the comparison: the last revision that administrators signed. Later
 * unsigned revisions are untrusted and must not hide a change. */
static const Cs__Config__SigningPolicy *signed_baseline(const struct signing *s,
                                                        const struct cs_build_head *h)
{
    ProtobufCMessage *m = NULL;
    if (h == NULL || h->deleted || h->signed_revision == 0 ||
        cs_message_unpack(&cs__config__signing_policy__descriptor, h->signed_body, s->b.a, &m,
                          NULL) != CS_OK)
        return NULL;
    return (const Cs__Config__SigningPolicy *)m;
}

static void print_title(const struct signing *s, const struct cs_build_head *h,
                        const Cs__Config__SigningPolicy *fresh)
{
    printf("\nSigning policy %s, revision %llu",
           cs_slug_valid(fresh->slug) ? fresh->slug : fresh->id,
           (unsigned long long)fresh->revision);
    if (!s->asked)
        puts(" (not compared with the current revision because of --offline)");
    else if (h == NULL || h->deleted)
        puts(" (new)");
    else if (h->signed_revision == 0)
        printf(" (no administrator signed the current revision %llu; review every line)\n",
               (unsigned long long)h->revision);
    else if (h->signed_revision < h->revision)
        printf(" (no administrator signed the current revision %llu; * marks changes since %llu, "
               "the last signed revision)\n",
               (unsigned long long)h->revision, (unsigned long long)h->signed_revision);
    else
        printf(" (current revision: %llu; * marks changes)\n", (unsigned long long)h->revision);
}

static enum cs_rc show_one(struct signing *s, const json_t *change, struct cs_err *err)
{
    struct policy_context c = {.names = s->names, .people = json_object_get(s->file, "people")};
    const char *id = cli_member(change, "id");
    const struct cs_build_head *h = find_head(s, id);
    struct cs_bytes body;
    ProtobufCMessage *m = NULL;
    CS_TRY(change_file_body(change, s->b.a, &body, err));
    CS_TRY(cs_message_unpack(&cs__config__signing_policy__descriptor, body, s->b.a, &m, err));
    const Cs__Config__SigningPolicy *fresh = (const Cs__Config__SigningPolicy *)m;
    if (strcmp(fresh->id, id) != 0)
        return cs_err_set(err, CS_INVALID,
                          "the content of change %s belongs to another signing policy", id);
    if (s->asked)
        CS_TRY(policy_check_predecessor(h, fresh, err));
    CS_TRY(policy_check_certificate(&s->b, s->asked, fresh, &c.certificate, err));
    print_title(s, h, fresh);
    return policy_show(stdout, signed_baseline(s, h), fresh, &c, err);
}

static enum cs_rc show_all(struct signing *s, struct cs_err *err)
{
    const json_t *changes = json_object_get(s->file, "changes");
    const json_t *c = NULL;
    size_t i = 0;
    json_array_foreach(changes, i, c)
    {
        if (!change_file_is_policy(c))
            continue;
        CS_TRY(show_one(s, c, err));
        s->n_policies++;
    }
    if (s->n_policies == 0)
        return cs_err_set(err, CS_NOT_FOUND,
                          "nothing to sign: none of the %zu changes is a signing policy",
                          json_array_size(changes));
    printf("\n%zu other changes in the file are not covered by your signature; the gateway "
           "authorizes them.\n",
           json_array_size(changes) - s->n_policies);
    return CS_OK;
}

/* --- signing ---------------------------------------------------------------------------------- */

static enum cs_rc confirm(const struct cli_args *args, struct cs_err *err)
{
    char line[ANSWER] = "";
    if (cli_switch(args, "yes"))
        return CS_OK;
    if (isatty(STDIN_FILENO) == 0)
        return cs_err_set(err, CS_INVALID,
                          "cannot ask for confirmation without a terminal; review the changes "
                          "above, then run the command again with --yes");
    printf("Sign these changes? Type yes: ");
    fflush(stdout);
    if (fgets(line, sizeof(line), stdin) == NULL || strcmp(line, "yes\n") != 0)
        return cs_err_set(err, CS_INVALID, "canceled: nothing was signed");
    return CS_OK;
}

static enum cs_rc sign_all(struct signing *s, const struct admin_key *signer, struct cs_err *err)
{
    const struct cs_signing_key *key = admin_key_signing_key(signer);
    json_t *c = NULL;
    size_t i = 0;
    json_array_foreach(json_object_get(s->file, "changes"), i, c)
    {
        struct cs_bytes body;
        uint8_t sig[CS_ED25519_SIGNATURE];
        if (!change_file_is_policy(c))
            continue;
        CS_TRY(change_file_body(c, s->b.a, &body, err));
        cs_revision_sign(key, "SigningPolicy", body, sig);
        CS_TRY(admin_key_check(signer, err));
        CS_TRY(change_file_add_signature(c, cs_signing_key_id(key), sig, err));
    }
    return CS_OK;
}

static enum cs_rc read_in_force(struct signing *s, struct cs_err *err)
{
    if (cli_switch(s->args, "offline"))
        return CS_OK;
    if (s->h == NULL)
        CS_TRY(cli_http_open(s->args, &s->h, err));
    if (config_read_heads(&s->b, s->h, err) != CS_OK)
        return cs_err_wrap(
            err, "cannot fetch the current configuration (use --offline to sign without it)");
    s->asked = true;
    return CS_OK;
}

/* --- drafts ----------------------------------------------------------------------------------- */

static enum cs_rc path_of_draft(const char *id, char out[PATH_ROOM], struct cs_err *err)
{
    if (!cs_uuid_valid(id))
        return cli_usage_error(
            err, "invalid --draft: expected a draft ID from 'countersign policy drafts'");
    return cs_strf(out, PATH_ROOM, err, "/Drafts/%s", id);
}

/* Fetches a draft prepared in the web application. It has the same format as a change file. */
static enum cs_rc fetch_draft(struct signing *s, const char *id, struct cs_err *err)
{
    char path[PATH_ROOM];
    struct cli_response answer = {.body = CS_BUF_INIT(CHANGES_MAX_BYTES)};
    CS_TRY(path_of_draft(id, path, err));
    const struct cli_request q = {.method = "GET", .path = path, .out_fd = -1};
    CS_TRY(cli_http_open(s->args, &s->h, err));
    enum cs_rc rc = cli_http_call(s->h, &q, &answer, err);
    if (rc == CS_OK)
        rc = change_file_parse(cs_buf_view(&answer.body), &s->file, err);
    cs_buf_done(&answer.body);
    return rc;
}

static json_t *signatures_of(const json_t *file, const char *key_id)
{
    json_t *list = json_array();
    const json_t *c = NULL;
    size_t i = 0;
    json_array_foreach(json_object_get(file, "changes"), i, c)
    {
        const json_t *s = NULL;
        size_t k = 0;
        json_array_foreach(json_object_get(c, "signatures"), k, s)
        {
            if (strcmp(cli_member(s, "keyId"), key_id) == 0)
                json_array_append_new(list,
                                      json_pack("{s:s,s:s,s:s}", "id", cli_member(c, "id"), "keyId",
                                                key_id, "sig", cli_member(s, "sig")));
        }
    }
    return list;
}

static enum cs_rc send_signatures(struct signing *s, const char *id, const char *key_id,
                                  struct cs_err *err)
{
    char path[PATH_ROOM];
    CS_AUTO(json_t) answer = NULL;
    CS_AUTO(json_t) body = json_pack("{s:o}", "signatures", signatures_of(s->file, key_id));
    CS_TRY(path_of_draft(id, path, err));
    const struct cli_request q = {.method = "PUT", .path = path, .json = body, .out_fd = -1};
    CS_TRY(cli_http_json(s->h, &q, &answer, err));
    const json_int_t missing = cs_json_integer(answer, "signaturesMissing");
    if (missing > 0)
        printf("signed with key %s; administrator signatures still required: %lld\n", key_id,
               (long long)missing);
    else if (cs_json_is_true(answer, "pending"))
        printf("signed with key %s; the change takes effect when Kafka acknowledges it\n", key_id);
    else
        printf("signed with key %s; the change is now in effect\n", key_id);
    return CS_OK;
}

static void print_draft(const json_t *d)
{
    const json_t *e = NULL;
    size_t i = 0;
    printf("%s  %s  ", cli_member(d, "draftId"), cli_member(d, "preparedAt"));
    char user[CLI_USER_TEXT];
    fputs(cli_user_text(json_object_get(d, "preparedBy"), user), stdout);
    if (cs_json_is_true(d, "outdated"))
        fputs(", outdated", stdout);
    else
        printf(", %lld signatures missing", (long long)cs_json_integer(d, "signaturesMissing"));
    json_array_foreach(json_object_get(d, "entities"), i, e)
        printf("%s %s/%s", i == 0 ? ":" : ",", cli_member(e, "kind"), cli_member(e, "slug"));
    putchar('\n');
}

int policy_run_drafts(const struct cli_args *args)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    const struct cli_request q = {.method = "GET", .path = "/Drafts", .out_fd = -1};
    const json_t *d = NULL;
    struct cs_err err = {0};
    size_t i = 0;
    err.rc = cli_http_open(args, &h, &err);
    if (err.rc == CS_OK)
        err.rc = cli_http_json(h, &q, &answer, &err);
    if (err.rc != CS_OK)
        return cli_fail(args, &err);
    if (cli_wants_json(args))
        cli_print_json(json_incref(answer));
    else
        json_array_foreach(json_object_get(answer, "drafts"), i, d) print_draft(d);
    return CLI_DONE;
}

/* --- sign ------------------------------------------------------------------------------------- */

static enum cs_rc load(struct signing *s, const char *draft, const char *path, struct cs_err *err)
{
    if ((draft == NULL) == (*path == '\0'))
        return cli_usage_error(err, "specify either a change file or --draft");
    return draft != NULL ? fetch_draft(s, draft, err) : change_file_load(path, &s->file, err);
}

static enum cs_rc sign(struct signing *s, const char *path, struct cs_err *err)
{
    const char *draft = cli_value(s->args, "draft");
    const char *same_as = cli_value(s->args, "same-as");
    CS_AUTO(admin_key) signer = NULL;
    const char *where = NULL;
    CS_TRY(cli_need(s->args, "key", &where, err));
    const struct admin_key_options o = {
        .where = where, .passphrase = "COUNTERSIGN_KEY_PASSPHRASE", .what = "your key"};
    CS_TRY(load(s, draft, path, err));
    CS_TRY(read_in_force(s, err));
    CS_TRY(read_names(s, err));
    CS_TRY(show_all(s, err));
    if (same_as != NULL)
        CS_TRY(policy_check_same_as(s->args, same_as, s->file, err));
    CS_TRY(confirm(s->args, err));
    CS_TRY(admin_key_open(&o, &signer, err));
    CS_TRY(sign_all(s, signer, err));
    if (draft != NULL)
        return send_signatures(s, draft, cs_signing_key_id(admin_key_signing_key(signer)), err);
    CS_TRY(change_file_save(path, s->file, err));
    printf("%s: %zu policy revisions signed with key %s\n", path, s->n_policies,
           cs_signing_key_id(admin_key_signing_key(signer)));
    return CS_OK;
}

int policy_run_sign(const struct cli_args *args)
{
    CS_AUTO(cs_arena) arena = cs_arena_new(ARENA);
    CS_AUTO(json_t) names = json_object();
    struct cs_err err = {0};
    struct signing s = {.args = args, .b = {.a = arena}, .names = names};
    err.rc = arena == NULL || names == NULL ? cs_err_set(&err, CS_NOMEM, "out of memory")
                                            : sign(&s, cli_word(args), &err);
    json_decref(s.file);
    cli_http_close(s.h);
    return err.rc == CS_OK ? CLI_DONE : cli_fail(args, &err);
}

/* --- key -------------------------------------------------------------------------------------- */

static enum cs_rc show_key(const struct cli_args *args, struct cs_err *err)
{
    CS_AUTO(admin_key) signer = NULL;
    CS_AUTO_BUF text = CS_BUF_INIT(256);
    const char *where = NULL;
    CS_TRY(cli_need(args, "key", &where, err));
    const struct admin_key_options o = {.where = where,
                                        .passphrase = "COUNTERSIGN_KEY_PASSPHRASE",
                                        .what = "your key",
                                        .make = true};
    CS_TRY(admin_key_open(&o, &signer, err));
    CS_TRY(cli_public_key_format(cs_signing_key_public(admin_key_signing_key(signer)), &text, err));
    const char *line = cs_buf_cstr(&text);
    if (admin_key_is_new(signer))
        fprintf(stderr, "%s: created a new key with ID %s\n", where,
                cs_signing_key_id(admin_key_signing_key(signer)));
    puts(line == NULL ? "" : line);
    return CS_OK;
}

int policy_run_key(const struct cli_args *args)
{
    struct cs_err err = {0};
    err.rc = show_key(args, &err);
    return err.rc == CS_OK ? CLI_DONE : cli_fail(args, &err);
}
