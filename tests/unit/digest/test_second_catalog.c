/* Tests catalogs that are signed with a certificate chain. Windows finds the signature only if the
 * certificates are in DER order, which none of the other verification tools checks.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "authenticode/authenticode.h"
#include "base/file.h"
#include "base/hex.h"
#include "digest/digest.h"
#include "format/format.h"

#include <cmocka.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <string.h>
#include <sys/mman.h>

enum { ROOM = 1 << 14 };

/* The example catalog from RULES.md. */
static const char catalog[] =
    "306606092a864886f70d010702a05930570201013100304e06092b0601040182370a01a041303f300c060a2b0601"
    "040182370c01010410000102030405060708090a0b0c0d0e0f170d3236303130323033303430355a300e060a2b06"
    "01040182370c010305003100";

static X509 *certificate(const char *name, EVP_PKEY *key, X509 *issuer, EVP_PKEY *by)
{
    X509 *x = X509_new();
    X509_NAME *subject = X509_get_subject_name(x);
    assert_int_equal(X509_set_version(x, 2), 1);
    assert_int_equal(ASN1_INTEGER_set(X509_get_serialNumber(x), issuer == NULL ? 1 : 2), 1);
    assert_int_equal(X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC,
                                                (const unsigned char *)name, -1, -1, 0),
                     1);
    assert_int_equal(X509_set_issuer_name(x, X509_get_subject_name(issuer == NULL ? x : issuer)),
                     1);
    X509_gmtime_adj(X509_getm_notBefore(x), 0);
    X509_gmtime_adj(X509_getm_notAfter(x), 86400);
    assert_int_equal(X509_set_pubkey(x, key), 1);
    assert_true(X509_sign(x, by, EVP_sha256()) > 0);
    return x;
}

static struct cs_bytes der_of(X509 *x, uint8_t room[ROOM])
{
    unsigned char *p = room;
    const int n = i2d_X509(x, &p);
    assert_true(n > 0);
    return cs_bytes(room, (size_t)n);
}

/* Signs as keyd and the signer do. */
static void sign(const struct cs_bytes *chain, EVP_PKEY *key, const struct cs_format_digest *digest,
                 struct cs_buf *out)
{
    struct cs_err err = {0};
    uint8_t value[256];
    size_t n = sizeof(value);
    CS_AUTO_BUF attributes = CS_BUF_INIT(ROOM);
    const struct cs_authenticode content = {.type = cs_authenticode_type("catalog-file", "a.cat"),
                                            .hash = "sha256",
                                            .digest = cs_bytes(digest->bytes, digest->len),
                                            .description = "",
                                            .description_url = "",
                                            .chain = chain,
                                            .n_chain = 2};
    assert_ok(cs_authenticode_attributes(&content, &attributes, &err), &err);
    EVP_MD_CTX *md = EVP_MD_CTX_new();
    assert_int_equal(EVP_DigestSignInit(md, NULL, EVP_sha256(), NULL, key), 1);
    assert_int_equal(EVP_DigestSign(md, value, &n, attributes.ptr, attributes.len), 1);
    EVP_MD_CTX_free(md);
    assert_ok(cs_authenticode_build(&content, cs_bytes(value, n), cs_bytes(NULL, 0), out, &err),
              &err);
}

/* Swaps the two certificates in the file. The issuer's is shorter, so DER order puts it first. */
static void swap(int fd, struct cs_bytes issuer, struct cs_bytes leaf)
{
    struct cs_err err = {0};
    uint8_t file[ROOM];
    const struct cs_file_slice f = cs_file_slice_of(fd);
    assert_true(f.size <= sizeof(file));
    assert_ok(cs_file_slice_read(&f, file, (size_t)f.size, 0, &err), &err);
    uint8_t *at = memmem(file, (size_t)f.size, issuer.ptr, issuer.len);
    assert_non_null(at);
    assert_memory_equal(at + issuer.len, leaf.ptr, leaf.len);
    memcpy(at, leaf.ptr, leaf.len);
    memcpy(at + leaf.len, issuer.ptr, issuer.len);
    assert_ok(cs_spool_put(CS_SPOOL(fd), 0, file, (size_t)f.size, &err), &err);
}

static void requires_certificates_in_der_order(void **state)
{
    static uint8_t room[2][ROOM];
    static const char *const algorithm = "sha256";
    uint8_t bytes[sizeof(catalog) / 2];
    struct cs_err err = {0};
    struct cs_inspected seen = {.size = 0};
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    CS_AUTO_BUF signature = CS_BUF_INIT(ROOM);
    CS_AUTO_FD in = memfd_create("in", MFD_CLOEXEC);
    CS_AUTO_FD out = memfd_create("out", MFD_CLOEXEC);
    EVP_PKEY *keys[] = {EVP_EC_gen("P-256"), EVP_EC_gen("P-256")};
    X509 *issuer = certificate("a", keys[1], NULL, keys[1]);
    X509 *leaf = certificate("a signer with a longer name", keys[0], issuer, keys[1]);
    const struct cs_bytes chain[] = {der_of(leaf, room[0]), der_of(issuer, room[1])};
    (void)state;
    assert_ok(cs_hex_decode(catalog, bytes, sizeof(bytes), &err), &err);
    assert_ok(cs_fd_write_all(in, bytes, sizeof(bytes), &err), &err);
    assert_ok(cs_format_catalog.inspect(CS_WHOLE(in), &algorithm, 1, a, &seen, &err), &err);
    sign(chain, keys[0], &seen.digests[0], &signature);
    const struct cs_bytes made = cs_buf_view(&signature);
    const struct cs_format_signer signer = cs_format_signed(&made, false);
    assert_ok(cs_format_catalog.assemble(CS_WHOLE(in), CS_SPOOL(out), &signer, &err), &err);

    const struct cs_second_item item = {.format = "catalog-file"};
    const struct cs_second_signature s = {.directive = "authenticode-sign",
                                          .algorithm = algorithm,
                                          .digest =
                                              cs_bytes(seen.digests[0].bytes, seen.digests[0].len),
                                          .leaf = chain[0]};
    const struct cs_second_claim claim = {
        .items = &item, .n = 1, .signatures = &s, .n_signatures = 1};
    assert_ok(cs_second_verify(CS_WHOLE(out), CS_WHOLE(in), &claim, NULL, NULL, &err), &err);
    swap(out, chain[1], chain[0]);
    assert_rc(CS_DENIED, cs_second_verify(CS_WHOLE(out), CS_WHOLE(in), &claim, NULL, NULL, &err));
    assert_string_equal(err.code, "digest.signature");
    X509_free(issuer);
    X509_free(leaf);
    EVP_PKEY_free(keys[0]);
    EVP_PKEY_free(keys[1]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(requires_certificates_in_der_order)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
