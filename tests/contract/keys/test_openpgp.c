/* Tests 'countersign-keys openpgp': gpg and sqv must import the exported public key of an HSM key,
 * and verify that key's signatures with it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/pkcs11/pkcs11.h"
#include "base/clock.h"
#include "base/file.h"
#include "crypto/chain.h"
#include "crypto/request.h"
#include "detached/detached.h"

#include <cmocka.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MODULE CS_BINARY_DIR "/tests-bin/pkcs11_shim.so"
#define USER_ID "Example releases <releases@example.org>"

static char dir[256];

/* Runs a command in the test's directory. 'good' selects whether it must succeed or fail. */
static void run(bool good, const char *const argv[])
{
    CS_AUTO_BUF output = CS_BUF_INIT(1 << 16);
    const int status = harness_run(argv, &output);
    if ((status == 0) != good)
        fail_msg("%s %s: %d\n%s", argv[0], argv[1], status, cs_buf_cstr(&output));
}
#define RUN(good, ...) run(good, (const char *const[]){__VA_ARGS__, NULL})
#define KEYS                                                                                       \
    CS_BINARY_DIR "/bin/countersign-keys", "--pkcs11.module=" MODULE, "--pkcs11.token=contract",   \
        "--pkcs11.pin_file=pin"

static void write_file(const char *name, const char *text)
{
    struct cs_err err = {0};
    assert_ok(cs_file_write_atomic(name, text, strlen(text), 0600, &err), &err);
}

static int start(void **state)
{
    char conf[700];
    (void)state;
    harness_tmpdir(dir, sizeof(dir));
    assert_int_equal(chdir(dir), 0);
    snprintf(conf, sizeof(conf), "directories.tokendir = %s\nobjectstore.backend = file\n", dir);
    write_file("softhsm2.conf", conf);
    write_file("pin", "123456");
    write_file("file", "what is released\n");
    write_file("other", "something else\n");
    snprintf(conf, sizeof(conf), "%s/softhsm2.conf", dir);
    setenv("SOFTHSM2_CONF", conf, 1);
    setenv("GNUPGHOME", dir, 1);
    RUN(true, "softhsm2-util", "--init-token", "--free", "--label", "contract", "--so-pin",
        "123456", "--pin", "123456");
    RUN(true, "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
        "-nodes", "-keyout", "ca.key", "-out", "ca.pem", "-subj", "/CN=CA");
    write_file("ext", "basicConstraints=CA:false\nextendedKeyUsage=codeSigning\n");
    return 0;
}

static int stop(void **state)
{
    (void)state;
    RUN(true, "gpgconf", "--kill", "all");
    assert_int_equal(chdir("/"), 0);
    harness_tmpdir_remove(dir);
    return 0;
}

static void hash_with(struct cs_bytes suffix, uint8_t digest[EVP_MAX_MD_SIZE], const char *hash,
                      unsigned *n)
{
    struct cs_err err = {0};
    CS_AUTO_BUF all = CS_BUF_INIT(4096);
    assert_ok(cs_file_read("file", &all, &err), &err);
    assert_ok(cs_buf_add(&all, suffix.ptr, suffix.len, &err), &err);
    assert_int_equal(EVP_Digest(all.ptr, all.len, digest, n, EVP_get_digestbyname(hash), NULL), 1);
}

/* Signs the file as the signer does for create-gpg-signature. */
static void sign_file(const char *label)
{
    struct cs_err err = {0};
    struct cs_chain chain;
    const struct cs_key *key = NULL;
    uint8_t digest[EVP_MAX_MD_SIZE];
    unsigned n = 0;
    char pem[40];
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    CS_AUTO(cs_pkcs11) token = NULL;
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 16);
    CS_AUTO_BUF suffix = CS_BUF_INIT(1000);
    CS_AUTO_BUF raw = CS_BUF_INIT(1024);
    CS_AUTO_BUF der = CS_BUF_INIT(1024);
    CS_AUTO_BUF out = CS_BUF_INIT(4096);
    const struct cs_pkcs11_options o = {
        .module = MODULE, .token_label = "contract", .pin_file = "pin"};
    snprintf(pem, sizeof(pem), "%s.pem", label);
    assert_ok(cs_file_read(pem, &file, &err), &err);
    assert_ok(cs_chain_read(cs_buf_view(&file), a, &chain, &err), &err);
    assert_ok(cs_pkcs11_open(&o, &token, &err), &err);
    const struct cs_keys *keys = cs_pkcs11_port(token);
    assert_ok(keys->find(keys->self, label, &key, &err), &err);
    struct cs_detached in = {
        .hash = "sha512", .signing_time_ms = cs_now_ms(), .chain = chain.list, .n_chain = chain.n};
    assert_ok(cs_openpgp_suffix(&in, &suffix, &err), &err);
    hash_with(cs_buf_view(&suffix), digest, in.hash, &n);
    in.digest = cs_bytes(digest, n);
    const bool ec = key->kind == CS_KEY_EC;
    const struct cs_sign_input use = {
        .scheme = ec ? CS_SCHEME_ECDSA : CS_SCHEME_RSA_PKCS1, .hash = in.hash, .digest = in.digest};
    assert_ok(keys->sign(keys->self, key, &use, &raw, &err), &err);
    if (ec)
        assert_ok(cs_ecdsa_to_der(cs_buf_view(&raw), &der, &err), &err);
    assert_ok(cs_openpgp_build(&in, cs_buf_view(ec ? &der : &raw), cs_bytes(NULL, 0), &out, &err),
              &err);
    write_file("file.asc", cs_buf_cstr(&out));
}

static void gpg_and_sqv_verify_with_exported_key(void **state)
{
    static const char *const types[] = {"rsa-3072", "ec-p256", "ec-p384"};
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        char csr[40];
        char pem[40];
        char asc[40];
        const char *t = types[i];
        snprintf(csr, sizeof(csr), "%s.csr", t);
        snprintf(pem, sizeof(pem), "%s.pem", t);
        snprintf(asc, sizeof(asc), "%s.asc", t);
        RUN(true, KEYS, "generate", "--label", t, "--type", t);
        RUN(true, KEYS, "csr", "--label", t);
        RUN(true, "openssl", "x509", "-req", "-in", csr, "-CA", "ca.pem", "-CAkey", "ca.key",
            "-CAcreateserial", "-extfile", "ext", "-out", pem);
        RUN(true, KEYS, "openpgp", "--label", t, "--certificate", pem, "--user-id", USER_ID);
        RUN(true, "gpg", "--batch", "--no-autostart", "--import", asc);
        sign_file(t);
        RUN(true, "gpg", "--batch", "--no-autostart", "--verify", "file.asc", "file");
        RUN(false, "gpg", "--batch", "--no-autostart", "--verify", "file.asc", "other");
        RUN(true, "sqv", "--keyring", asc, "file.asc", "file");
        RUN(false, "sqv", "--keyring", asc, "file.asc", "other");
    }
}

static void rejects_certificate_of_another_key(void **state)
{
    (void)state;
    RUN(false, KEYS, "openpgp", "--label", "ec-p256", "--certificate", "ec-p384.pem", "--user-id",
        USER_ID, "--out", "wrong.asc");
    assert_int_not_equal(access("wrong.asc", F_OK), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(gpg_and_sqv_verify_with_exported_key),
        cmocka_unit_test(rejects_certificate_of_another_key),
    };
    return cmocka_run_group_tests(tests, start, stop);
}
