/* Tests that our SpcIndirectDataContent for each format is byte for byte what osslsigncode 2.9,
 * jsign 7.1 and sbsign 0.9 wrote for small sample files.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "authenticode/authenticode.h"
#include "base/hex.h"

#include <cmocka.h>
#include <openssl/evp.h>
#include <openssl/pkcs7.h>
#include <openssl/x509.h>
#include <string.h>

enum { ROOM = 1000, PACKAGE = 4 + 4 * (4 + 32) /* "APPX" and four parts */ };

static const struct row {
    enum cs_spc_type type;
    const char *by;
    const char *hex;
} rows[] = {
    {CS_SPC_PE, "sbsign",
     "30683033060a2b06010401823702010f3025030100a020a21e801c003c003c003c004f00620073006f006c00"
     "6500740065003e003e003e3031300d0609608648016503040201050004201c3b86493bc968d7d84e70b00294"
     "2db0678146056c77cc7eb9c87a3d387a021d"},
    {CS_SPC_CAB, "osslsigncode",
     "3061302c060a2b060104018237020119a21e801c003c003c003c004f00620073006f006c006500740065003e"
     "003e003e3031300d060960864801650304020105000420c7e91a5597f4400064aab0dbf0a3dbc000f276d6f9"
     "2edb68b1ad3620cb1e4776"},
    {CS_SPC_MSI, "osslsigncode, jsign",
     "30673032060a2b06010401823702011e30240201010410f1100c0000000000c0000000000000460201000201"
     "000201000201000201003031300d0609608648016503040201050004209cb9bf0996603eece4d241ae77d784"
     "c38c743b459b93d43e12029d742c168342"},
    {CS_SPC_MSIX, "osslsigncode, jsign",
     "3081e03035060a2b06010401823702011e302702040101000004104bdfc50a07cee24db76e23c839a09fd102"
     "01000201000201000201000201003081a6300d06096086480165030402010500048194415050584158504364"
     "d0a520e5323a35e2f18d5e2b97d712a9df295f7f1971ab7620086200c5770d415843440034615bb8d278b474"
     "67401cf8a4ee9e87063075b05a3fb473338430a168e6e7415843549ea456ad0b09ab2700113bc809e5a96d93"
     "fc974b40d496223461977af5b02a5a4158424d1c33d9a3c1670c1878f61d361794c460fa54334c87f9823631"
     "b2874439735c1b"},
    {CS_SPC_MSIX_BUNDLE, "osslsigncode, jsign",
     "3081e03035060a2b06010401823702011e30270204010100000410b3585f0fdeaa9a4ba43495742d92eceb02"
     "01000201000201000201000201003081a6300d060960864801650304020105000481944150505841585043fe"
     "a87291ec5f67b8951f70cbc284ea749e22f4ffb60ac7f738e64cbde0a9d6d84158434499aca8225f9781a341"
     "fd87663d49f002580b067e66db53f95e7160db9ca36b96415843549ea456ad0b09ab2700113bc809e5a96d93"
     "fc974b40d496223461977af5b02a5a4158424d1250bce89f99a24539a6d0d68f0d0811b07fe8d97e1e06aa94"
     "2e8d0582520332"},
    {CS_SPC_POWERSHELL, "osslsigncode, jsign",
     "30693034060a2b06010401823702011e3026020301000004101fcc3b60594b084eb724d2c6297ef351020100"
     "0201000201000201000201003031300d060960864801650304020105000420d5b6d3c2343a9e2f4ebbc05ef3"
     "f1aa6466b9f7f8168f83bdd577e2cd21219a86"},
    {CS_SPC_VBSCRIPT, "jsign",
     "30673032060a2b06010401823702011e302402010104104ef029169927b54d8fe5ace10f17ebab0201000201"
     "000201000201000201003031300d060960864801650304020105000420a3768a3dec4ceaaa2408337bca77ec"
     "22e68a3c733eea60b3243ce72319543406"},
    {CS_SPC_JSCRIPT, "jsign",
     "30673032060a2b06010401823702011e3024020101041010e0c906ce38d411a2a300104bd350900201000201"
     "000201000201000201003031300d060960864801650304020105000420e645f771d345a068aa2fb87b0fb475"
     "d30f35c1a48b758df59fceea5b6ca63f0e"},
    {CS_SPC_SCRIPT, "jsign",
     "30673032060a2b06010401823702011e302402010104107005611ace38d411a2a300104bd350900201000201"
     "000201000201000201003031300d060960864801650304020105000420d8809f4c308fcaaf2d3fb12166e357"
     "98ad2fc50c501329ac1416f974c6bed6d2"}};

