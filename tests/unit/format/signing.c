/* Implements the signing helpers of the PE tests; see signing.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "signing.h"

#include "harness/harness.h"

#include "authenticode/authenticode.h"
#include "base/file.h"
#include "base/mem.h"
#include "digest/digest.h"
#include "format/format.h"

#include <cmocka.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

void path_in(const struct ctx *c, const char *name, char out[300])
{
    snprintf(out, 300, "%s/%s", c->dir, name);
}

static void make_certificate(struct ctx *c, int i, const char *algorithm, const char *parameter)
{
    char key[300];
    char pem[300];
    path_in(c, i == 0 ? "rsa.key" : "ec.key", key);
    path_in(c, i == 0 ? "rsa.pem" : "ec.pem", pem);
    const char *const argv[] = {"openssl", "req",
                                "-x509",   "-newkey",
                                algorithm, "-pkeyopt",
                                parameter, "-nodes",
                                "-keyout", key,
                                "-out",    pem,
                                "-days",   "30",
                                "-subj",   "/CN=Countersign test",
                                "-addext", "extendedKeyUsage=codeSigning",
                                NULL};
    assert_int_equal(harness_run(argv, NULL), 0);
    FILE *f = fopen(key, "r");
    c->key[i] = PEM_read_PrivateKey(f, NULL, NULL, NULL);
    fclose(f);
    f = fopen(pem, "r");
    X509 *x = PEM_read_X509(f, NULL, NULL, NULL);
    fclose(f);
    const int n = i2d_X509(x, &c->cert[i]);
    X509_free(x);
    assert_true(n > 0);
    c->cert_len[i] = (size_t)n;
}

int signing_setup(void **state)
{
    static struct ctx c;
    harness_tmpdir(c.dir, sizeof(c.dir));
    make_certificate(&c, 0, "rsa", "rsa_keygen_bits:3072");
    make_certificate(&c, 1, "ec", "ec_paramgen_curve:P-256");
    *state = &c;
    return 0;
}

int signing_teardown(void **state)
{
    struct ctx *c = *state;
    for (int i = 0; i < 2; i++) {
        EVP_PKEY_free(c->key[i]);
        OPENSSL_free(c->cert[i]);
    }
    harness_tmpdir_remove(c->dir);
    return 0;
}

void sign_file(const struct ctx *c, const char *in, const char *out, const struct job *j,
               struct cs_format_digest *digest)
{
    sign_file_described(c, in, out, j, "Test \xc3\xa9", digest);
}

void sign_file_described(const struct ctx *c, const char *in, const char *out, const struct job *j,
                         const char *description, struct cs_format_digest *digest)
{
    struct cs_err err = {0};
    struct cs_inspected seen = {.append = j->append};
    const char *const algs[] = {j->hash};
    struct cs_arena *a = cs_arena_new(1 << 20);
    CS_AUTO_FD fd = open(in, O_RDONLY);
    assert_true(fd >= 0);
    assert_ok(cs_format_pe.inspect(CS_WHOLE(fd), algs, 1, a, &seen, &err), &err);
    *digest = seen.digests[0];
    const struct cs_bytes chain[] = {cs_bytes(c->cert[j->key], c->cert_len[j->key])};
    const struct cs_authenticode ac = {.hash = j->hash,
                                       .digest = cs_bytes(digest->bytes, digest->len),
                                       .description = description,
                                       .description_url = "https://example.org/",
                                       .signing_time_ms = 1790000000000,
                                       .chain = chain,
                                       .n_chain = 1};
    CS_AUTO_BUF tbs = CS_BUF_INIT(100000);
    CS_AUTO_BUF cms = CS_BUF_INIT(1 << 20);
    assert_ok(cs_authenticode_attributes(&ac, &tbs, &err), &err);
    uint8_t sig[512];
    size_t sig_len = sizeof(sig);
    EVP_MD_CTX *md = EVP_MD_CTX_new();
    assert_int_equal(
        EVP_DigestSignInit(md, NULL, EVP_get_digestbyname(j->hash), NULL, c->key[j->key]), 1);
    assert_int_equal(EVP_DigestSign(md, sig, &sig_len, tbs.ptr, tbs.len), 1);
    EVP_MD_CTX_free(md);
    assert_ok(cs_authenticode_build(&ac, cs_bytes(sig, sig_len), cs_bytes(NULL, 0), &cms, &err),
              &err);
    CS_AUTO_FD o = open(out, O_RDWR | O_CREAT | O_TRUNC, 0600);
    const struct cs_bytes made = cs_buf_view(&cms);
    const struct cs_format_signer signer = cs_format_signed(&made, seen.append);
    assert_ok(cs_format_pe.assemble(CS_WHOLE(fd), CS_SPOOL(o), &signer, &err), &err);
    const struct cs_second_expect want = {.algorithm = j->hash,
                                          .digest = cs_bytes(digest->bytes, digest->len),
                                          .leaf = chain[0],
                                          .append = seen.append,
                                          .submitted = CS_WHOLE(fd)};
    assert_ok(cs_second_pe_verify(CS_WHOLE(o), &want, NULL, &err), &err);
    cs_arena_free(a);
}

void assert_osslsigncode(const struct ctx *c, const char *file, int key, int signatures)
{
    char ca[300];
    CS_AUTO_BUF text = CS_BUF_INIT(1 << 20);
    path_in(c, key == 0 ? "rsa.pem" : "ec.pem", ca);
    const char *const argv[] = {"osslsigncode", "verify", "-CAfile", ca, "-in", file, NULL};
    const int status = harness_run(argv, &text);
    const char *s = cs_buf_cstr(&text);
    char want[64];
    snprintf(want, sizeof(want), "Number of verified signatures: %d", signatures);
    if (status != 0 || strstr(s, want) == NULL || strstr(s, "mismatch") != NULL)
        fail_msg("osslsigncode (%d) on %s:\n%s", status, file, s);
}

void assert_only_signature_changed(const char *in, const char *out)
{
    struct cs_err err = {0};
    CS_AUTO_BUF a = CS_BUF_INIT(64 << 20);
    CS_AUTO_BUF b = CS_BUF_INIT(64 << 20);
    assert_ok(cs_file_read(in, &a, &err), &err);
    assert_ok(cs_file_read(out, &b, &err), &err);
    const uint32_t nt = (uint32_t)a.ptr[60] | (uint32_t)a.ptr[61] << 8;
    const bool wide = a.ptr[nt + 24] == 0x0b && a.ptr[nt + 25] == 0x02;
    const size_t dir = nt + 24 + (wide ? 112U : 96U) + 32;
    size_t changed = 0;
    for (size_t i = 0; i < a.len; i++) {
        const bool may = (i >= nt + 88 && i < nt + 92) || (i >= dir && i < dir + 8);
        changed += !may && a.ptr[i] != b.ptr[i];
    }
    assert_int_equal(changed, 0);
}
