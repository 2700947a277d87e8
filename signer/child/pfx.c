/* Reads a PFX file in the sandbox; see pfx.h. PKCS12_parse() would run any number of key derivation
 * rounds that a file asks for, so this code walks the structure itself.
 * SPDX-License-Identifier: Apache-2.0 */
#include "pfx.h"

#include "base/file.h"
#include "base/guard.h"
#include "child_io.h"
#include "codec/failure.h"
#include "crypto/pfx_envelope.h"
#include "pfx_key.h"

#include "proto/signer_internal.pb-c.h"

#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>

/* The certificates must leave room in an event. */
enum { MAX_PEM = 32 << 10 };

/* The state of the walk. The process exits after one file, so nothing is freed. */
struct reader {
    const char *password; /* NULL is the second encoding of an empty password */
    int password_length;
    bool password_verified;
    uint32_t max_rounds;
    int64_t rounds; /* used so far */
    EVP_PKEY *key;
    STACK_OF(X509) * certificates;
};

static enum cs_rc malformed(struct cs_err *err)
{
    return cs_err_code(err, CS_INVALID, "pfx.malformed",
                       "the file is not a PFX (PKCS #12) file, or it is damaged");
}

static enum cs_rc wrong_password(struct cs_err *err)
{
    return cs_err_code(err, CS_INVALID, "pfx.passphrase", "incorrect password for the PFX file");
}

static enum cs_rc unsupported(struct cs_err *err)
{
    return cs_err_code(err, CS_INVALID, "pfx.algorithm",
                       "the PFX file is protected with an unsupported algorithm; export it again "
                       "with AES-256 or 3DES, and with one password for the file and its key");
}

static enum cs_rc decryption_failed(const struct reader *r, struct cs_err *err)
{
    return r->password_verified ? unsupported(err) : wrong_password(err);
}

/* --- the limit on key derivation -------------------------------------------------------------- */

/* Counts the rounds of one derivation before it runs. An absent count means one round. */
static enum cs_rc count_rounds(struct reader *r, const ASN1_INTEGER *count, struct cs_err *err)
{
    int64_t rounds = 1;
    if (count != NULL && (ASN1_INTEGER_get_int64(&rounds, count) != 1 || rounds < 1))
        return malformed(err);
    if (CS_GUARD("pfx-rounds") && rounds > r->max_rounds - r->rounds)
        return cs_err_code(err, CS_INVALID, "pfx.rounds",
                           "the PFX file needs more than %u key derivation rounds; export it "
                           "again with a lower iteration count",
                           r->max_rounds);
    r->rounds += rounds;
    return CS_OK;
}

static enum cs_rc count_encryption(struct reader *r, const X509_ALGOR *algorithm,
                                   struct cs_err *err)
{
    if (OBJ_obj2nid(algorithm->algorithm) != NID_pbes2) {
        const PBEPARAM *p =
            ASN1_TYPE_unpack_sequence(ASN1_ITEM_rptr(PBEPARAM), algorithm->parameter);
        return p == NULL ? unsupported(err) : count_rounds(r, p->iter, err);
    }
    const PBE2PARAM *p = ASN1_TYPE_unpack_sequence(ASN1_ITEM_rptr(PBE2PARAM), algorithm->parameter);
    if (p == NULL || OBJ_obj2nid(p->keyfunc->algorithm) != NID_id_pbkdf2)
        return unsupported(err);
    const PBKDF2PARAM *kdf =
        ASN1_TYPE_unpack_sequence(ASN1_ITEM_rptr(PBKDF2PARAM), p->keyfunc->parameter);
    return kdf == NULL ? malformed(err) : count_rounds(r, kdf->iter, err);
}

/* --- the structure ---------------------------------------------------------------------------- */

