/* Implements the configuration builder's callbacks and loads the current configuration.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config_changes.h"

#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "change_file.h"
#include "client/http.h"
#include "codec/envelope.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "config/entity.h"
#include "crypto/hash.h"
#include "output.h"

#include "proto/config.pb-c.h"

#include <stdio.h>
#include <string.h>

enum { PATH_ROOM = 1024, MAX_BODY = 1 << 20 };

static enum cs_rc nomem(struct cs_err *err)
{
    return cs_err_set(err, CS_NOMEM, "out of memory");
}

void config_apply_report(struct config_apply *a, const char *change, const char *what,
                         uint64_t revision, const char *detail)
{
    if (a->report != NULL) {
        json_t *j = json_pack("{s:s,s:s}", "change", change, "what", what);
        if (revision > 0)
            json_object_set_new(j, "revision", json_integer((json_int_t)revision));
        if (detail != NULL)
            json_object_set_new(j, "detail", json_string(detail));
        json_array_append_new(a->report, j);
        return;
    }
    if (strcmp(change, "secret") == 0)
        printf("secret of token %s", what);
    else /* "new:     project hello" */
        printf("%s:%*s %s", change, (int)(strlen("removed") - strlen(change)), "", what);
    if (detail != NULL)
        printf(": %s", detail);
    if (revision > 0)
        printf(" (revision %llu)", (unsigned long long)revision);
    putchar('\n');
}

static void on_progress(void *self, const char *change, const char *what, uint64_t revision,
                        const char *detail)
{
    config_apply_report(self, change, what, revision, detail);
}

static json_t *signature_of(const struct config_apply *a, struct cs_bytes body)
{
    uint8_t sig[CS_ED25519_SIGNATURE];
    cs_revision_sign(a->key, "SigningPolicy", body, sig);
    CS_AUTO_STR encoded = cs_base64_encode(sig, sizeof(sig));
    return json_pack("[{s:s,s:s}]", "keyId", cs_signing_key_id(a->key), "sig", encoded);
}

static enum cs_rc on_revision(void *self, const struct cs_build_revision *r, struct cs_err *err)
{
    struct config_apply *a = self;
    CS_AUTO_STR encoded = cs_base64_encode(r->body.ptr, r->body.len);
    if (encoded == NULL)
        return nomem(err);
    json_t *change = json_pack("{s:i,s:s,s:I,s:s}", "kind", r->kind, "id", r->id, "revision",
                               (json_int_t)r->revision, "body", encoded);
    if (r->kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY && a->key != NULL)
        json_object_set_new(change, "signatures", signature_of(a, r->body));
    a->n_changed++;
    if (a->seen != NULL)
        CS_TRY(a->seen(a, r, err));
    return json_array_append_new(a->changes, change) == 0 ? CS_OK : nomem(err);
}

static enum cs_rc on_person(void *self, const char *user_id, const char *name, const char *email,
                            struct cs_err *err)
{
    struct config_apply *a = self;
    json_t *person = json_pack("{s:s,s:s,s:s}", "userId", user_id, "name", name, "email", email);
    return json_array_append_new(a->people, person) == 0 ? CS_OK : nomem(err);
}

/* Returns the owner's slug if the file holds the secret of an unrevoked API token, or NULL. */
static const char *owner_of(const struct config_apply *a, const char *path)
{
    CS_AUTO_BUF file = CS_BUF_INIT(PATH_ROOM);
    uint8_t sha256[CS_SHA256_SIZE];
    if (cs_file_read(path, &file, NULL) != CS_OK)
        return NULL;
    while (file.len > 0 && strchr(" \t\r\n", file.ptr[file.len - 1]) != NULL)
        file.len--;
    cs_sha256(file.ptr, file.len, sha256);
    for (size_t i = 0; i < a->b.n_heads; i++) {
        const struct cs_build_head *h = &a->b.heads[i];
        ProtobufCMessage *m = NULL;
        if (h->kind != CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN || h->deleted ||
            cs_message_unpack(&cs__config__token__descriptor, h->body, a->b.a, &m, NULL) != CS_OK)
            continue;
        const Cs__Config__Token *t = (const Cs__Config__Token *)m;
        if (!t->revoked &&
            cs_bytes_eq(cs_bytes(t->sha256.data, t->sha256.len), cs_bytes(sha256, sizeof(sha256))))
            return cs_build_slug(&a->b, t->user_id);
    }
    return NULL;
}

