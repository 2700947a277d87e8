/* Parses SignedData separately from its certificates, which are cached. All files of a release
 * carry the same certificates, and OpenSSL takes several times longer to parse a certificate's key
 * than to verify a signature with it. The worker's timestamp token parser uses the same technique,
 * but shares no code with this file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "signed_data_split.h"

#include "base/memo.h"

#include <openssl/asn1t.h>
#include <openssl/err.h>

#pragma GCC diagnostic ignored "-Wpedantic" /* the template macros leave stray semicolons */
#ifdef __clang__
#pragma GCC diagnostic ignored "-Wmissing-variable-declarations"
#endif

struct signed_data {
    ASN1_INTEGER *version;
    ASN1_TYPE *algorithms;
    ASN1_TYPE *content;
    STACK_OF(ASN1_TYPE) * certificates;
    STACK_OF(ASN1_TYPE) * lists;
    ASN1_TYPE *signers;
};
typedef struct signed_data DATA; /* the template macros paste this name */

struct outside {
    ASN1_OBJECT *type;
    DATA *data;
};
typedef struct outside OUTSIDE;

/* clang-format off */
ASN1_SEQUENCE(DATA) = { /* SETs are declared as SEQUENCEs to preserve their order */
    ASN1_SIMPLE(DATA, version, ASN1_INTEGER),
    ASN1_SIMPLE(DATA, algorithms, ASN1_ANY),
    ASN1_SIMPLE(DATA, content, ASN1_ANY),
    ASN1_IMP_SEQUENCE_OF_OPT(DATA, certificates, ASN1_ANY, 0),
    ASN1_IMP_SEQUENCE_OF_OPT(DATA, lists, ASN1_ANY, 1),
    ASN1_SIMPLE(DATA, signers, ASN1_ANY),
} static_ASN1_SEQUENCE_END(DATA);

ASN1_SEQUENCE(OUTSIDE) = {
    ASN1_SIMPLE(OUTSIDE, type, ASN1_OBJECT),
    ASN1_EXP(OUTSIDE, data, DATA, 0),
} static_ASN1_SEQUENCE_END(OUTSIDE);
/* clang-format on */

static bool hold(void *x)
{
    return X509_up_ref(x) == 1;
}

static void drop(void *x)
{
    X509_free(x);
}

static struct cs_memo recent = {.hold = hold, .drop = drop, .lock = PTHREAD_MUTEX_INITIALIZER};

static X509 *parse_certificate(const ASN1_STRING *der)
{
    const unsigned char *p = der->data;
    const struct cs_bytes key = cs_bytes(der->data, (size_t)der->length);
    X509 *x = cs_memo_find(&recent, key);
    if (x != NULL)
        return x;
    x = d2i_X509(NULL, &p, der->length);
    if (x != NULL && p != der->data + der->length) {
        X509_free(x);
        return NULL;
    }
    if (x != NULL)
        cs_memo_add(&recent, key, x);
    return x;
}

/* Moves the X.509 certificates, which are SEQUENCEs, to 'to'. Other kinds of certificate have their
 * own tags and stay in 'from'. */
static bool extract_certificates(STACK_OF(ASN1_TYPE) * from, STACK_OF(X509) * to)
{
    for (int i = 0; i < sk_ASN1_TYPE_num(from);) {
        if (sk_ASN1_TYPE_value(from, i)->type != V_ASN1_SEQUENCE) {
            i++;
            continue;
        }
        ASN1_TYPE *t = sk_ASN1_TYPE_delete(from, i);
        X509 *x = parse_certificate(t->value.sequence);
        ASN1_TYPE_free(t);
        if (x == NULL || sk_X509_push(to, x) <= 0) {
            X509_free(x);
            return false;
        }
    }
    return true;
}

void second_signed_parts_done(struct second_signed_parts *a)
{
    OPENSSL_free(a->rest);
    sk_X509_pop_free(a->certificates, X509_free);
    *a = (struct second_signed_parts){0};
}

bool second_signed_split(const uint8_t **der, size_t n, struct second_signed_parts *out)
{
    OUTSIDE *o =
        n > INT_MAX ? NULL : (OUTSIDE *)ASN1_item_d2i(NULL, der, (long)n, ASN1_ITEM_rptr(OUTSIDE));
    *out = (struct second_signed_parts){.certificates = sk_X509_new_null()};
    if (o != NULL && out->certificates != NULL &&
        extract_certificates(o->data->certificates, out->certificates))
        out->n = ASN1_item_i2d((const ASN1_VALUE *)o, &out->rest, ASN1_ITEM_rptr(OUTSIDE));
    ASN1_item_free((ASN1_VALUE *)o, ASN1_ITEM_rptr(OUTSIDE));
    ERR_clear_error();
    if (out->n > 0)
        return true;
    second_signed_parts_done(out);
    return false;
}

PKCS7 *second_signed_read(const uint8_t **der, size_t n)
{
    struct second_signed_parts a;
    if (!second_signed_split(der, n, &a))
        return NULL;
    const unsigned char *p = a.rest;
    PKCS7 *p7 = d2i_PKCS7(NULL, &p, a.n);
    bool whole = p7 != NULL && PKCS7_type_is_signed(p7);
    for (int i = 0; whole && i < sk_X509_num(a.certificates); i++)
        whole = PKCS7_add_certificate(p7, sk_X509_value(a.certificates, i)) == 1;
    second_signed_parts_done(&a);
    ERR_clear_error();
    if (whole)
        return p7;
    PKCS7_free(p7);
    return NULL;
}
