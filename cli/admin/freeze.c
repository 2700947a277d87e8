/* Implements `countersign freeze`, `freezes` and `thaw`, which suspend and resume signing for a
 * key, signing policy, project, organization or API token.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin_key.h"
#include "base/arena.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "cli.h"
#include "client/http.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "output.h"
#include "tables/admin.h"

#include "proto/config.pb-c.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ARENA = 1 << 20, MAX_BODY = 4096, MAX_FILE = 64 * 1024, PATH = 160 };

/* The format identifier of a file that holds a thaw awaiting signatures. */
#define THAW_FILE "countersign-thaw"

static void print_one(const json_t *f)
{
    printf("%-12s %s  %s by %s: %s\n", cli_member(f, "kind"), cli_member(f, "name"),
           cs_json_is_true(f, "frozen") ? "frozen" : "thawed", cli_member(f, "by"),
           cli_member(f, "reason"));
}

static void print_answer(const struct cli_args *args, json_t *j)
{
    if (cli_wants_json(args))
        cli_print_json(json_incref(j));
    else
        print_one(j);
}

static int finish(const struct cli_args *args, enum cs_rc rc, struct cs_err *err)
{
    err->rc = rc;
    return rc == CS_OK ? CLI_DONE : cli_fail(args, err);
}

/* Parses the operands: KIND TARGET, or just "organization". */
static enum cs_rc parse_operands(const struct cli_args *args, const char **kind,
                                 const char **target, struct cs_err *err)
{
    const char *const *words = NULL;
    const size_t n = cli_words(args, &words);
    if (n != 2 && !(n == 1 && strcmp(words[0], "organization") == 0))
        return cli_usage_error(err,
                               "missing or invalid target: specify key CERTIFICATE, policy "
                               "PROJECT/POLICY, project PROJECT, organization, or token USER/NAME");
    *kind = words[0];
    *target = n == 2 ? words[1] : "";
    return CS_OK;
}

/* --- freeze ----------------------------------------------------------------------------------- */

static enum cs_rc freeze(const struct cli_args *args, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) answer = NULL;
    const char *reason = NULL;
    const char *kind = NULL;
    const char *target = NULL;
    CS_TRY(parse_operands(args, &kind, &target, err));
    CS_TRY(cli_need(args, "reason", &reason, err));
    CS_TRY(cli_http_open(args, &h, err));
    CS_AUTO(json_t) body =
        json_pack("{s:s,s:s,s:s}", "kind", kind, "target", target, "reason", reason);
    const struct cli_request q = {.method = "POST", .path = "/Freezes", .json = body, .out_fd = -1};
    CS_TRY(cli_http_json(h, &q, &answer, err));
    print_answer(args, answer);
    return CS_OK;
}

int freeze_run(const struct cli_args *args)
{
    struct cs_err err = {0};
    return finish(args, freeze(args, &err), &err);
}

/* --- freezes ---------------------------------------------------------------------------------- */

static enum cs_rc get_all(struct cli_http *h, json_t **out, struct cs_err *err)
{
    const struct cli_request q = {.method = "GET", .path = "/Freezes", .out_fd = -1};
    return cli_http_json(h, &q, out, err);
}

static enum cs_rc list(const struct cli_args *args, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) all = NULL;
    const json_t *f = NULL;
    size_t i = 0;
    CS_TRY(cli_http_open(args, &h, err));
    CS_TRY(get_all(h, &all, err));
    if (cli_wants_json(args)) {
        cli_print_json(json_incref(all));
        return CS_OK;
    }
    json_array_foreach(json_object_get(all, "freezes"), i, f)
    {
        print_one(f);
    }
    return CS_OK;
}

int freeze_run_list(const struct cli_args *args)
{
    struct cs_err err = {0};
    return finish(args, list(args, &err), &err);
}

/* --- thaw ------------------------------------------------------------------------------------- */