/* Refuses to overwrite another token's secret. Files are named after tokens, and two users may
 * have tokens with the same name. */
static enum cs_rc check_secret_path(struct config_apply *a, const char *token, const char *path,
                                    struct cs_err *err)
{
    const char *owner = owner_of(a, path);
    const bool twice = json_object_get(a->written, token) != NULL;
    json_object_set_new(a->written, token, json_true());
    if (owner == NULL && !twice)
        return CS_OK;
    return cs_err_set(err, CS_INVALID,
                      "token %s: writing its secret would overwrite %s, which holds the secret of "
                      "%s%s; rename the token, or use another --tokens-directory",
                      token, path, owner == NULL ? "another new token with this name" : owner,
                      owner == NULL ? "" : " (still valid)");
}

static enum cs_rc on_secret(void *self, const char *token, const char *secret, struct cs_err *err)
{
    struct config_apply *a = self;
    char path[PATH_ROOM];
    if (a->keeps_tokens)
        return CS_OK;
    if (a->tokens_directory == NULL)
        return cs_err_set(
            err, CS_INVALID,
            "token %s is new; specify a directory for its secret with --tokens-directory", token);
    CS_TRY(cs_strf(path, sizeof(path), err, "%s/%s.token", a->tokens_directory, token));
    CS_TRY(check_secret_path(a, token, path, err));
    if (a->dry_run)
        return CS_OK;
    CS_TRY(cs_mkdir_p(a->tokens_directory, 0700, err));
    const char *line = cs_arena_printf(a->b.a, "%s\n", secret);
    if (line == NULL)
        return nomem(err);
    CS_TRY(cs_file_write_atomic(path, line, strlen(line), 0600, err));
    config_apply_report(a, "secret", token, 0, path);
    return CS_OK;
}

static enum cs_rc on_webhook(void *self, const char *webhook_id, const char *authorization,
                             const char *secret, struct cs_err *err)
{
    struct config_apply *a = self;
    return json_array_append_new(a->webhooks,
                                 json_pack("{s:s,s:s*,s:s*}", "webhookId", webhook_id,
                                           "authorization", authorization, "secret", secret)) == 0
               ? CS_OK
               : nomem(err);
}

/* Prints each error once there are several. A single error is reported as the command's own. */
static void on_error(void *self, const void *at, const struct cs_err *err)
{
    struct config_apply *a = self;
    const struct cs_place *p = at == NULL ? NULL : cs_place_of(a->file->places, at);
    const char *line = p == NULL ? cs_arena_printf(a->b.a, "%s: %s", a->path, err->msg)
                                 : cs_arena_printf(a->b.a, "%s: line %zu, column %zu: %s", a->path,
                                                   p->line, p->column, err->msg);
    if (a->b.n_wrong == 0) {
        a->first = *err;
        cs_ignore(cs_err_wrap(&a->first, "%.*s", (int)(strlen(line) - strlen(err->msg) - 2), line),
                  "the error is stored, not returned");
        a->first_line = line;
        return;
    }
    if (a->b.n_wrong == 1)
        fprintf(stderr, "%s\n", a->first_line);
    fprintf(stderr, "%s\n", line);
}

static enum cs_rc read_named(void *self, const char *name, struct cs_buf *out, const char **path,
                             struct cs_err *err)
{
    const struct config_apply *a = self;
    *path = name[0] == '/' ? name : cs_arena_printf(a->b.a, "%s/%s", a->directory, name);
    return *path == NULL ? nomem(err) : cs_file_read(*path, out, err);
}

void config_apply_init(struct config_apply *a)
{
    a->port = (struct cs_build_port){.self = a,
                                     .revision = on_revision,
                                     .person = on_person,
                                     .webhook = on_webhook,
                                     .secret = on_secret,
                                     .wrong = on_error,
                                     .read = read_named,
                                     .tell = on_progress};
    a->b.port = &a->port;
}

/* --- the current configuration ---------------------------------------------------------------- */

