/* Signs assertions for a Google service account; see service_account.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "service_account.h"

#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "codec/json_members.h"

#include <jansson.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <string.h>

enum { LIFETIME_S = 1800, MAX_SIGNATURE = 1024 };

struct smtp_service_account {
    json_t *file; /* without the private key */
    EVP_PKEY *key;
};

static enum cs_rc load(struct smtp_service_account *account, const char *path, struct cs_err *err)
{
    static char no_passphrase[] = "";
    json_error_t problem;
    account->file = json_load_file(path, 0, &problem);
    /* The text of a syntax error would quote the file. */
    if (account->file == NULL)
        return cs_err_code(err, CS_INVALID, "mail.oauth",
                           "smtp.oauth_service_account_file: '%s' %s", path,
                           json_error_code(&problem) == json_error_cannot_open_file
                               ? "cannot be opened; check that it exists and is readable"
                               : "is not valid JSON");
    BIO *pem = BIO_new_mem_buf(cs_json_text(account->file, "private_key"), -1);
    account->key = pem == NULL ? NULL : PEM_read_bio_PrivateKey(pem, NULL, NULL, no_passphrase);
    BIO_free(pem);
    ERR_clear_error();
    json_object_del(account->file, "private_key");
    if (account->key == NULL || !EVP_PKEY_is_a(account->key, "RSA") ||
        cs_json_text(account->file, "client_email")[0] == '\0' ||
        cs_json_text(account->file, "token_uri")[0] == '\0')
        return cs_err_code(err, CS_INVALID, "mail.oauth",
                           "smtp.oauth_service_account_file: '%s' is not the key file of a service "
                           "account; it needs client_email, token_uri and an RSA private_key",
                           path);
    return CS_OK;
}

enum cs_rc smtp_service_account_read(const char *path, struct smtp_service_account **out,
                                     struct cs_err *err)
{
    struct smtp_service_account *account = cs_calloc(1, sizeof(*account));
    if (account == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = load(account, path, err);
    if (rc == CS_OK)
        *out = account;
    else
        smtp_service_account_free(account);
    return rc;
}

void smtp_service_account_free(struct smtp_service_account *account)
{
    if (account == NULL)
        return;
    json_decref(account->file);
    EVP_PKEY_free(account->key);
    cs_free(account);
}

const char *smtp_service_account_token_url(const struct smtp_service_account *account)
{
    return cs_json_text(account->file, "token_uri");
}

static enum cs_rc add_part(struct cs_buf *out, const void *bytes, size_t n, const char *after,
                           struct cs_err *err)
{
    CS_AUTO_STR encoded = cs_base64url_encode(bytes, n);
    return encoded == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                           : cs_buf_addf(out, err, "%s%s", encoded, after);
}

/* Takes ownership of 'object', which is NULL if it could not be built. */
static enum cs_rc add_json(struct cs_buf *out, json_t *object, const char *after,
                           struct cs_err *err)
{
    char text[4096];
    const size_t n = object == NULL ? 0 : json_dumpb(object, text, sizeof(text), JSON_COMPACT);
    json_decref(object);
    if (n == 0 || n > sizeof(text))
        return cs_err_code(
            err, CS_DENIED, "mail.login",
            "cannot build the OAuth assertion; check smtp.user and smtp.oauth_scope");
    return add_part(out, text, n, after, err);
}

enum cs_rc smtp_service_account_assertion(const struct smtp_service_account *account,
                                          const char *mailbox, const char *scope,
                                          struct cs_buf *out, struct cs_err *err)
{
    uint8_t signature[MAX_SIGNATURE];
    size_t n = sizeof(signature);
    const size_t start = out->len;
    const json_int_t now_s = cs_now_ms() / 1000;
    CS_TRY(add_json(out, json_pack("{s:s,s:s}", "alg", "RS256", "typ", "JWT"), ".", err));
    CS_TRY(add_json(out,
                    json_pack("{s:s,s:s,s:s,s:s,s:I,s:I}", "iss",
                              cs_json_text(account->file, "client_email"), "sub", mailbox, "scope",
                              scope, "aud", cs_json_text(account->file, "token_uri"), "iat", now_s,
                              "exp", now_s + LIFETIME_S),
                    "", err));
    EVP_MD_CTX *ctx = EVP_MD_CTX_new();
    const bool ok = ctx != NULL &&
                    EVP_DigestSignInit(ctx, NULL, EVP_sha256(), NULL, account->key) == 1 &&
                    EVP_DigestSign(ctx, signature, &n, out->ptr + start, out->len - start) == 1;
    EVP_MD_CTX_free(ctx);
    if (!ok)
        return cs_err_code(err, CS_DENIED, "mail.login",
                           "cannot sign with the key in smtp.oauth_service_account_file");
    CS_TRY(cs_buf_add_str(out, ".", err));
    return add_part(out, signature, n, "", err);
}
