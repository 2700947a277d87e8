/* New key pairs, made inside the token.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include <string.h>

static CK_BBOOL yes = CK_TRUE;
static CK_BBOOL no = CK_FALSE;

/* DER object ids of the curves (RFC 5480, 2.1.1.1). */
static uint8_t p256[] = {0x06, 0x08, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07};
static uint8_t p384[] = {0x06, 0x05, 0x2b, 0x81, 0x04, 0x00, 0x22};
static uint8_t exponent[] = {1, 0, 1};

static enum cs_rc choose(const char *type, CK_ULONG *bits, CK_ATTRIBUTE special[2], size_t *n,
                         CK_MECHANISM *m, struct cs_err *err)
{
    static const struct {
        const char *name;
        CK_ULONG bits;
    } rsa[] = {{"rsa-2048", 2048}, {"rsa-3072", 3072}, {"rsa-4096", 4096}};
    for (size_t i = 0; i < 3; i++) {
        if (strcmp(type, rsa[i].name) != 0)
            continue;
        *bits = rsa[i].bits;
        m->mechanism = CKM_RSA_PKCS_KEY_PAIR_GEN;
        special[0] = (CK_ATTRIBUTE){CKA_MODULUS_BITS, bits, sizeof(*bits)};
        special[1] = (CK_ATTRIBUTE){CKA_PUBLIC_EXPONENT, exponent, sizeof(exponent)};
        *n = 2;
        return CS_OK;
    }
    m->mechanism = CKM_EC_KEY_PAIR_GEN;
    *n = 1;
    if (strcmp(type, "ec-p256") == 0)
        special[0] = (CK_ATTRIBUTE){CKA_EC_PARAMS, p256, sizeof(p256)};
    else if (strcmp(type, "ec-p384") == 0)
        special[0] = (CK_ATTRIBUTE){CKA_EC_PARAMS, p384, sizeof(p384)};
    else
        return cs_err_code(
            err, CS_INVALID, "keys.type",
            "unknown key type '%s'; use rsa-2048, rsa-3072, rsa-4096, ec-p256 or ec-p384", type);
    return CS_OK;
}

/* 'pair': the public and the private half. */
static enum cs_rc generate(struct cs_pkcs11 *t, const struct cs_key_wanted *w,
                           CK_OBJECT_HANDLE pair[2], struct cs_err *err)
{
    CK_MECHANISM m = {0, NULL, 0};
    CK_ATTRIBUTE special[2];
    struct cs_err why = {0};
    CK_ULONG bits = 0;
    size_t n = 0;
    const char *label = w->label;
    CS_TRY(choose(w->type, &bits, special, &n, &m, err));
    CK_ATTRIBUTE pub_template[6] = {{CKA_TOKEN, &yes, sizeof(yes)},
                                    {CKA_VERIFY, &yes, sizeof(yes)},
                                    {CKA_LABEL, pkcs11_unconst(label), strlen(label)},
                                    {CKA_ID, pkcs11_unconst(w->id), strlen(w->id)}};
    memcpy(pub_template + 4, special, n * sizeof(special[0]));
    CK_ATTRIBUTE priv_template[] = {{CKA_TOKEN, &yes, sizeof(yes)},
                                    {CKA_PRIVATE, &yes, sizeof(yes)},
                                    {CKA_SENSITIVE, &yes, sizeof(yes)},
                                    {CKA_EXTRACTABLE, &no, sizeof(no)},
                                    {CKA_SIGN, &yes, sizeof(yes)},
                                    {CKA_LABEL, pkcs11_unconst(label), strlen(label)},
                                    {CKA_ID, pkcs11_unconst(w->id), strlen(w->id)}};
    const CK_RV rv = t->fn->C_GenerateKeyPair(t->session, &m, pub_template, 4 + n, priv_template,
                                              sizeof(priv_template) / sizeof(priv_template[0]),
                                              &pair[0], &pair[1]);
    if (rv == CKR_OK)
        return CS_OK;
    const enum cs_rc rc = pkcs11_fail(t, rv, "C_GenerateKeyPair", &why);
    return cs_err_code(err, rc, why.code, "%s%s", why.msg,
                       rc != CS_UNSUPPORTED ? ""
                                            : "; you can also create the key with the HSM vendor's "
                                              "tool and use it as an existing key");
}

enum cs_rc pkcs11_taken(const char *label, struct cs_err *err)
{
    return cs_err_code(err, CS_EXISTS, "keys.exists",
                       "a key labeled '%s' already exists in the HSM token; nothing was changed",
                       label);
}

enum cs_rc cs_pkcs11_generate(struct cs_pkcs11 *t, const char *label, const char *type,
                              struct cs_err *err)
{
    CK_OBJECT_HANDLE there = 0;
    CK_OBJECT_HANDLE pair[2] = {0, 0};
    CS_TRY(pkcs11_session(t, err));
    const enum cs_rc found = pkcs11_private_key(t, label, &there, err);
    if (found != CS_NOT_FOUND)
        return found == CS_OK ? pkcs11_taken(label, err) : found;
    return generate(t, &(const struct cs_key_wanted){label, type, label, NULL}, pair, err);
}

/* Several signers may have one token, and for a moment one job; a token that was given up may still
 * finish. Whoever finds that somebody else made the key, too, takes its own back. */
static enum cs_rc generate_alone(struct cs_pkcs11 *t, const struct cs_key_wanted *w,
                                 struct cs_err *err)
{
    CK_OBJECT_HANDLE pair[2] = {0, 0};
    size_t n = 0;
    CS_TRY(w->imported != NULL ? pkcs11_store(t, w, pair, err) : generate(t, w, pair, err));
    CS_TRY(pkcs11_count(t, w->id, &n, err));
    if (n < 2)
        return CS_OK;
    for (size_t i = 0; i < 2; i++)
        t->fn->C_DestroyObject(t->session, pair[i]);
    return cs_err_code(
        err, CS_RETRY, "keys.token",
        "another process created the key '%s' at the same time; this copy was deleted", w->label);
}

/* By its CKA_ID, which was there from the moment of its making on. */
enum cs_rc pkcs11_make(void *self, const struct cs_key_wanted *w, const struct cs_key **out,
                       struct cs_err *err)
{
    struct cs_pkcs11 *t = self;
    CK_OBJECT_HANDLE there = 0;
    if (w->label[0] == '\0' || w->id[0] == '\0' || strlen(w->id) > CS_KEY_WANTED_ID)
        return cs_err_code(err, CS_INVALID, "keys.label", "a new key needs a label and a valid ID");
    CS_TRY(pkcs11_session(t, err));
    const enum cs_rc found = pkcs11_private_key(t, w->label, &there, err);
    if (found != CS_OK && found != CS_NOT_FOUND)
        return found;
    if (found == CS_OK && !pkcs11_has_id(t, there, w->id))
        return pkcs11_taken(w->label, err);
    if (found == CS_NOT_FOUND)
        CS_TRY(generate_alone(t, w, err));
    return t->port.find(self, w->label, out, err);
}