static enum cs_rc read_signed(struct cs_build *b, const json_t *e, struct cs_build_head *h,
                              struct cs_err *err)
{
    CS_AUTO_BUF body = CS_BUF_INIT(MAX_BODY);
    const char *text = cli_member(e, "signedBody");
    h->signed_revision = (uint64_t)cs_json_integer(e, "signedRevision");
    h->signed_body = h->signed_revision == h->revision ? h->body : (struct cs_bytes){0};
    if (*text == '\0')
        return CS_OK;
    CS_TRY(cs_base64_decode(text, strlen(text), &body, err));
    h->signed_body = cs_bytes(cs_arena_memdup(b->a, body.ptr, body.len), body.len);
    return h->signed_body.ptr == NULL ? nomem(err) : CS_OK;
}

static enum cs_rc read_head(struct cs_build *b, const json_t *e, struct cs_err *err)
{
    CS_AUTO_BUF body = CS_BUF_INIT(MAX_BODY);
    struct cs_build_head *h = &b->heads[b->n_heads];
    const char *text = cs_json_string(e, "body");
    const char *id = cs_json_string(e, "id");
    const char *slug = cs_json_string(e, "slug");
    if (text == NULL || id == NULL || slug == NULL)
        return cs_err_set(err, CS_INVALID,
                          "the configuration that the gateway returned cannot be parsed");
    CS_TRY(cs_base64_decode(text, strlen(text), &body, err));
    h->kind = (int)cs_json_integer(e, "kind");
    h->id = cs_arena_strdup(b->a, id);
    h->slug = cs_arena_strdup(b->a, slug);
    h->revision = (uint64_t)cs_json_integer(e, "revision");
    h->deleted = cs_json_is_true(e, "deleted");
    h->unbound = cs_json_integer(e, "signaturesMissing") > 0;
    h->body = cs_bytes(cs_arena_memdup(b->a, body.ptr, body.len), body.len);
    if (h->id == NULL || h->slug == NULL)
        return nomem(err);
    CS_TRY(read_signed(b, e, h, err));
    b->n_heads++;
    return CS_OK;
}

enum cs_rc config_read_heads(struct cs_build *b, struct cli_http *h, struct cs_err *err)
{
    const struct cli_request q = {.method = "GET", .path = "/Configuration", .out_fd = -1};
    CS_AUTO(json_t) j = NULL;
    const json_t *e = NULL;
    size_t i = 0;
    CS_TRY(cli_http_json(h, &q, &j, err));
    const json_t *list = json_object_get(j, "entities");
    b->environment = cs_arena_strdup(b->a, cli_member(j, "environment"));
    b->heads = cs_arena_alloc(b->a, (json_array_size(list) + 1) * sizeof(*b->heads));
    if (b->heads == NULL || b->environment == NULL)
        return nomem(err);
    json_array_foreach(list, i, e)
    {
        CS_TRY(read_head(b, e, err));
    }
    return CS_OK;
}

static enum cs_rc add_head(struct cs_build *b, const json_t *change, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    struct cs_build_head h = {.kind = (int)cs_json_integer(change, "kind"),
                              .id = cli_member(change, "id"),
                              .deleted = cs_json_is_true(change, "deleted"),
                              .revision = (uint64_t)cs_json_integer(change, "revision")};
    const ProtobufCMessageDescriptor *d = cs_entity_body(h.kind);
    size_t at = 0;
    if (d == NULL || change_file_is_policy(change))
        return CS_OK;
    CS_TRY(change_file_body(change, b->a, &h.body, err));
    CS_TRY(cs_message_unpack(d, h.body, b->a, &m, err));
    h.slug = cs_entity_slug(m);
    while (at < b->n_heads && strcmp(b->heads[at].id, h.id) != 0)
        at++;
    b->heads[at] = h;
    b->n_heads += at == b->n_heads ? 1 : 0;
    return CS_OK;
}

enum cs_rc config_add_heads(struct cs_build *b, const json_t *changes, struct cs_err *err)
{
    struct cs_build_head *all =
        cs_arena_alloc(b->a, (b->n_heads + json_array_size(changes) + 1) * sizeof(*all));
    const json_t *c = NULL;
    size_t i = 0;
    if (all == NULL)
        return nomem(err);
    memcpy(all, b->heads, b->n_heads * sizeof(*all));
    b->heads = all;
    json_array_foreach(changes, i, c)
    {
        CS_TRY(add_head(b, c, err));
    }
    return CS_OK;
}
