/* Implements `countersign certificates import`, which imports a PFX file into a signer pool's HSM
 * and adds its certificate.
 *
 * With --trust, the command encrypts to the keys in the root-signed registry and verifies the key
 * daemon's record of the import. A compromised gateway then cannot obtain the private key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "certificates.h"
#include "cli.h"
#include "client/http.h"
#include "crypto/chain.h"
#include "crypto/pfx_envelope.h"
#include "output.h"
#include "prompt.h"
#include "tables/admin.h"
#include "trust/import_keys.h"

#include "proto/results.pb-c.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { ARENA = 4 << 20, POLL_US = 250000, LINE = 1024 };

/* One run of the command. All members are borrowed. */
struct import {
    const struct cli_args *args;
    struct cli_http *http;
    struct cs_arena *a;
    struct cs_pfx_target target;
    const char *name;
    const char *purpose;
    bool verifies; /* --trust is set */
};

/* Sends a POST if there is a body, and otherwise a GET. */
static enum cs_rc call(const struct import *i, const char *path, json_t *body, json_t **out,
                       struct cs_err *err)
{
    const struct cli_request q = {
        .method = body != NULL ? "POST" : "GET", .path = path, .json = body, .out_fd = -1};
    return cli_http_json(i->http, &q, out, err);
}

/* --- encryption ------------------------------------------------------------------------------- */

static enum cs_rc fetch_recipients(const struct import *i, struct cs_buf *out, struct cs_err *err)
{
    CS_AUTO(json_t) answer = NULL;
    CS_TRY(call(i, "/SignerPools", NULL, &answer, err));
    const json_t *pools = json_object_get(answer, "signerPools");
    for (size_t p = 0; p < json_array_size(pools); p++) {
        const json_t *keys = json_object_get(json_array_get(pools, p), "importKeys");
        if (strcmp(cli_member(json_array_get(pools, p), "name"), i->target.pool) != 0)
            continue;
        for (size_t k = 0; k < json_array_size(keys); k++) {
            const json_t *key = json_array_get(keys, k);
            CS_TRY(cs_base64_decode(json_string_value(key), json_string_length(key), out, err));
        }
        return CS_OK;
    }
    return cs_err_code(err, CS_INVALID, "keys.pool",
                       "this organization has no signer pool '%.100s'; correct --pool",
                       i->target.pool);
}

static enum cs_rc load_recipients(const struct import *i, struct cs_buf *out, struct cs_err *err)
{
    CS_AUTO(cs_trust) trust = NULL;
    if (!i->verifies) {
        fputs("warning: without --trust, the gateway supplies the encryption keys; use --trust for "
              "a key that you will protect\n",
              stderr);
        return fetch_recipients(i, out, err);
    }
    CS_TRY(certificates_load_trust(i->args, &trust, err));
    return cs_pool_import_keys(cs_trust_registry(trust), i->target.pool, cs_now_ms(), out, err);
}

static enum cs_rc read_password(const struct cli_args *args, struct cs_buf *out, struct cs_err *err)
{
    const char *path = cli_value(args, "password-file");
    CS_TRY(cs_buf_reserve(out, CS_PFX_PASSWORD_MAX + 2, err));
    if (path == NULL) {
        CS_TRY(cli_prompt("PFX password: ", true, (char *)out->ptr, CS_PFX_PASSWORD_MAX + 2, err));
        out->len = strlen((const char *)out->ptr);
        return CS_OK;
    }
    CS_TRY(cs_file_read(path, out, err));
    while (out->len > 0 && (out->ptr[out->len - 1] == '\n' || out->ptr[out->len - 1] == '\r'))
        out->len--;
    return CS_OK;
}

static enum cs_rc encrypt_file(const struct import *i, struct cs_buf *out, struct cs_err *err)
{
    CS_AUTO_BUF recipients = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX);
    CS_AUTO_SECRET_BUF file = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX);
    CS_AUTO_SECRET_BUF password = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX);
    if (cs_file_read(cli_word(i->args), &file, err) != CS_OK)
        return cs_err_wrap(err, "cannot read the PFX file");
    CS_TRY(load_recipients(i, &recipients, err));
    CS_TRY(read_password(i->args, &password, err));
    const struct cs_pfx_contents contents = {cs_buf_view(&password), cs_buf_view(&file)};
    return cs_pfx_seal(&i->target, cs_buf_view(&recipients), &contents, out, err);
}

/* --- the key ---------------------------------------------------------------------------------- */

