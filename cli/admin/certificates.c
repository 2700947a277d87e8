/* Implements `countersign certificates csr`, which downloads the CSR of a key generated in a
 * signer pool's HSM.
 *
 * The command verifies the key daemon's signature on the CSR. An administrator who has a CA
 * certify a protected key therefore need not trust the gateway.
 * SPDX-License-Identifier: Apache-2.0 */
#include "certificates.h"

#include "base/file.h"
#include "base/hex.h"
#include "base/str.h"
#include "base/uuid.h"
#include "cli.h"
#include "client/http.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/request.h"
#include "output.h"
#include "tables/admin.h"
#include "trust/opener.h"

#include "proto/results.pb-c.h"

#include <stdio.h>
#include <string.h>

enum { ARENA = 4 << 20, PATH = 1024 };

/* --- fetching the key from the gateway -------------------------------------------------------- */

static enum cs_rc get(struct cli_http *h, const char *path, json_t **out, struct cs_err *err)
{
    const struct cli_request q = {.method = "GET", .path = path, .out_fd = -1};
    return cli_http_json(h, &q, out, err);
}

/* Finds the newest generated key with this label, or else the newest key request with it. */
static enum cs_rc find_label(struct cli_http *h, const char *label, char id[CS_UUID_TEXT],
                             struct cs_err *err)
{
    CS_AUTO(json_t) all = NULL;
    const json_t *found = NULL;
    const json_t *k = NULL;
    size_t i = 0;
    CS_TRY(get(h, "/Keys", &all, err));
    json_array_foreach(json_object_get(all, "keys"), i, k)
    {
        const bool made = strcmp(cli_member(k, "state"), "made") == 0;
        if (strcmp(cli_member(k, "label"), label) == 0 &&
            (found == NULL || (made && strcmp(cli_member(found, "state"), "made") != 0)))
            found = k;
    }
    if (found == NULL)
        return cs_err_code(err, CS_NOT_FOUND, "keys.missing",
                           "this organization has not requested a key with the label '%.100s'",
                           label);
    return cs_strf(id, CS_UUID_TEXT, err, "%s", cli_member(found, "keyId"));
}

/* Explains why the key has no CSR: generation is pending or has failed. */
static enum cs_rc no_csr_error(const json_t *k, struct cs_err *err)
{
    const json_t *f = json_object_get(k, "failure");
    const bool asked = strcmp(cli_member(k, "state"), "asked") == 0;
    return cs_err_code(err, asked ? CS_CONFLICT : CS_INVALID,
                       f == NULL ? "keys.asked" : cli_member(f, "code"), "key '%.100s' %s%s%.300s",
                       cli_member(k, "label"), asked ? "is not ready yet" : "could not be created",
                       f == NULL ? "" : ": ", f == NULL ? "" : cli_member(f, "message"));
}

/* --- verifying the key daemon's event --------------------------------------------------------- */

enum cs_rc certificates_load_trust(const struct cli_args *args, struct cs_trust **out,
                                   struct cs_err *err)
{
    const char *registry = cli_value(args, "registry");
    const char *root = NULL;
    char beside[PATH];
    CS_TRY(cli_need(args, "trust", &root, err));
    const char *slash = strrchr(root, '/');
    CS_TRY(cs_strf(beside, sizeof(beside), err, "%.*sregistry.bin",
                   slash == NULL ? 0 : (int)(slash + 1 - root), root));
    return cs_trust_load(root, registry != NULL ? registry : beside, out, err);
}

/* Checks that the event is about this key, that a key daemon of the key's pool signed it, and
 * that the CSR is for the public key in the event. */
static enum cs_rc check_key_event(const struct cs_event *e, const char *id, struct cs_err *err)
{
    const Cs__Results__KeyMade *m = (const Cs__Results__KeyMade *)e->message;
    struct cs_csr_facts facts;
    if (strcmp(e->type->name, "cs.results.KeyMade") != 0 || strcmp(m->key_id, id) != 0)
        return cs_err_code(err, CS_DENIED, "keys.other",
                           "the gateway returned a signed record that is not for this key request");
    if (strcmp(e->pool, m->pool) != 0)
        return cs_err_code(
            err, CS_DENIED, "keys.pool",
            "the CSR record is signed by pool '%.60s', but the key belongs to pool '%.60s'",
            e->pool, m->pool);
    CS_TRY(cs_csr_read(cs_bytes_str(m->request), &facts, err));
    if (!cs_bytes_eq(cs_bytes(facts.spki_sha256, sizeof(facts.spki_sha256)),
                     cs_field_bytes(&m->key_spki_sha256)))
        return cs_err_code(err, CS_DENIED, "keys.other", "the CSR belongs to another key");
    return CS_OK;
}

