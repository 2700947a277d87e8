/* Tests certificate signing requests and self-signed certificates made with an external key. The
 * openssl command verifies them independently.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "crypto/chain.h"
#include "crypto/hash.h"
#include "crypto/request.h"

#include <cmocka.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <string.h>

enum { PEM = 16384, DAY_MS = 86400000 };

/* A key that signs as an HSM token does. */
struct external_key {
    EVP_PKEY *key;
    uint8_t *spki;
    int n;
    bool faulty; /* sign the wrong digest */
    unsigned asked;
};

static enum cs_rc sign(void *self, const char *hash, struct cs_bytes digest, struct cs_buf *out,
                       struct cs_err *err)
{
    struct external_key *e = self;
    uint8_t sig[1024];
    uint8_t other[64] = {1};
    size_t n = sizeof(sig);
    const bool ec = EVP_PKEY_get_base_id(e->key) == EVP_PKEY_EC;
    EVP_PKEY_CTX *c = EVP_PKEY_CTX_new(e->key, NULL);
    e->asked++;
    assert_int_equal(EVP_PKEY_sign_init(c), 1);
    assert_true(ec || EVP_PKEY_CTX_set_rsa_padding(c, RSA_PKCS1_PADDING) == 1);
    assert_int_equal(EVP_PKEY_CTX_set_signature_md(c, EVP_get_digestbyname(hash)), 1);
    assert_int_equal(EVP_PKEY_sign(c, sig, &n, e->faulty ? other : digest.ptr, digest.len), 1);
    EVP_PKEY_CTX_free(c);
    if (!ec)
        return cs_buf_add(out, sig, n, err);
    const unsigned char *p = sig;
    const int half = (EVP_PKEY_get_bits(e->key) + 7) / 8;
    ECDSA_SIG *s = d2i_ECDSA_SIG(NULL, &p, (long)n);
    assert_int_equal(BN_bn2binpad(ECDSA_SIG_get0_r(s), sig, half), half);
    assert_int_equal(BN_bn2binpad(ECDSA_SIG_get0_s(s), sig + half, half), half);
    ECDSA_SIG_free(s);
    return cs_buf_add(out, sig, 2 * (size_t)half, err);
}

static struct external_key wrap_key(EVP_PKEY *key)
{
    struct external_key e = {.key = key};
    e.n = i2d_PUBKEY(key, &e.spki);
    assert_true(e.n > 0);
    return e;
}

static void drop(struct external_key *e)
{
    EVP_PKEY_free(e->key);
    OPENSSL_free(e->spki);
}

static struct cs_csr csr_input(struct external_key *e, const char *subject)
{
    return (struct cs_csr){
        .spki = cs_bytes(e->spki, (size_t)e->n), .subject = subject, .self = e, .sign = sign};
}

/* Runs openssl on 'pem' and captures its output. Fails the test if openssl fails. */
static void run_openssl(const char *directory, const struct cs_buf *pem, const char *const *args,
                        struct cs_buf *out)
{
    char path[300];
    struct cs_err err = {0};
    const char *argv[16] = {"openssl"};
    size_t n = 1;
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/pem", directory), &err);
    assert_ok(cs_file_write_atomic(path, pem->ptr, pem->len, 0644, &err), &err);
    for (; *args != NULL; args++)
        argv[n++] = strcmp(*args, "FILE") == 0 ? path : *args;
    out->len = 0;
    if (harness_run(argv, out) != 0)
        fail_msg("openssl %s: %s", argv[1], cs_buf_cstr(out));
}

