/* Imports externally generated RSA and EC keys into an HSM token.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <string.h>

enum { PARTS = 8, PART = 512, POINT = 100 };

static CK_BBOOL yes = CK_TRUE;
static CK_BBOOL no = CK_FALSE;

/* Storage for a key's components. It is wiped after the import. */
struct key_components {
    uint8_t bytes[PARTS][PART];
    uint8_t group[16];
    uint8_t point[POINT]; /* a DER OCTET STRING */
};

static bool set_bignum(EVP_PKEY *key, const char *name, CK_ATTRIBUTE_TYPE type,
                       uint8_t buffer[PART], CK_ATTRIBUTE *out)
{
    BIGNUM *n = NULL;
    const bool ok = EVP_PKEY_get_bn_param(key, name, &n) == 1 && BN_num_bytes(n) <= PART;
    if (ok)
        *out = (CK_ATTRIBUTE){type, buffer, (CK_ULONG)BN_bn2bin(n, buffer)};
    BN_clear_free(n);
    return ok;
}

static enum cs_rc set_rsa_attributes(EVP_PKEY *key, struct key_components *n,
                                     CK_ATTRIBUTE priv[PARTS], size_t *n_priv, struct cs_err *err)
{
    static const struct {
        const char *name;
        CK_ATTRIBUTE_TYPE type;
    } parts[PARTS] = {{OSSL_PKEY_PARAM_RSA_N, CKA_MODULUS},
                      {OSSL_PKEY_PARAM_RSA_E, CKA_PUBLIC_EXPONENT},
                      {OSSL_PKEY_PARAM_RSA_D, CKA_PRIVATE_EXPONENT},
                      {OSSL_PKEY_PARAM_RSA_FACTOR1, CKA_PRIME_1},
                      {OSSL_PKEY_PARAM_RSA_FACTOR2, CKA_PRIME_2},
                      {OSSL_PKEY_PARAM_RSA_EXPONENT1, CKA_EXPONENT_1},
                      {OSSL_PKEY_PARAM_RSA_EXPONENT2, CKA_EXPONENT_2},
                      {OSSL_PKEY_PARAM_RSA_COEFFICIENT1, CKA_COEFFICIENT}};
    for (size_t i = 0; i < PARTS; i++) {
        if (!set_bignum(key, parts[i].name, parts[i].type, n->bytes[i], &priv[i]))
            return cs_err_code(err, CS_UNSUPPORTED, "keys.type",
                               "the RSA key lacks its prime factors or other private parameters");
    }
    *n_priv = PARTS;
    return CS_OK;
}

/* Fills 'pub' with the curve and the point, and 'priv' with the curve and the private scalar. */
static enum cs_rc set_ec_attributes(EVP_PKEY *key, struct key_components *n, CK_ATTRIBUTE pub[2],
                                    CK_ATTRIBUTE priv[2], struct cs_err *err)
{
    static const uint8_t p256[] = {0x06, 0x08, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07};
    static const uint8_t p384[] = {0x06, 0x05, 0x2b, 0x81, 0x04, 0x00, 0x22};
    char name[32] = "";
    size_t point = 0;
    const bool known = EVP_PKEY_get_group_name(key, name, sizeof(name), NULL) == 1;
    const bool is_p256 = known && strcmp(name, "prime256v1") == 0;
    if (!is_p256 && (!known || strcmp(name, "secp384r1") != 0))
        return cs_err_code(err, CS_UNSUPPORTED, "keys.type",
                           "the curve '%s' is not supported; use P-256 or P-384", name);
    const size_t size = is_p256 ? sizeof(p256) : sizeof(p384);
    memcpy(n->group, is_p256 ? p256 : p384, size);
    if (EVP_PKEY_get_octet_string_param(key, OSSL_PKEY_PARAM_ENCODED_PUBLIC_KEY, n->point + 2,
                                        POINT - 2, &point) != 1 ||
        !set_bignum(key, OSSL_PKEY_PARAM_PRIV_KEY, CKA_VALUE, n->bytes[0], &priv[1]))
        return cs_err_code(err, CS_UNSUPPORTED, "keys.type", "the EC key is incomplete");
    n->point[0] = 0x04;
    n->point[1] = (uint8_t)point;
    priv[0] = (CK_ATTRIBUTE){CKA_EC_PARAMS, n->group, size};
    pub[0] = priv[0];
    pub[1] = (CK_ATTRIBUTE){CKA_EC_POINT, n->point, point + 2};
    return CS_OK;
}

