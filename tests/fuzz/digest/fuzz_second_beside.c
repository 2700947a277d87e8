/* Fuzzes the reader of detached signatures. Signed data is checked against the values that it
 * declares itself, so that all of it is parsed. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "digest/compare/compare_internal.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <openssl/err.h>

enum { MOST = 1 << 16 };

static uint8_t leaf[1024];
static int leaf_len;

static void make_leaf(void)
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    X509 *x = X509_new();
    unsigned char *p = leaf;
    X509_gmtime_adj(X509_getm_notBefore(x), 0);
    X509_gmtime_adj(X509_getm_notAfter(x), 86400);
    X509_set_pubkey(x, key);
    assert(X509_sign(x, key, EVP_sha256()) > 0);
    leaf_len = i2d_X509(x, &p);
    X509_free(x);
    EVP_PKEY_free(key);
}

/* false: it is no signed data. */
static bool read_cms(struct cs_bytes file)
{
    CS_AUTO_BUF plain = CS_BUF_INIT(MOST);
    CS_AUTO_BUF own = CS_BUF_INIT(MOST);
    struct cs_second_signature want;
    int64_t ms = 0;
    const bool text = second_armor_read(file, "CMS", false, &plain);
    const unsigned char *p = text ? plain.ptr : file.ptr;
    PKCS7 *p7 = d2i_PKCS7(NULL, &p, (long)(text ? plain.len : file.len));
    if (p7 != NULL && PKCS7_type_is_signed(p7) && comparing_read_claim(p7, &own, &want)) {
        const ASN1_OCTET_STRING *d = PKCS7_digest_from_attributes(
            sk_PKCS7_SIGNER_INFO_value(p7->d.sign->signer_info, 0)->auth_attr);
        if (d != NULL)
            want.digest = cs_bytes(d->data, (size_t)d->length);
        cs_ignore(second_cms_check(file, &want, &ms, NULL), "it survives");
    }
    const bool is = p7 != NULL;
    PKCS7_free(p7);
    ERR_clear_error();
    return is;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t digest[32] = {1};
    CS_AUTO_BUF suffix = CS_BUF_INIT(MOST);
    const struct cs_bytes file = cs_bytes(data, size);
    int64_t ms = 0;
    if (leaf_len == 0)
        make_leaf();
    const struct cs_second_signature want = {.algorithm = "sha256",
                                             .digest = cs_bytes(digest, sizeof(digest)),
                                             .leaf = cs_bytes(leaf, (size_t)leaf_len)};
    if (read_cms(file))
        return 0;
    if (second_openpgp_suffix(file, &suffix, NULL) == CS_OK)
        assert(suffix.len > 6);
    assert(second_openpgp_check(file, &want, &ms, NULL) != CS_OK); /* nobody has the key */
    if (size < 2 * sizeof(digest) + 16) /* what an ECDSA key writes is not longer */
        assert(second_raw_check(file, &want, &ms, NULL) != CS_OK);
    return 0;
}