static void openssl_accepts_csr_and_certificate(void **state)
{
    static const char *const request[] = {"req",     "-in",      "FILE", "-noout",
                                          "-verify", "-subject", NULL};
    static const char *const certificate[] = {"x509",  "-in",      "FILE",    "-noout",
                                              "-text", "-nameopt", "RFC2253", NULL};
    static const char *const verify[] = {"verify", "-CAfile", "FILE", "FILE", NULL};
    EVP_PKEY *keys[] = {EVP_RSA_gen(3072), EVP_EC_gen("P-256"), EVP_EC_gen("P-384")};
    static const uint8_t serial[16] = {0xff, 2, 3};
    char directory[256];
    CS_AUTO_BUF out = CS_BUF_INIT(1 << 20);
    (void)state;
    harness_tmpdir(directory, sizeof(directory));
    for (size_t i = 0; i < 3; i++) {
        struct external_key e = wrap_key(keys[i]);
        struct cs_err err = {0};
        struct cs_csr_facts facts;
        uint8_t spki_sha256[32];
        CS_AUTO_BUF csr = CS_BUF_INIT(PEM);
        CS_AUTO_BUF pem = CS_BUF_INIT(PEM);
        CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
        struct cs_chain chain;
        const struct cs_csr in = csr_input(&e, "CN=Example\\, Inc.,O=Gr\xc3\xbc\xc3\x9f,C=AT");
        assert_ok(cs_csr_make(&in, &csr, &err), &err);
        run_openssl(directory, &csr, request, &out);
        assert_non_null(strstr(cs_buf_cstr(&out), "verify OK"));
        assert_ok(cs_csr_read(cs_buf_view(&csr), &facts, &err), &err);
        assert_string_equal(facts.subject, "C=AT,O=Gr\xc3\xbc\xc3\x9f,CN=Example\\, Inc.");
        cs_sha256(e.spki, (size_t)e.n, spki_sha256);
        assert_memory_equal(facts.spki_sha256, spki_sha256, 32);

        const int64_t now = cs_now_ms();
        const struct cs_self_signed as = {.serial = cs_bytes(serial, sizeof(serial)),
                                          .from_ms = now - 1000,
                                          .until_ms = now + DAY_MS};
        assert_ok(cs_self_signed_make(&in, &as, &pem, &err), &err);
        assert_int_equal(e.asked, 2);
        run_openssl(directory, &pem, verify, &out);
        run_openssl(directory, &pem, certificate, &out);
        assert_non_null(strstr(cs_buf_cstr(&out), "Code Signing"));
        assert_non_null(strstr(cs_buf_cstr(&out), "CA:FALSE"));
        /* The product's own chain check accepts it for signing too. */
        assert_ok(cs_chain_read(cs_buf_view(&pem), a, &chain, &err), &err);
        assert_ok(cs_chain_accept(chain.list, chain.n, now, &err), &err);
        drop(&e);
    }
    harness_tmpdir_remove(directory);
}

static void rejects_invalid_signature(void **state)
{
    struct external_key e = wrap_key(EVP_EC_gen("P-256"));
    const struct cs_csr in = csr_input(&e, "CN=x");
    const struct cs_self_signed as = {.serial = cs_bytes("1", 1), .from_ms = 0, .until_ms = DAY_MS};
    struct cs_err err = {0};
    CS_AUTO_BUF pem = CS_BUF_INIT(PEM);
    (void)state;
    e.faulty = true;
    assert_rc(CS_FATAL, cs_csr_make(&in, &pem, &err));
    assert_rc(CS_FATAL, cs_self_signed_make(&in, &as, &pem, &err));
    assert_string_equal(err.code, "csr.signature");
    assert_int_equal(pem.len, 0);
    drop(&e);
}

static void uses_given_subject_or_label(void **state)
{
    static const struct {
        const char *given;
        const char *label;
        const char *subject; /* NULL: rejected */
    } rows[] = {{"", "release 2026", "CN=release 2026"},
                {"CN=A,C=AT", "x", "CN=A,C=AT"},
                {"/CN=A/C=AT", "x", "/CN=A/C=AT"},
                {"", "a,b", NULL},
                {"Example", "x", NULL},
                {"CN=", "x", NULL},
                {"XX=1", "x", NULL},
                {"C=Austria", "x", NULL},
                {"CN=A,,C=AT", "x", NULL}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char out[CS_CSR_SUBJECT] = "";
        struct cs_err err = {0};
        const enum cs_rc rc = cs_csr_subject(rows[i].given, rows[i].label, out, &err);
        if ((rc == CS_OK) != (rows[i].subject != NULL))
            fail_msg("'%s' of '%s': %s", rows[i].given, rows[i].label, cs_rc_name(rc));
        if (rc == CS_OK)
            assert_string_equal(out, rows[i].subject);
        else
            assert_string_equal(err.code, "csr.subject");
    }
}

static void rejects_modified_csr(void **state)
{
    struct external_key e = wrap_key(EVP_EC_gen("P-256"));
    const struct cs_csr in = csr_input(&e, "CN=x");
    struct cs_csr_facts facts;
    struct cs_err err = {0};
    CS_AUTO_BUF pem = CS_BUF_INIT(PEM);
    (void)state;
    assert_ok(cs_csr_make(&in, &pem, &err), &err);
    uint8_t *letter = pem.ptr + strlen("-----BEGIN CERTIFICATE REQUEST-----\n") + 60;
    *letter = *letter == 'A' ? 'B' : 'A';
    assert_rc(CS_INVALID, cs_csr_read(cs_buf_view(&pem), &facts, &err));
    assert_rc(CS_INVALID, cs_csr_read(cs_bytes_str("nothing"), &facts, &err));
    assert_string_equal(err.code, "csr.malformed");
    drop(&e);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(openssl_accepts_csr_and_certificate),
                                       cmocka_unit_test(rejects_invalid_signature),
                                       cmocka_unit_test(uses_given_subject_or_label),
                                       cmocka_unit_test(rejects_modified_csr)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