enum cs_rc certificates_verify_key(const struct cli_args *args, const json_t *k, struct cs_arena *a,
                                   struct cs_event *out, struct cs_err *err)
{
    CS_AUTO(cs_trust) trust = NULL;
    CS_AUTO_BUF raw = CS_BUF_INIT(CS_ENVELOPE_MAX);
    const char *encoded = cli_member(k, "signed");
    CS_TRY(certificates_load_trust(args, &trust, err));
    CS_AUTO(cs_opener) opener = cs_opener_new(trust);
    CS_TRY(cs_base64_decode(encoded, strlen(encoded), &raw, err));
    const void *copy = cs_arena_memdup(a, raw.ptr, raw.len);
    if (opener == NULL || copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_open(opener, cs_bytes(copy, raw.len), NULL, -1, a, out, err));
    out->pool = cs_arena_strdup(a, out->pool); /* the original is freed with 'trust' */
    if (out->pool == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return check_key_event(out, cli_member(k, "keyId"), err);
}

/* --- output ----------------------------------------------------------------------------------- */

/* Escapes the value, because labels and subjects are untrusted input. */
static void print_fact(FILE *to, const char *name, const char *value)
{
    CS_AUTO_BUF shown = CS_BUF_INIT(1 << 16);
    cs_ignore(cs_text_show(&shown, value, strlen(value), NULL), "what does not fit is left out");
    fprintf(to, "%-8s %s\n", name, shown.len == 0 ? "" : cs_buf_cstr(&shown));
}

static void print_facts(FILE *to, const Cs__Results__KeyMade *m, const char *hex)
{
    print_fact(to, "key", m->label);
    print_fact(to, "type", m->type);
    print_fact(to, "pool", m->pool);
    print_fact(to, "subject", m->subject);
    print_fact(to, "SHA-256", hex);
}

static enum cs_rc write_request(const struct cli_args *args, const Cs__Results__KeyMade *m,
                                struct cs_err *err)
{
    const char *out = cli_value(args, "out");
    char hex[2 * 32 + 1] = "";
    if (m->key_spki_sha256.len == 32)
        cs_hex_encode(m->key_spki_sha256.data, m->key_spki_sha256.len, hex);
    if (out != NULL)
        CS_TRY(cs_file_write_atomic(out, m->request, strlen(m->request), 0644, err));
    if (cli_wants_json(args)) {
        cli_print_json(json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:s}", "keyId", m->key_id, "pool",
                                 m->pool, "label", m->label, "type", m->type, "subject", m->subject,
                                 "spkiSha256", hex, "request", m->request));
        return CS_OK;
    }
    print_facts(out != NULL ? stdout : stderr, m, hex);
    if (out == NULL)
        fputs(m->request, stdout);
    return CS_OK;
}

static enum cs_rc csr(const struct cli_args *args, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) k = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    const char *word = cli_word(args);
    char id[CS_UUID_TEXT];
    char path[80];
    struct cs_event e;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cli_http_open(args, &h, err));
    if (cs_uuid_parse(word, id, NULL) != CS_OK)
        CS_TRY(find_label(h, word, id, err));
    CS_TRY(cs_strf(path, sizeof(path), err, "/Keys/%s", id));
    CS_TRY(get(h, path, &k, err));
    if (strcmp(cli_member(k, "state"), "made") != 0)
        return no_csr_error(k, err);
    CS_TRY(certificates_verify_key(args, k, a, &e, err));
    return write_request(args, (const Cs__Results__KeyMade *)e.message, err);
}

int certificates_run_csr(const struct cli_args *args)
{
    struct cs_err err = {0};
    err.rc = csr(args, &err);
    return err.rc == CS_OK ? CLI_DONE : cli_fail(args, &err);
}
