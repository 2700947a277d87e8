/* countersign-keys list|generate|import|csr|openpgp|resume: shows what keys the token has, makes
 * signing keys inside it or puts others there, asks a certificate authority for their certificates,
 * writes their OpenPGP public keys, and lets keyd try a corrected PIN. SPDX-License-Identifier:
 * Apache-2.0 */
#include "adapter/pkcs11/pkcs11.h"
#include "adapter/softkeys/softkeys.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/str.h"
#include "crypto/certificate.h"
#include "crypto/chain.h"
#include "crypto/request.h"
#include "detached/detached.h"
#include "key_store_options.h"
#include "keyd_state.h"
#include "keys_import.h"
#include "module_environment.h"
#include "options.h"
#include "service/service.h"

#include <openssl/crypto.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    PATH = 4096,
    MOST_OTHERS = 120,
    MOST_SIGNATURE = 2048,
    MOST_KEY = 16384,
    MOST_PFX = 1 << 20
};

#define WORDS "list, generate, import, csr, openpgp or resume"

static const struct cs_option own[] = {
    PKCS11_TOKEN_OPTIONS,
    PKCS11_ACCESS_OPTIONS("", ""),
    SOFTKEYS_OPTIONS(""),
    {"keyd.state_directory", CS_OPTION_PATH, NULL, 0, 0, 0,
     "resume: the key daemon's state directory. Default: the directory of the PIN file."},
    {"label", CS_OPTION_TEXT, NULL, 0, 0, 0, "Label of the key in the HSM token."},
    {"type", CS_OPTION_TEXT, "rsa-3072", 0, 0, 0,
     "Algorithm of the key to generate: rsa-3072, rsa-4096, ec-p256 or ec-p384."},
    {"subject", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "csr: subject of the CSR, such as CN=Example,O=Example Org,C=AT. Default: the label as the "
     "common name. Most CAs replace the subject with the data that they verified."},
    {"pfx", CS_OPTION_PATH, NULL, 0, 0, 0,
     "import: PFX (PKCS #12) file that contains a key and its certificates."},
    {"passphrase_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "import: file that contains the passphrase of the PFX file."},
    {"certificate", CS_OPTION_PATH, NULL, 0, 0, 0,
     "openpgp: file that contains the key's certificate, with or without its chain. The start of "
     "its validity period becomes part of the OpenPGP key."},
    {"user-id", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "openpgp: user ID of the key, such as \"Example releases <releases@example.org>\"."},
    {"out", CS_OPTION_PATH, NULL, 0, 0, 0,
     "csr, openpgp, import: output file for the CSR (PEM), the public key (armored) or the "
     "certificates (PEM). Default: LABEL.csr, LABEL.asc or LABEL.pem."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};
/* The tool reads the signer's or the key daemon's file, and skips their other options. */
static struct cs_option others[MOST_OTHERS];
static struct cs_option keyd_others[MOST_OTHERS];
static const struct cs_option *const tables[] = {own, cs_options_common, others, keyd_others, NULL};

struct signer {
    const struct cs_keys *keys;
    const struct cs_key *key;
};

static enum cs_rc sign(void *self, const char *hash, struct cs_bytes digest, struct cs_buf *out,
                       struct cs_err *err)
{
    const struct signer *s = self;
    const struct cs_sign_input in = {.scheme = s->key->kind == CS_KEY_RSA ? CS_SCHEME_RSA_PKCS1
                                                                          : CS_SCHEME_ECDSA,
                                     .hash = hash,
                                     .digest = digest};
    return s->keys->sign(s->keys->self, s->key, &in, out, err);
}

static enum cs_rc need(const struct cs_options *o, const char *name, const char **out,
                       struct cs_err *err)
{
    *out = cs_option_text(o, name);
    return **out != '\0' ? CS_OK
                         : cs_err_set(err, CS_INVALID, "missing required option --%s", name);
}

/* The backend that the options name. */
struct backend {
    struct cs_pkcs11 *token;
    struct cs_softkeys *soft;
};

static enum cs_rc generate(const struct cs_options *o, const struct backend *b, struct cs_err *err)
{
    const char *label = NULL;
    const char *type = cs_option_text(o, "type");
    CS_TRY(need(o, "label", &label, err));
    CS_TRY(b->soft != NULL ? cs_softkeys_generate(b->soft, label, type, err)
                           : cs_pkcs11_generate(b->token, label, type, err));
    printf("%s: generated a new %s key\n", label, type);
    return CS_OK;
}

static void show(void *ctx, const char *label, const struct cs_key *key)
{
    CS_AUTO_BUF shown = CS_BUF_INIT(PATH);
    char type[CS_KEY_TYPE] = "-";
    char hex[2 * sizeof(key->spki_sha256) + 1] = "(not usable for signing)";
    size_t *n = ctx;
    if (key != NULL) {
        cs_key_type(key, type);
        cs_hex_encode(key->spki_sha256, sizeof(key->spki_sha256), hex);
    }
    cs_ignore(cs_text_show(&shown, label, strlen(label), NULL), "what does not fit is left out");
    printf("%-24s  %-9s  %s\n", shown.len == 0 ? "" : cs_buf_cstr(&shown), type, hex);
    ++*n;
}

/* The digests are those of the public keys, as certificates and the registry's floors have them. */
static enum cs_rc list(const struct backend *b, struct cs_err *err)
{
    const struct cs_keys *keys =
        b->soft != NULL ? cs_softkeys_port(b->soft) : cs_pkcs11_port(b->token);
    size_t n = 0;
    CS_TRY(keys->list(keys->self, show, &n, err));
    if (n == 0)
        fputs("countersign-keys: no keys found; create one with 'generate'\n", stderr);
    return CS_OK;
}

/* The file, as it is said, else by the label. */
static enum cs_rc name_file(const struct cs_options *o, const char *label, const char *suffix,
                            char out[PATH], struct cs_err *err)
{
    const char *said = cs_option_text(o, "out");
    if (*said == '\0' && strchr(label, '/') != NULL)
        return cs_err_set(err, CS_INVALID,
                          "--out is required because the label '%s' is not a valid file name",
                          label);
    return cs_strf(out, PATH, err, "%s%s", *said == '\0' ? label : said,
                   *said == '\0' ? suffix : "");
}

/* The key that --label names, and how it signs. */
static enum cs_rc find_key(const struct cs_options *o, const struct backend *b, const char **label,
                           struct signer *s, struct cs_err *err)
{
    s->keys = b->soft != NULL ? cs_softkeys_port(b->soft) : cs_pkcs11_port(b->token);
    CS_TRY(need(o, "label", label, err));
    return s->keys->find(s->keys->self, *label, &s->key, err);
}

static enum cs_rc csr(const struct cs_options *o, const struct backend *b, struct cs_err *err)
{
    CS_AUTO_BUF pem = CS_BUF_INIT(64 * 1024);
    struct signer s;
    const char *label = NULL;
    char subject[CS_CSR_SUBJECT];
    char path[PATH];
    CS_TRY(find_key(o, b, &label, &s, err));
    CS_TRY(cs_csr_subject(cs_option_text(o, "subject"), label, subject, err));
    CS_TRY(name_file(o, label, ".csr", path, err));
    const struct cs_csr in = {.self = &s, .sign = sign, .subject = subject, .spki = s.key->spki};
    CS_TRY(cs_csr_make(&in, &pem, err));
    CS_TRY(cs_file_write_atomic(path, pem.ptr, pem.len, 0644, err));
    printf("%s: certificate request for key '%s', subject %s\n", path, label, subject);
    return CS_OK;
}

static enum cs_rc import_file(const struct cs_options *o, const struct backend *b,
                              const char *passphrase, struct cs_err *err)
{
    CS_AUTO_BUF file = CS_BUF_INIT(MOST_PFX);
    CS_AUTO_BUF chain = CS_BUF_INIT(MOST_PFX);
    EVP_PKEY *key = NULL;
    const char *pfx = NULL;
    const char *label = NULL;
    char path[PATH];
    CS_TRY(need(o, "pfx", &pfx, err));
    CS_TRY(need(o, "label", &label, err));
    CS_TRY(name_file(o, label, ".pem", path, err));
    CS_TRY(cs_file_read(pfx, &file, err));
    enum cs_rc rc = pfx_read(cs_buf_view(&file), passphrase, &key, &chain, err);
    OPENSSL_cleanse(file.ptr, file.len);
    if (rc == CS_OK)
        rc = b->soft != NULL ? cs_softkeys_import(b->soft, label, key, err)
                             : cs_pkcs11_import(b->token, label, key, err);
    if (rc == CS_OK)
        rc = cs_file_write_atomic(path, chain.ptr, chain.len, 0644, err);
    EVP_PKEY_free(key);
    CS_TRY(rc);
    printf("%s: imported the key and wrote its certificates to %s. Destroy %s and all copies of "
           "it, because anyone who has a copy can sign\n",
           label, path, pfx);
    return CS_OK;
}

static enum cs_rc import(const struct cs_options *o, const struct backend *b, struct cs_err *err)
{
    CS_AUTO_BUF secret = CS_BUF_INIT(PATH);
    const char *from = cs_option_text(o, "passphrase_file");
    if (from[0] != '\0')
        CS_TRY(cs_file_read(from, &secret, err));
    while (secret.len > 0 && strchr("\r\n", secret.ptr[secret.len - 1]) != NULL)
        secret.len--;
    const char *passphrase = cs_buf_cstr(&secret);
    const enum cs_rc rc = import_file(o, b, passphrase == NULL ? "" : passphrase, err);
    OPENSSL_cleanse(secret.ptr, secret.len);
    return rc;
}

static enum cs_rc read_certificate(const struct cs_options *o, const struct cs_key *key,
                                   struct cs_arena *a, struct cs_chain *out, struct cs_err *err)
{
    CS_AUTO_BUF file = CS_BUF_INIT(CS_CHAIN_MAX_FILE);
    struct cs_certificate_facts facts;
    const char *path = NULL;
    CS_TRY(need(o, "certificate", &path, err));
    CS_TRY(cs_file_read(path, &file, err));
    CS_TRY(cs_chain_read(cs_buf_view(&file), a, out, err));
    CS_TRY(cs_certificate_describe(out->list[0], &facts, err));
    return memcmp(facts.spki_sha256, key->spki_sha256, sizeof(facts.spki_sha256)) == 0
               ? CS_OK
               : cs_err_code(err, CS_INVALID, "certificate.other_key",
                             "%s: the certificate for %s belongs to a different key", path,
                             facts.subject);
}

/* As OpenPGP and X.509 write it. */
static enum cs_rc sign_digest(struct signer *s, const char *hash, const struct cs_buf *digest,
                              struct cs_buf *out, struct cs_err *err)
{
    CS_AUTO_BUF raw = CS_BUF_INIT(MOST_SIGNATURE);
    CS_TRY(sign(s, hash, cs_buf_view(digest), &raw, err));
    return s->key->kind == CS_KEY_EC ? cs_ecdsa_to_der(cs_buf_view(&raw), out, err)
                                     : cs_buf_add(out, raw.ptr, raw.len, err);
}

static enum cs_rc openpgp(const struct cs_options *o, const struct backend *b, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(CS_CHAIN_MAX_FILE);
    CS_AUTO_BUF digest = CS_BUF_INIT(64);
    CS_AUTO_BUF signature = CS_BUF_INIT(MOST_SIGNATURE);
    CS_AUTO_BUF file = CS_BUF_INIT(MOST_KEY);
    struct cs_chain chain;
    struct signer s;
    const char *label = NULL;
    const char *user_id = NULL;
    char path[PATH];
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(need(o, "user-id", &user_id, err));
    CS_TRY(find_key(o, b, &label, &s, err));
    CS_TRY(read_certificate(o, s.key, a, &chain, err));
    CS_TRY(name_file(o, label, ".asc", path, err));
    const struct cs_detached in = {.hash = s.key->kind == CS_KEY_EC && s.key->bits > 256 ? "sha384"
                                                                                         : "sha256",
                                   .chain = chain.list,
                                   .n_chain = chain.n};
    CS_TRY(cs_openpgp_key_digest(&in, user_id, &digest, err));
    CS_TRY(sign_digest(&s, in.hash, &digest, &signature, err));
    CS_TRY(cs_openpgp_key_build(&in, user_id, cs_buf_view(&signature), &file, err));
    CS_TRY(cs_file_write_atomic(path, file.ptr, file.len, 0644, err));
    printf("%s: OpenPGP public key of '%s', for %s\n", path, label, user_id);
    return CS_OK;
}

/* keyd looks at this file's time before it dares to use the secret again. */
static enum cs_rc resume(const struct cs_options *o, struct cs_err *err)
{
    char path[KEYD_PATH];
    if (keyd_pin_file(o)[0] == '\0')
        return cs_err_set(err, CS_INVALID,
                          "missing required option --pkcs11.pin_file or "
                          "--softkeys.passphrase_file; if the key daemon runs as a service, pass "
                          "its file with --config");
    CS_TRY(keyd_state_path(o, ".resume", path, err));
    CS_TRY(cs_file_write_atomic(path, "resume\n", 7, 0644, err));
    printf("%s: the signer will try the PIN again with its next job\n", path);
    return CS_OK;
}

/* For the token's module, which is not loaded yet; this process has one thread. */
static enum cs_rc set_environment(const char *words, struct cs_err *err)
{
    while (*words != '\0') {
        const size_t n = strcspn(words, " ");
        char *word = n == 0 ? NULL : strndup(words, n); /* the environment keeps it */
        if (n > 0 && (word == NULL || strchr(word, '=') == NULL || putenv(word) != 0)) {
            free(word);
            return cs_err_set(err, CS_INVALID, "pkcs11.environment: expected NAME=VALUE");
        }
        words += n + (words[n] == ' ');
    }
    return CS_OK;
}

static enum cs_rc open_backend(const struct cs_options *o, struct backend *b, struct cs_err *err)
{
    struct cs_softkeys_options s = {.directory = cs_option_text(o, "softkeys.directory")};
    struct cs_pkcs11_options p = {.init_args = cs_option_text(o, "pkcs11.init_args")};
    if (s.directory[0] != '\0') {
        CS_TRY(need(o, "softkeys.passphrase_file", &s.passphrase_file, err));
        return cs_softkeys_open(&s, &b->soft, err);
    }
    CS_TRY(set_environment(cs_option_text(o, "pkcs11.environment"), err));
    CS_TRY(module_environment_load(cs_option_text(o, "pkcs11.environment_file"), err));
    CS_TRY(need(o, "pkcs11.module", &p.module, err));
    CS_TRY(need(o, "pkcs11.token", &p.token_label, err));
    CS_TRY(need(o, "pkcs11.pin_file", &p.pin_file, err));
    return cs_pkcs11_open(&p, &b->token, err);
}

static enum cs_rc work(const struct cs_options *o, const char *word, const struct backend *b,
                       struct cs_err *err)
{
    if (strcmp(word, "list") == 0)
        return list(b, err);
    if (strcmp(word, "generate") == 0)
        return generate(o, b, err);
    if (strcmp(word, "import") == 0)
        return import(o, b, err);
    if (strcmp(word, "csr") == 0)
        return csr(o, b, err);
    if (strcmp(word, "openpgp") == 0)
        return openpgp(o, b, err);
    return cs_err_set(err, CS_INVALID, "the command must be " WORDS ", not '%s'", word);
}

static enum cs_rc run(const struct cs_options *o, const char *word, struct cs_err *err)
{
    struct backend b = {.token = NULL};
    if (strcmp(word, "resume") == 0)
        return resume(o, err);
    enum cs_rc rc = open_backend(o, &b, err);
    if (rc == CS_OK)
        rc = work(o, word, &b, err);
    cs_pkcs11_close(b.token);
    cs_softkeys_close(b.soft);
    return rc;
}

static int command(const struct cs_options *o, const char *const *words, size_t n)
{
    struct cs_err err = {0};
    if (n != 1) {
        fprintf(stderr, "countersign-keys: the command must be " WORDS "\n");
        return 2;
    }
    if (run(o, words[0], &err) == CS_OK)
        return 0;
    fprintf(stderr, "countersign-keys: %s\n", err.msg);
    return 1;
}

static enum cs_rc no_daemon(struct cs_app *app, void **state, struct cs_err *err)
{
    (void)app;
    (void)state;
    return cs_err_set(err, CS_INVALID, "the command must be " WORDS);
}

int main(int argc, char **argv)
{
    cs_options_foreign(tables, signer_options, others, MOST_OTHERS);
    cs_options_foreign(tables, keyd_service_options, keyd_others, MOST_OTHERS);
    return cs_service_main(
        argc, argv,
        &(const struct cs_service){
            .name = "keys", .tables = tables, .start = no_daemon, .command = command});
}