static enum cs_rc body_of(const json_t *from, struct cs_arena *a, Cs__Config__Freeze **out,
                          struct cs_bytes *bytes, struct cs_err *err)
{
    CS_AUTO_BUF raw = CS_BUF_INIT(MAX_BODY);
    ProtobufCMessage *m = NULL;
    const char *encoded = cli_member(from, "body");
    CS_TRY(cs_base64_decode(encoded, strlen(encoded), &raw, err));
    const void *copy = cs_arena_memdup(a, raw.ptr, raw.len);
    if (copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *bytes = cs_bytes(copy, raw.len);
    CS_TRY(cs_message_unpack(&cs__config__freeze__descriptor, *bytes, a, &m, err));
    *out = (Cs__Config__Freeze *)m;
    return CS_OK;
}

/* Two certificates may share a key, so either name identifies the key's freeze. */
static bool is_named(const json_t *f, const char *target)
{
    size_t i = 0;
    const json_t *name = NULL;
    json_array_foreach(json_object_get(f, "certificates"), i, name)
    {
        if (strcmp(json_string_value(name), target) == 0)
            return true;
    }
    return strcmp(cli_member(f, "name"), target) == 0;
}

static const json_t *find(const json_t *all, const char *kind, const char *target)
{
    size_t i = 0;
    json_t *f = NULL;
    json_array_foreach(json_object_get(all, "freezes"), i, f)
    {
        if (strcmp(cli_member(f, "kind"), kind) == 0 &&
            (target[0] == '\0' || strcmp(cli_member(f, "target"), target) == 0 ||
             is_named(f, target)))
            return f;
    }
    return NULL;
}

/* Builds the thaw as JSON: the body that administrators sign, and an empty list of signatures. */
static enum cs_rc make_thaw(const struct cli_args *args, const json_t *all, const json_t *f,
                            struct cs_arena *a, json_t **out, struct cs_err *err)
{
    Cs__Config__Freeze *m = NULL;
    struct cs_bytes bytes;
    CS_TRY(body_of(f, a, &m, &bytes, err));
    m->thawed = true;
    m->revision = (uint64_t)cs_json_integer(f, "revision") + 1;
    m->by = cs_field_text(cli_member(all, "you"));
    m->reason = cs_field_text(cli_value(args, "reason"));
    CS_TRY(cs_message_pack(&m->base, a, &bytes, err));
    CS_AUTO_STR encoded = cs_base64_encode(bytes.ptr, bytes.len);
    *out = encoded == NULL ? NULL
                           : json_pack("{s:s,s:s,s:s,s:s,s:[]}", "format", THAW_FILE, "freeze",
                                       cli_member(f, "id"), "name", cli_member(f, "name"), "body",
                                       encoded, "signatures");
    return *out == NULL ? cs_err_set(err, CS_NOMEM, "out of memory") : CS_OK;
}

static enum cs_rc add_signature(json_t *thaw, const char *key_file, struct cs_arena *a,
                                struct cs_err *err)
{
    CS_AUTO(admin_key) signer = NULL;
    const struct admin_key_options o = {
        .where = key_file, .passphrase = "COUNTERSIGN_KEY_PASSPHRASE", .what = "your key"};
    Cs__Config__Freeze *m = NULL;
    struct cs_bytes bytes;
    uint8_t sig[CS_ED25519_SIGNATURE];
    CS_TRY(admin_key_open(&o, &signer, err));
    const struct cs_signing_key *key = admin_key_signing_key(signer);
    CS_TRY(body_of(thaw, a, &m, &bytes, err));
    cs_revision_sign(key, "Freeze", bytes, sig);
    CS_TRY(admin_key_check(signer, err));
    CS_AUTO_STR encoded = cs_base64_encode(sig, sizeof(sig));
    if (encoded == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    json_array_append_new(json_object_get(thaw, "signatures"),
                          json_pack("{s:s,s:s}", "keyId", cs_signing_key_id(key), "sig", encoded));
    fprintf(stderr, "signed with key %s: thaw of %s %s (valid for the current freeze only)\n",
            cs_signing_key_id(key), m->kind, cli_member(thaw, "name"));
    return CS_OK;
}

static enum cs_rc add_signatures(const struct cli_args *args, json_t *thaw, struct cs_arena *a,
                                 struct cs_err *err)
{
    const char *key = NULL;
    for (size_t i = 0; (key = cli_nth(args, "key", i)) != NULL; i++)
        CS_TRY(add_signature(thaw, key, a, err));
    return CS_OK;
}

static enum cs_rc write_file(const char *path, const json_t *thaw, struct cs_err *err)
{
    char *dumped = json_dumps(thaw, JSON_INDENT(2));
    if (dumped == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = cs_file_write_atomic(path, dumped, strlen(dumped), 0644, err);
    free(dumped);
    return rc;
}

static enum cs_rc read_thaw(const char *path, json_t **out, struct cs_err *err)
{
    CS_AUTO_BUF b = CS_BUF_INIT(MAX_FILE);
    CS_TRY(cs_file_read(path, &b, err));
    json_t *j = json_loadb((const char *)b.ptr, b.len, JSON_REJECT_DUPLICATES, NULL);
    if (strcmp(cli_member(j, "format"), THAW_FILE) != 0 ||
        !json_is_array(json_object_get(j, "signatures"))) {
        json_decref(j);
        return cs_err_set(
            err, CS_INVALID,
            "%s is not a thaw file; create one with 'countersign thaw KIND TARGET --export FILE'",
            path);
    }
    *out = j;
    return CS_OK;
}

static enum cs_rc send_thaw(const struct cli_args *args, struct cli_http *h, const json_t *thaw,
                            struct cs_err *err)
{
    char path[PATH];
    CS_AUTO(json_t) answer = NULL;
    CS_TRY(cs_strf(path, sizeof(path), err, "/Freezes/%s/Thaw", cli_member(thaw, "freeze")));
    CS_AUTO(json_t) body = json_pack("{s:O,s:O}", "body", json_object_get(thaw, "body"),
                                     "signatures", json_object_get(thaw, "signatures"));
    const struct cli_request q = {.method = "POST", .path = path, .json = body, .out_fd = -1};
    CS_TRY(cli_http_json(h, &q, &answer, err));
    print_answer(args, answer);
    return CS_OK;
}

static enum cs_rc export_thaw(const struct cli_args *args, const char *path, json_t *thaw,
                              const json_t *f, struct cs_err *err)
{
    const size_t have = json_array_size(json_object_get(thaw, "signatures"));
    const int need = (int)cs_json_integer(f, "signaturesToThaw");
    CS_TRY(write_file(path, thaw, err));
    if (cli_wants_json(args))
        cli_print_json(json_pack("{s:s,s:I,s:i}", "file", path, "signatures", (json_int_t)have,
                                 "needed", need));
    else
        printf("%s: %zu of %d required signatures\n", path, have, need);
    return CS_OK;
}

static enum cs_rc thaw(const struct cli_args *args, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) all = NULL;
    CS_AUTO(json_t) thaw = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    const char *kind = NULL;
    const char *target = NULL;
    const char *export = cli_value(args, "export");
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(parse_operands(args, &kind, &target, err));
    CS_TRY(cli_http_open(args, &h, err));
    CS_TRY(get_all(h, &all, err));
    const json_t *f = find(all, kind, target);
    if (f == NULL)
        return cs_err_set(
            err, CS_INVALID,
            "the %s '%s' is not frozen; run 'countersign freezes' to list the current freezes",
            kind, target);
    CS_TRY(make_thaw(args, all, f, a, &thaw, err));
    CS_TRY(add_signatures(args, thaw, a, err));
    return export != NULL ? export_thaw(args, export, thaw, f, err) : send_thaw(args, h, thaw, err);
}

int freeze_run_thaw(const struct cli_args *args)
{
    struct cs_err err = {0};
    return finish(args, thaw(args, &err), &err);
}

static enum cs_rc sign_file(const struct cli_args *args, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_AUTO(json_t) j = NULL;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (cli_nth(args, "key", 0) == NULL)
        return cli_usage_error(err, "missing required option --key (your administrator key)");
    CS_TRY(read_thaw(cli_word(args), &j, err));
    CS_TRY(add_signatures(args, j, a, err));
    return write_file(cli_word(args), j, err);
}

int freeze_run_sign(const struct cli_args *args)
{
    struct cs_err err = {0};
    return finish(args, sign_file(args, &err), &err);
}

static enum cs_rc submit_file(const struct cli_args *args, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) j = NULL;
    CS_TRY(read_thaw(cli_word(args), &j, err));
    CS_TRY(cli_http_open(args, &h, err));
    return send_thaw(args, h, j, err);
}

int freeze_run_submit(const struct cli_args *args)
{
    struct cs_err err = {0};
    return finish(args, submit_file(args, &err), &err);
}