/* Replaces *key until the import has ended. The scheduler's deadline limits the wait. */
static enum cs_rc wait_for_key(const struct import *i, json_t **key, struct cs_err *err)
{
    char path[LINE];
    char line[LINE];
    bool reported = false;
    CS_TRY(cs_strf(path, sizeof(path), err, "/Keys/%s", cli_member(*key, "keyId")));
    while (strcmp(cli_member(*key, "state"), "asked") == 0) {
        const json_t *reason = json_object_get(*key, "failure");
        if (reason != NULL && !reported)
            fprintf(stderr, "waiting: %s\n",
                    cli_escape(cli_member(reason, "message"), line, sizeof(line)));
        reported = reported || reason != NULL;
        json_t *next = NULL;
        usleep(POLL_US);
        CS_TRY(call(i, path, NULL, &next, err));
        json_decref(*key);
        *key = next;
    }
    const json_t *f = json_object_get(*key, "failure");
    if (strcmp(cli_member(*key, "state"), "made") == 0)
        return CS_OK;
    return cs_err_code(err, CS_INVALID, cli_member(f, "code"), "the import failed: %.400s",
                       cli_member(f, "message"));
}

/* Imports the key, and appends the PFX file's certificates to 'chain'. */
static enum cs_rc import_key(const struct import *i, struct cs_buf *chain, struct cs_err *err)
{
    CS_AUTO_BUF envelope = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX);
    CS_AUTO(json_t) key = NULL;
    struct cs_event e;
    CS_TRY(encrypt_file(i, &envelope, err));
    CS_AUTO_STR encoded = cs_base64_encode(envelope.ptr, envelope.len);
    CS_AUTO(json_t)
    body = json_pack("{s:s,s:s,s:s,s:s,s:s}", "pool", i->target.pool, "label", i->target.label,
                     "certificateName", i->name, "purpose", i->purpose, "encryptedPfx", encoded);
    if (body == NULL)
        return cs_err_set(err, CS_INVALID, "--slug, --name, --pool and --purpose must be UTF-8");
    CS_TRY(call(i, "/Keys", body, &key, err));
    CS_TRY(wait_for_key(i, &key, err));
    if (!i->verifies)
        return cs_buf_add_str(chain, cli_member(key, "certificate"), err);
    CS_TRY(certificates_verify_key(i->args, key, i->a, &e, err));
    const Cs__Results__KeyMade *m = (const Cs__Results__KeyMade *)e.message;
    if (!m->imported || strcmp(m->organization_id, i->target.organization_id) != 0 ||
        strcmp(m->pool, i->target.pool) != 0 || strcmp(m->label, i->target.label) != 0)
        return cs_err_code(err, CS_DENIED, "keys.other",
                           "the gateway returned a signed record that is not for this import");
    return cs_buf_add_str(chain, m->certificate, err);
}

/* --- the certificate -------------------------------------------------------------------------- */

static enum cs_rc add_certificate(const struct import *i, const char *chain, struct cs_err *err)
{
    CS_AUTO(json_t) answer = NULL;
    char line[LINE];
    const char *slug = i->target.label;
    CS_AUTO(json_t)
    body = json_pack("{s:s,s:s,s:s,s:s,s:s,s:s}", "slug", slug, "name", i->name, "pool",
                     i->target.pool, "key", slug, "purpose", i->purpose, "chain", chain);
    if (body == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (call(i, "/Certificates", body, &answer, err) != CS_OK)
        return cs_err_wrap(err, "the key was imported, but its certificate was not added (continue "
                                "on the Certificates page)");
    if (cli_wants_json(i->args)) {
        cli_print_json(json_incref(answer));
        return CS_OK;
    }
    const json_t *details = json_object_get(answer, "details");
    printf("Certificate %s imported\n", slug);
    if (details == NULL) /* the change is stored, and takes effect when Kafka has it */
        return CS_OK;
    printf("subject  %s\n", cli_escape(cli_member(details, "subject"), line, sizeof(line)));
    printf("expires  %s\n", cli_escape(cli_member(details, "notAfter"), line, sizeof(line)));
    printf("SHA-256  %s\n", cli_escape(cli_member(details, "sha256"), line, sizeof(line)));
    return CS_OK;
}

static enum cs_rc run(const struct cli_args *args, struct cs_err *err)
{
    CS_AUTO(cli_http) http = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_AUTO_BUF chain = CS_BUF_INIT(CS_CHAIN_MAX_FILE);
    const char *slug = NULL;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cli_need(args, "slug", &slug, err));
    if (!cs_slug_valid(slug))
        return cs_err_set(err, CS_INVALID,
                          "invalid --slug '%.100s'; use only a-z, 0-9, '.', '_' and '-'", slug);
    CS_TRY(cli_http_open(args, &http, err));
    const char *name = cli_value(args, "name");
    const struct import i = {.args = args,
                             .http = http,
                             .a = a,
                             .target = {cli_http_organization(http), cli_value(args, "pool"), slug},
                             .name = name != NULL ? name : slug,
                             .purpose = cli_value(args, "purpose"),
                             .verifies = cli_value(args, "trust") != NULL};
    CS_TRY(import_key(&i, &chain, err));
    return add_certificate(&i, cs_buf_cstr(&chain), err);
}

int certificates_run_import(const struct cli_args *args)
{
    struct cs_err err = {0};
    err.rc = run(args, &err);
    return err.rc == CS_OK ? CLI_DONE : cli_fail(args, &err);
}
