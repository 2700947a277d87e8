/* Fuzzes certificate parsing. After an initial 'R' the bytes are used as they are; any other input
 * describes changes to a valid certificate. The description of a certificate must be text that is
 * safe to display. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "base/str.h"
#include "crypto/certificate.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <openssl/evp.h>
#include <openssl/x509v3.h>

static uint8_t *good;
static int good_len;

static void make(void)
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    X509 *x = X509_new();
    X509_NAME *name = X509_get_subject_name(x);
    ASN1_INTEGER_set(X509_get_serialNumber(x), 0x1234567);
    X509_gmtime_adj(X509_getm_notBefore(x), 0);
    X509_gmtime_adj(X509_getm_notAfter(x), 86400);
    X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_UTF8, (const unsigned char *)"H\xc3\xa9llo", -1,
                               -1, 0);
    X509_NAME_add_entry_by_txt(name, "O", MBSTRING_ASC, (const unsigned char *)"a,b+c", -1, -1, 0);
    X509_set_issuer_name(x, name);
    X509_set_pubkey(x, key);
    assert(X509_sign(x, key, EVP_sha256()) > 0);
    good_len = i2d_X509(x, &good);
    X509_free(x);
    EVP_PKEY_free(key);
}

static void look(const struct cs_certificate_facts *f)
{
    assert(cs_utf8_valid(f->subject, strlen(f->subject)));
    assert(cs_utf8_valid(f->issuer, strlen(f->issuer)));
    assert(strspn(f->serial, "-0123456789abcdef") == strlen(f->serial));
    for (const char *p = f->subject; *p != '\0'; p++)
        assert((unsigned char)*p >= ' ');
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_certificate_facts f;
    struct cs_err err = {0};
    size_t n = 0;
    uint8_t *changed = NULL;
    if (good == NULL)
        make();
    struct cs_bytes der = cs_bytes(data + 1, size - 1);
    if (size == 0 || data[0] != 'R') {
        changed = fuzz_change(cs_bytes(good, (size_t)good_len), cs_bytes(data, size), &n);
        der = cs_bytes(changed, n);
    }
    if (cs_certificate_describe(der, &f, &err) == CS_OK)
        look(&f);
    else
        assert(strcmp(err.code, "certificate.malformed") == 0);
    free(changed);
    return 0;
}