static struct cs_bytes certificate(void)
{
    static unsigned char *der;
    EVP_PKEY *key = EVP_EC_gen("P-256");
    X509 *x = X509_new();
    assert_int_equal(X509_set_pubkey(x, key), 1);
    X509_gmtime_adj(X509_getm_notBefore(x), 0);
    X509_gmtime_adj(X509_getm_notAfter(x), 86400);
    assert_true(X509_sign(x, key, EVP_sha256()) > 0);
    const int n = i2d_X509(x, &der);
    X509_free(x);
    EVP_PKEY_free(key);
    assert_true(n > 0);
    return cs_bytes(der, (size_t)n);
}

/* Each sample ends with its digest. Given that digest, we must produce the same bytes. */
static void content_matches_other_signing_tools(void **state)
{
    const struct cs_bytes chain[] = {certificate()};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct row *r = &rows[i];
        struct cs_err err = {0};
        uint8_t want[ROOM];
        const size_t n = strlen(r->hex) / 2;
        const bool package = r->type == CS_SPC_MSIX || r->type == CS_SPC_MSIX_BUNDLE;
        const size_t digest = package ? PACKAGE : 32;
        CS_AUTO_BUF out = CS_BUF_INIT(1 << 16);
        assert_ok(cs_hex_decode(r->hex, want, n, &err), &err);
        const struct cs_authenticode in = {.type = r->type,
                                           .hash = "sha256",
                                           .digest = cs_bytes(want + n - digest, digest),
                                           .description = "",
                                           .description_url = "",
                                           .chain = chain,
                                           .n_chain = 1};
        assert_ok(cs_authenticode_build(&in, cs_bytes("x", 1), cs_bytes(NULL, 0), &out, &err),
                  &err);
        const unsigned char *p = out.ptr;
        PKCS7 *p7 = d2i_PKCS7(NULL, &p, (long)out.len);
        assert_non_null(p7);
        const ASN1_STRING *have = p7->d.sign->contents->d.other->value.sequence;
        if (ASN1_STRING_length(have) != (int)n || memcmp(ASN1_STRING_get0_data(have), want, n) != 0)
            fail_msg("type %d is not what %s writes", (int)r->type, r->by);
        PKCS7_free(p7);
    }
    union {
        const void *in;
        void *out;
    } der = {.in = chain[0].ptr};
    OPENSSL_free(der.out);
}

static void rejects_digest_of_wrong_length(void **state)
{
    static const uint8_t digest[PACKAGE] = "APPX";
    struct cs_authenticode in = {
        .type = CS_SPC_MSIX, .hash = "sha256", .description = "", .description_url = ""};
    struct cs_err err = {0};
    CS_AUTO_BUF out = CS_BUF_INIT(1 << 16);
    (void)state;
    in.digest = cs_bytes(digest, PACKAGE);
    assert_ok(cs_authenticode_attributes(&in, &out, &err), &err);
    in.digest.len--;
    assert_rc(CS_INVALID, cs_authenticode_attributes(&in, &out, &err));
    in.digest = cs_bytes(digest, 32);
    assert_rc(CS_INVALID, cs_authenticode_attributes(&in, &out, &err));
    in.type = CS_SPC_MSI;
    assert_ok(cs_authenticode_attributes(&in, &out, &err), &err);
    in.digest.len = PACKAGE;
    assert_rc(CS_INVALID, cs_authenticode_attributes(&in, &out, &err));
    assert_string_equal(err.code, "authenticode.hash");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(content_matches_other_signing_tools),
        cmocka_unit_test(rejects_digest_of_wrong_length),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