static enum cs_rc verify_password(struct reader *r, PKCS12 *p12, struct cs_err *err)
{
    const X509_ALGOR *digest = NULL;
    const ASN1_INTEGER *rounds = NULL;
    if (!PKCS12_mac_present(p12))
        return CS_OK;
    PKCS12_get0_mac(NULL, &digest, NULL, &rounds, p12);
    if (EVP_get_digestbyobj(digest->algorithm) == NULL)
        return unsupported(err);
    CS_TRY(count_rounds(r, rounds, err));
    r->password_verified = PKCS12_verify_mac(p12, r->password, r->password_length) == 1;
    if (!r->password_verified && r->password_length == 0) {
        r->password = NULL;
        r->password_verified = PKCS12_verify_mac(p12, NULL, 0) == 1;
    }
    return r->password_verified ? CS_OK : wrong_password(err);
}

static enum cs_rc read_key(struct reader *r, const PKCS12_SAFEBAG *bag, struct cs_err *err)
{
    const PKCS8_PRIV_KEY_INFO *info = PKCS12_SAFEBAG_get0_p8inf(bag);
    const X509_SIG *encrypted = PKCS12_SAFEBAG_get0_pkcs8(bag);
    if (r->key != NULL)
        return cs_err_code(err, CS_INVALID, "pfx.several_keys",
                           "the PFX file contains more than one private key; export only the key "
                           "that you want to import");
    if (encrypted != NULL) {
        const X509_ALGOR *algorithm = NULL;
        X509_SIG_get0(encrypted, &algorithm, NULL);
        CS_TRY(count_encryption(r, algorithm, err));
        info = PKCS12_decrypt_skey(bag, r->password, r->password_length);
        if (info == NULL)
            return decryption_failed(r, err);
    }
    r->key = info == NULL ? NULL : EVP_PKCS82PKEY(info);
    return r->key != NULL ? CS_OK : malformed(err);
}

static enum cs_rc read_bag(struct reader *r, const PKCS12_SAFEBAG *bag, struct cs_err *err)
{
    const int type = PKCS12_SAFEBAG_get_nid(bag);
    if (type == NID_keyBag || type == NID_pkcs8ShroudedKeyBag)
        return read_key(r, bag, err);
    if (type != NID_certBag || PKCS12_SAFEBAG_get_bag_nid(bag) != NID_x509Certificate)
        return CS_OK;
    X509 *certificate = PKCS12_SAFEBAG_get1_cert(bag);
    return certificate != NULL && sk_X509_push(r->certificates, certificate) > 0 ? CS_OK
                                                                                 : malformed(err);
}

static enum cs_rc read_safe(struct reader *r, PKCS7 *safe, struct cs_err *err)
{
    STACK_OF(PKCS12_SAFEBAG) *bags = NULL;
    if (safe->d.ptr == NULL)
        return malformed(err);
    if (PKCS7_type_is_encrypted(safe)) {
        const PKCS7_ENC_CONTENT *content = safe->d.encrypted->enc_data;
        if (content->enc_data == NULL)
            return malformed(err);
        CS_TRY(count_encryption(r, content->algorithm, err));
        bags = PKCS12_unpack_p7encdata(safe, r->password, r->password_length);
        if (bags == NULL)
            return decryption_failed(r, err);
    } else if (!PKCS7_type_is_data(safe)) {
        return unsupported(err);
    } else if ((bags = PKCS12_unpack_p7data(safe)) == NULL) {
        return malformed(err);
    }
    for (int i = 0; i < sk_PKCS12_SAFEBAG_num(bags); i++)
        CS_TRY(read_bag(r, sk_PKCS12_SAFEBAG_value(bags, i), err));
    return CS_OK;
}

static enum cs_rc read_file(struct reader *r, struct cs_bytes file, struct cs_err *err)
{
    const unsigned char *at = file.ptr;
    PKCS12 *p12 = d2i_PKCS12(NULL, &at, (long)file.len);
    STACK_OF(PKCS7) *safes = p12 == NULL ? NULL : PKCS12_unpack_authsafes(p12);
    if (safes == NULL)
        return malformed(err);
    CS_TRY(verify_password(r, p12, err));
    for (int i = 0; i < sk_PKCS7_num(safes); i++)
        CS_TRY(read_safe(r, sk_PKCS7_value(safes, i), err));
    return CS_OK;
}