static enum cs_rc create(struct cs_pkcs11 *t, CK_ATTRIBUTE *of, size_t n, CK_OBJECT_HANDLE *out,
                         struct cs_err *err)
{
    const CK_RV rv = t->fn->C_CreateObject(t->session, of, n, out);
    return rv == CKR_OK ? CS_OK : pkcs11_fail(t, rv, "C_CreateObject", err);
}

static enum cs_rc import(struct cs_pkcs11 *t, const struct cs_key_wanted *w,
                         struct key_components *n, CK_OBJECT_HANDLE created[2], struct cs_err *err)
{
    EVP_PKEY *key = w->imported;
    const char *label = w->label;
    CK_OBJECT_CLASS private_class = CKO_PRIVATE_KEY;
    CK_OBJECT_CLASS public_class = CKO_PUBLIC_KEY;
    const bool rsa = EVP_PKEY_is_a(key, "RSA") == 1;
    CK_KEY_TYPE type = rsa ? CKK_RSA : CKK_EC;
    CK_ATTRIBUTE priv[9 + PARTS] = {{CKA_CLASS, &private_class, sizeof(private_class)},
                                    {CKA_KEY_TYPE, &type, sizeof(type)},
                                    {CKA_LABEL, pkcs11_unconst(label), strlen(label)},
                                    {CKA_ID, pkcs11_unconst(w->id), strlen(w->id)},
                                    {CKA_TOKEN, &yes, sizeof(yes)},
                                    {CKA_PRIVATE, &yes, sizeof(yes)},
                                    {CKA_SENSITIVE, &yes, sizeof(yes)},
                                    {CKA_EXTRACTABLE, &no, sizeof(no)},
                                    {CKA_SIGN, &yes, sizeof(yes)}};
    CK_ATTRIBUTE pub[6 + 2] = {{CKA_CLASS, &public_class, sizeof(public_class)},
                               priv[1],
                               priv[2],
                               priv[3],
                               priv[4],
                               {CKA_VERIFY, &yes, sizeof(yes)}};
    size_t n_priv = 2;
    if (!rsa && EVP_PKEY_is_a(key, "EC") != 1)
        return cs_err_code(err, CS_UNSUPPORTED, "keys.type",
                           "the key is neither an RSA key nor an EC key");
    if (rsa) {
        CS_TRY(set_rsa_attributes(key, n, priv + 9, &n_priv, err));
        memcpy(pub + 6, priv + 9, 2 * sizeof(pub[0])); /* modulus and exponent */
    } else {
        CS_TRY(set_ec_attributes(key, n, pub + 6, priv + 9, err));
    }
    CS_TRY(create(t, pub, sizeof(pub) / sizeof(pub[0]), &created[0], err));
    const enum cs_rc rc = create(t, priv, 9 + n_priv, &created[1], err);
    if (rc != CS_OK && t->open)
        t->fn->C_DestroyObject(t->session, created[0]);
    return rc;
}

enum cs_rc pkcs11_store(struct cs_pkcs11 *t, const struct cs_key_wanted *w,
                        CK_OBJECT_HANDLE pair[2], struct cs_err *err)
{
    struct key_components n;
    const enum cs_rc rc = import(t, w, &n, pair, err);
    OPENSSL_cleanse(&n, sizeof(n));
    return rc;
}

enum cs_rc cs_pkcs11_import(struct cs_pkcs11 *t, const char *label, EVP_PKEY *key,
                            struct cs_err *err)
{
    CK_OBJECT_HANDLE existing = 0;
    CK_OBJECT_HANDLE pair[2] = {0, 0};
    const struct cs_key_wanted w = {.label = label, .id = label, .imported = key};
    CS_TRY(pkcs11_session(t, err));
    const enum cs_rc found = pkcs11_private_key(t, label, &existing, err);
    if (found == CS_OK)
        return pkcs11_taken(label, err);
    if (found != CS_NOT_FOUND)
        return found;
    return pkcs11_store(t, &w, pair, err);
}
