/* Derives the objects and their attributes from certificates.
 * SPDX-License-Identifier: Apache-2.0 */
#include "objects.h"

#include "base/arena.h"
#include "base/hex.h"
#include "base/str.h"
#include "call.h"
#include "codec/json_members.h"

#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/sha.h>
#include <openssl/x509.h>
#include <string.h>
#include <strings.h>

enum { MAX_ATTRIBUTES = 32, MAX_CERTIFICATE = 1 << 20, MAX_MEMORY = 512 << 20, NAME_ROOM = 256 };
enum { CATEGORY_TOKEN_USER = 1, CATEGORY_AUTHORITY = 2 };

struct object {
    struct {
        CK_ATTRIBUTE_TYPE type;
        struct cs_bytes value;
    } attributes[MAX_ATTRIBUTES];
    size_t n;
    const uint8_t *label; /* for a policy's objects, also the id */
    struct key key;       /* its label is NULL unless this is a private key */
};

struct objects {
    struct cs_arena *arena;
    struct object **list;
    size_t n;
    CK_OBJECT_HANDLE first;
    bool lacking; /* an allocation or encoding failed; the set is discarded */
};

/* --- building --------------------------------------------------------------------------------- */

static struct cs_bytes copy_bytes(struct objects *all, const void *p, size_t n)
{
    const void *copy = cs_arena_memdup(all->arena, p, n);
    all->lacking = all->lacking || copy == NULL;
    return cs_bytes(copy, copy == NULL ? 0 : n);
}

/* Moves the output of an i2d function into the arena. */
static struct cs_bytes copy_der(struct objects *all, int n, unsigned char **der)
{
    all->lacking = all->lacking || n <= 0;
    const struct cs_bytes kept = n <= 0 ? cs_bytes("", 0) : copy_bytes(all, *der, (size_t)n);
    OPENSSL_free(CS_STEAL(*der));
    return kept;
}

static void put(struct object *o, CK_ATTRIBUTE_TYPE type, struct cs_bytes value)
{
    o->attributes[o->n].type = type;
    o->attributes[o->n++].value = value;
}

static void put_flag(struct object *o, CK_ATTRIBUTE_TYPE type, bool value)
{
    static const CK_BBOOL flags[] = {CK_FALSE, CK_TRUE};
    put(o, type, cs_bytes(&flags[value], sizeof(CK_BBOOL)));
}

static void put_number(struct objects *all, struct object *o, CK_ATTRIBUTE_TYPE type, CK_ULONG n)
{
    put(o, type, copy_bytes(all, &n, sizeof(n)));
}

static void put_big(struct objects *all, struct object *o, CK_ATTRIBUTE_TYPE type,
                    const EVP_PKEY *key, const char *name)
{
    BIGNUM *n = NULL;
    const size_t len = EVP_PKEY_get_bn_param(key, name, &n) == 1 ? (size_t)BN_num_bytes(n) : 0;
    unsigned char *bytes = len == 0 ? NULL : cs_arena_alloc(all->arena, len);
    if (bytes != NULL)
        put(o, type, cs_bytes(bytes, (size_t)BN_bn2bin(n, bytes)));
    all->lacking = all->lacking || bytes == NULL;
    BN_free(n);
}

/* The data shared by the objects of one certificate. */
struct source {
    X509 *x;
    struct cs_bytes der;
    struct cs_bytes label;
    struct cs_bytes id;
};

static void source_done(struct source *s)
{
    X509_free(s->x);
}

static enum cs_rc source_init(struct objects *all, const char *base64, struct source *s,
                              struct cs_err *err)
{
    CS_AUTO_BUF der = CS_BUF_INIT(MAX_CERTIFICATE);
    if (base64 != NULL && cs_base64_decode(base64, strlen(base64), &der, NULL) == CS_OK) {
        const unsigned char *p = der.ptr;
        s->x = d2i_X509(NULL, &p, (long)der.len);
    }
    if (s->x == NULL || X509_get0_pubkey(s->x) == NULL)
        return cs_err_set(err, CS_DENIED,
                          "cannot parse a certificate in the gateway's list of keys");
    s->der = copy_bytes(all, der.ptr, der.len);
    return all->lacking ? cs_err_set(err, CS_NOMEM, "out of memory") : CS_OK;
}