/* --- the answer ------------------------------------------------------------------------------- */

/* Returns the index of the key's certificate that expires last, or -1. */
static int find_own_certificate(const struct reader *r)
{
    int found = -1;
    for (int i = 0; r->key != NULL && i < sk_X509_num(r->certificates); i++) {
        const X509 *x = sk_X509_value(r->certificates, i);
        if (X509_check_private_key(x, r->key) == 1 &&
            (found < 0 ||
             ASN1_TIME_compare(X509_get0_notAfter(x),
                               X509_get0_notAfter(sk_X509_value(r->certificates, found))) > 0))
            found = i;
    }
    return found;
}

static enum cs_rc format_certificates(const struct reader *r, struct cs_arena *a, char **out,
                                      struct cs_err *err)
{
    char *text = NULL;
    const int own = find_own_certificate(r);
    if (own < 0)
        return cs_err_code(err, CS_INVALID, "pfx.no_key",
                           "the PFX file contains no private key with a matching certificate; "
                           "export the certificate together with its private key");
    BIO *pem = BIO_new(BIO_s_mem());
    bool ok = pem != NULL && PEM_write_bio_X509(pem, sk_X509_value(r->certificates, own)) == 1;
    for (int i = 0; ok && i < sk_X509_num(r->certificates); i++) {
        const X509 *x = sk_X509_value(r->certificates, i);
        ok = X509_check_private_key(x, r->key) == 1 || PEM_write_bio_X509(pem, x) == 1;
    }
    const long n = ok ? BIO_get_mem_data(pem, &text) : 0;
    if (n > MAX_PEM)
        return cs_err_code(err, CS_INVALID, "pfx.size",
                           "the PFX file contains too many certificates (%d); export only the "
                           "signing certificate and its issuers",
                           sk_X509_num(r->certificates));
    *out = n > 0 ? cs_arena_printf(a, "%.*s", (int)n, text) : NULL;
    return *out != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc extract(uint32_t max_rounds, struct cs_arena *a, char **certificates,
                          struct cs_err *err)
{
    struct cs_pfx_contents contents;
    size_t n = 0;
    uint8_t *plain = cs_arena_alloc(a, CS_PFX_ENVELOPE_MAX);
    struct reader r = {.max_rounds = max_rounds, .certificates = sk_X509_new_null()};
    if (plain == NULL || r.certificates == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_fd_read_full(CHILD_IN, plain, CS_PFX_ENVELOPE_MAX, &n, err));
    CS_TRY(cs_pfx_split(cs_bytes(plain, n), &contents, err));
    r.password = (const char *)contents.password.ptr;
    r.password_length = (int)contents.password.len;
    CS_TRY(read_file(&r, contents.file, err));
    CS_TRY(format_certificates(&r, a, certificates, err));
    return pfx_key_write(CHILD_OUT, r.key, err);
}

enum cs_rc pfx_run(struct cs_arena *a, struct cs_err *err)
{
    Cs__Signer__PfxAnswer answer = CS__SIGNER__PFX_ANSWER__INIT;
    struct cs_failure failure;
    struct ProtobufCMessage *m = NULL;
    char *certificates = NULL;
    /* Windows encrypts certificates with RC2, which is in a module that the sandbox cannot load. */
    OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
    OSSL_PROVIDER_load(NULL, "default");
    OSSL_PROVIDER_load(NULL, "legacy");
    CS_TRY(child_begin(&cs__signer__pfx_request__descriptor, a, &m, err));
    const enum cs_rc rc =
        extract(((const Cs__Signer__PfxRequest *)m)->max_rounds, a, &certificates, err);
    if (rc == CS_OK) {
        answer.certificates = certificates;
    } else if (rc == CS_INVALID) {
        cs_failure_of(err, "pfx.malformed", &failure);
        answer.failure = &failure.message;
    } else {
        return rc;
    }
    return child_answer(&answer.base, a, err);
}