static enum cs_rc add_object(struct objects *all, CK_OBJECT_CLASS class, const struct source *s,
                             struct object **out, struct cs_err *err)
{
    unsigned char *der = NULL;
    struct object *o = cs_arena_alloc(all->arena, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    put_number(all, o, CKA_CLASS, class);
    put_flag(o, CKA_TOKEN, true);
    put_flag(o, CKA_PRIVATE, false); /* without an API token, no objects exist at all */
    put_flag(o, CKA_MODIFIABLE, false);
    o->label = s->label.ptr;
    put(o, CKA_LABEL, s->label);
    put(o, CKA_ID, s->id);
    put(o, CKA_SUBJECT, copy_der(all, i2d_X509_NAME(X509_get_subject_name(s->x), &der), &der));
    *out = all->list[all->n++] = o;
    return CS_OK;
}

static enum cs_rc add_certificate(struct objects *all, const struct source *s, CK_ULONG category,
                                  struct cs_err *err)
{
    unsigned char *der = NULL;
    struct object *o = NULL;
    CS_TRY(add_object(all, CKO_CERTIFICATE, s, &o, err));
    put_number(all, o, CKA_CERTIFICATE_TYPE, CKC_X_509);
    put_number(all, o, CKA_CERTIFICATE_CATEGORY, category);
    put_flag(o, CKA_TRUSTED, false);
    put(o, CKA_VALUE, s->der);
    put(o, CKA_ISSUER, copy_der(all, i2d_X509_NAME(X509_get_issuer_name(s->x), &der), &der));
    put(o, CKA_SERIAL_NUMBER,
        copy_der(all, i2d_ASN1_INTEGER(X509_get0_serialNumber(s->x), &der), &der));
    return CS_OK;
}

static void put_curve(struct objects *all, struct object *o, const X509 *x)
{
    unsigned char *der = NULL;
    X509_ALGOR *algorithm = NULL;
    const unsigned char *point = NULL;
    int n = 0;
    ASN1_OCTET_STRING *wrapped = ASN1_OCTET_STRING_new();
    if (wrapped != NULL &&
        X509_PUBKEY_get0_param(NULL, &point, &n, &algorithm, X509_get_X509_PUBKEY(x)) == 1 &&
        ASN1_OCTET_STRING_set(wrapped, point, n) == 1) {
        put(o, CKA_EC_PARAMS, copy_der(all, i2d_ASN1_TYPE(algorithm->parameter, &der), &der));
        put(o, CKA_EC_POINT, copy_der(all, i2d_ASN1_OCTET_STRING(wrapped, &der), &der));
    } else {
        all->lacking = true;
    }
    ASN1_OCTET_STRING_free(wrapped);
}

/* Adds the attributes that the private and the public key share. */
static void put_key(struct objects *all, struct object *o, const X509 *x, const struct key *k)
{
    const EVP_PKEY *key = X509_get0_pubkey(x);
    put_number(all, o, CKA_KEY_TYPE, k->type);
    put_flag(o, CKA_DERIVE, false);
    put_flag(o, CKA_LOCAL, false);
    put(o, CKA_PUBLIC_KEY_INFO, k->public_key);
    if (k->type == CKK_EC) {
        put_curve(all, o, x);
        return;
    }
    put_big(all, o, CKA_MODULUS, key, OSSL_PKEY_PARAM_RSA_N);
    put_big(all, o, CKA_PUBLIC_EXPONENT, key, OSSL_PKEY_PARAM_RSA_E);
    put_number(all, o, CKA_MODULUS_BITS, (CK_ULONG)EVP_PKEY_get_bits(key));
}

static enum cs_rc add_keys(struct objects *all, const struct source *s, const struct key *k,
                           struct cs_err *err)
{
    static const CK_ATTRIBUTE_TYPE private_has[] = {CKA_SIGN, CKA_SENSITIVE, CKA_ALWAYS_SENSITIVE,
                                                    CKA_NEVER_EXTRACTABLE};
    static const CK_ATTRIBUTE_TYPE private_lacks[] = {CKA_SIGN_RECOVER, CKA_DECRYPT, CKA_UNWRAP,
                                                      CKA_EXTRACTABLE, CKA_ALWAYS_AUTHENTICATE};
    static const CK_ATTRIBUTE_TYPE public_lacks[] = {CKA_VERIFY, CKA_VERIFY_RECOVER, CKA_ENCRYPT,
                                                     CKA_WRAP, CKA_TRUSTED};
    struct object *o = NULL;
    CS_TRY(add_object(all, CKO_PRIVATE_KEY, s, &o, err));
    o->key = *k;
    put_key(all, o, s->x, k);
    for (size_t i = 0; i < sizeof(private_has) / sizeof(private_has[0]); i++)
        put_flag(o, private_has[i], true);
    for (size_t i = 0; i < sizeof(private_lacks) / sizeof(private_lacks[0]); i++)
        put_flag(o, private_lacks[i], false);
    CS_TRY(add_object(all, CKO_PUBLIC_KEY, s, &o, err));
    put_key(all, o, s->x, k);
    for (size_t i = 0; i < sizeof(public_lacks) / sizeof(public_lacks[0]); i++)
        put_flag(o, public_lacks[i], false);
    return CS_OK;
}

static enum cs_rc add_policy(struct objects *all, const json_t *policy, struct cs_err *err)
{
    unsigned char *der = NULL;
    CS_CLEANUP(source_done) struct source s = {0};
    CS_TRY(source_init(all, cs_json_text(policy, "certificateBytes"), &s, err));
    const EVP_PKEY *key = X509_get0_pubkey(s.x);
    if (!EVP_PKEY_is_a(key, "RSA") && !EVP_PKEY_is_a(key, "EC"))
        return CS_OK; /* other key types cannot sign hashes */
    const struct key k = {
        .label = cs_arena_printf(all->arena, "%s/%s", cs_json_text(policy, "projectSlug"),
                                 cs_json_text(policy, "signingPolicySlug")),
        .policy_id = cs_arena_strdup(all->arena, cs_json_text(policy, "signingPolicyId")),
        .type = EVP_PKEY_is_a(key, "RSA") ? CKK_RSA : CKK_EC,
        .public_key = copy_der(all, i2d_X509_PUBKEY(X509_get_X509_PUBKEY(s.x), &der), &der)};
    if (k.label == NULL || k.policy_id == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    s.label = s.id = cs_bytes_str(k.label);
    CS_TRY(add_keys(all, &s, &k, err));
    return add_certificate(all, &s, CATEGORY_TOKEN_USER, err);
}

/* An issuer's id must differ from every key's, or tools would take it for that key's
 * certificate. */
static enum cs_rc add_issuer(struct objects *all, const char *base64, struct cs_err *err)
{
    char name[NAME_ROOM] = "";
    uint8_t id[SHA256_DIGEST_LENGTH];
    CS_CLEANUP(source_done) struct source s = {0};
    CS_TRY(source_init(all, base64, &s, err));
    X509_NAME_oneline(X509_get_subject_name(s.x), name, sizeof(name));
    SHA256(s.der.ptr, s.der.len, id);
    s.label = copy_bytes(all, name, strlen(name));
    s.id = copy_bytes(all, id, sizeof(id));
    return add_certificate(all, &s, CATEGORY_AUTHORITY, err);
}

/* Returns the distinct issuers of all policies, as the keys of a JSON object. */
static json_t *issuers_of(const json_t *policies)
{
    json_t *issuers = json_object();
    for (size_t i = 0; i < json_array_size(policies); i++) {
        const json_t *chain = json_object_get(json_array_get(policies, i), "issuerCertificates");
        for (size_t k = 0; k < json_array_size(chain); k++)
            json_object_set_new(issuers, json_string_value(json_array_get(chain, k)), json_true());
    }
    return issuers;
}

static enum cs_rc add_all(struct objects *all, const json_t *policies, struct cs_err *err)
{
    json_auto_t *issuers = issuers_of(policies);
    const size_t room = 3 * json_array_size(policies) + json_object_size(issuers) + 1;
    all->list = cs_arena_alloc(all->arena, room * sizeof(*all->list));
    if (issuers == NULL || all->list == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < json_array_size(policies); i++)
        CS_TRY(add_policy(all, json_array_get(policies, i), err));
    for (void *at = json_object_iter(issuers); at != NULL; at = json_object_iter_next(issuers, at))
        CS_TRY(add_issuer(all, json_object_iter_key(at), err));
    return all->lacking ? cs_err_set(err, CS_NOMEM, "out of memory") : CS_OK;
}

enum cs_rc objects_new(const json_t *answer, CK_OBJECT_HANDLE first, struct objects **out,
                       struct cs_err *err)
{
    const json_t *policies = json_object_get(answer, "signingPolicies");
    if (!json_is_array(policies))
        return cs_err_set(err, CS_DENIED,
                          "the response contains no list of keys; check COUNTERSIGN_URL");
    CS_AUTO(cs_arena) arena = cs_arena_new(MAX_MEMORY);
    struct objects *all = arena == NULL ? NULL : cs_arena_alloc(arena, sizeof(*all));
    if (all == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *all = (struct objects){.arena = arena, .first = first};
    ERR_set_mark(); /* the host tool shares OpenSSL's error queue */
    const enum cs_rc rc = add_all(all, policies, err);
    ERR_pop_to_mark();
    CS_TRY(rc);
    all->arena = CS_STEAL(arena);
    *out = all;
    return CS_OK;
}

void objects_free(struct objects *all)
{
    if (all != NULL)
        cs_arena_free(all->arena);
}

/* --- reading ---------------------------------------------------------------------------------- */

CK_OBJECT_HANDLE objects_end(const struct objects *all)
{
    return all->first + all->n;
}

const struct object *objects_get(const struct objects *all, CK_OBJECT_HANDLE handle)
{
    if (all == NULL || handle < all->first || handle >= objects_end(all))
        return NULL;
    return all->list[handle - all->first];
}

static const struct cs_bytes *value_of(const struct object *o, CK_ATTRIBUTE_TYPE type)
{
    for (size_t i = 0; i < o->n; i++) {
        if (o->attributes[i].type == type)
            return &o->attributes[i].value;
    }
    return NULL;
}

static bool has_attribute(const struct object *o, const CK_ATTRIBUTE *wanted)
{
    const struct cs_bytes *v = value_of(o, wanted->type);
    if (v == NULL || v->len != wanted->ulValueLen || wanted->pValue == NULL)
        return false;
    return v->ptr == o->label ? strncasecmp((const char *)v->ptr, wanted->pValue, v->len) == 0
                              : memcmp(v->ptr, wanted->pValue, v->len) == 0;
}

enum cs_rc objects_find(const struct objects *all, const CK_ATTRIBUTE *wanted, size_t n,
                        struct cs_buf *handles, struct cs_err *err)
{
    for (size_t i = 0; i < all->n; i++) {
        const CK_OBJECT_HANDLE handle = all->first + i;
        size_t k = 0;
        while (k < n && has_attribute(all->list[i], &wanted[k]))
            k++;
        if (k == n)
            CS_TRY(cs_buf_add(handles, &handle, sizeof(handle), err));
    }
    return CS_OK;
}

void objects_labels(const struct objects *all, char *out, size_t size)
{
    static const char more[] = ", ...";
    size_t at = 0;
    cs_str_cut(out, size, "none");
    for (size_t i = 0; i < all->n; i++) {
        const char *label = all->list[i]->key.label;
        if (label == NULL)
            continue;
        if (cs_strf(out + at, size - at - sizeof(more), NULL, "%s%s", at == 0 ? "" : ", ", label) !=
            CS_OK) {
            memcpy(out + at, more, sizeof(more));
            return;
        }
        at = strlen(out);
    }
}

static bool is_secret(const struct object *o, CK_ATTRIBUTE_TYPE type)
{
    return o->key.label != NULL &&
           (type == CKA_VALUE || (type >= CKA_PRIVATE_EXPONENT && type <= CKA_COEFFICIENT));
}

CK_RV object_read(const struct object *o, CK_ATTRIBUTE *attribute)
{
    const struct cs_bytes *v = value_of(o, attribute->type);
    const CK_ULONG room = attribute->ulValueLen;
    attribute->ulValueLen = CK_UNAVAILABLE_INFORMATION;
    if (v == NULL)
        return is_secret(o, attribute->type) ? CKR_ATTRIBUTE_SENSITIVE : CKR_ATTRIBUTE_TYPE_INVALID;
    if (attribute->pValue != NULL && room < v->len)
        return CKR_BUFFER_TOO_SMALL;
    if (attribute->pValue != NULL)
        memcpy(attribute->pValue, v->ptr, v->len);
    attribute->ulValueLen = v->len;
    return CKR_OK;
}

const struct key *object_key(const struct object *o)
{
    return o != NULL && o->key.label != NULL ? &o->key : NULL;
}
