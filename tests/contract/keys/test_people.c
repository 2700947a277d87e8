/* Tests the keys that people hold: the root key in an encrypted file and in SoftHSM2, and the trust
 * directory that it signs. OpenSSL independently verifies a signature of the HSM token.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "admin/trust_store.h"
#include "base/clock.h"
#include "base/file.h"
#include "trust/trust.h"

#include <cmocka.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char passphrase[] = "correct horse battery";

struct fixture {
    char dir[256];
    char trust[300];
    char pin[300];
    char fault[300];
    char uri[1024];
};

static void write_file(const char *path, const char *text)
{
    struct cs_err err = {0};
    assert_ok(cs_file_write_atomic(path, text, strlen(text), 0600, &err), &err);
}

static void begin(struct fixture *p)
{
    harness_tmpdir(p->dir, sizeof(p->dir));
    snprintf(p->trust, sizeof(p->trust), "%s/trust", p->dir);
    snprintf(p->pin, sizeof(p->pin), "%s/pin", p->dir);
    snprintf(p->fault, sizeof(p->fault), "%s/fault", p->dir);
    snprintf(p->uri, sizeof(p->uri),
             "pkcs11:token=people;object=root?module-path=" CS_BINARY_DIR
             "/tests-bin/pkcs11_shim.so&pin-source=%s",
             p->pin);
    setenv("COUNTERSIGN_ROOT_PASSPHRASE", passphrase, 1);
}

static void make_token(const struct fixture *p)
{
    char conf[320];
    char text[640];
    static const char *const init[] = {
        "softhsm2-util", "--init-token", "--free", "--label", "people",
        "--so-pin",      "123456",       "--pin",  "123456",  NULL};
    CS_AUTO_BUF out = CS_BUF_INIT(65536);
    snprintf(conf, sizeof(conf), "%s/softhsm2.conf", p->dir);
    snprintf(text, sizeof(text), "directories.tokendir = %s\nobjectstore.backend = file\n", p->dir);
    write_file(conf, text);
    write_file(p->pin, "123456\n");
    setenv("SOFTHSM2_CONF", conf, 1);
    setenv("CS_SHIM_FAULT", p->fault, 1);
    assert_int_equal(harness_run(init, &out), 0);
}

static void end(const struct fixture *p)
{
    harness_tmpdir_remove(p->dir);
}

static void create(const struct fixture *p, const char *where)
{
    struct trust_store s;
    struct cs_err err = {0};
    const struct trust_root root = {.where = where};
    assert_ok(trust_store_create(&s, p->trust, "unit", &root, &err), &err);
    assert_ok(trust_store_save(&s, &err), &err);
    trust_store_done(&s);
}

/* Changes the trust registry with the root key at 'where', and returns the result. */
static enum cs_rc change(const struct fixture *p, const char *where, struct cs_err *err)
{
    struct trust_store s;
    const struct trust_root root = {.where = where};
    CS_AUTO(cs_signing_key) key = cs_signing_key_generate();
    enum cs_rc rc = trust_store_open(&s, p->trust, &root, err);
    if (rc == CS_OK)
        rc = trust_store_add_service(&s, cs_signing_key_public(key), "gateway", "", err);
    if (rc == CS_OK)
        rc = trust_store_save(&s, err);
    trust_store_done(&s);
    return rc;
}

static uint64_t version(const struct fixture *p)
{
    struct trust_store s;
    struct cs_err err = {0};
    assert_ok(trust_store_open(&s, p->trust, NULL, &err), &err);
    const uint64_t v = s.registry.version;
    trust_store_done(&s);
    return v;
}

static void an_encrypted_file_opens_with_its_passphrase(void **state)
{
    (void)state;
    struct fixture p;
    struct cs_err err = {0};
    char key[400];
    bool sealed = false;
    begin(&p);
    create(&p, NULL);
    snprintf(key, sizeof(key), "%s/root.key", p.trust);
    assert_ok(cs_signing_key_sealed(key, &sealed, &err), &err);
    assert_true(sealed);
    assert_ok(change(&p, NULL, &err), &err);
    assert_int_equal(version(&p), 2);
    setenv("COUNTERSIGN_ROOT_PASSPHRASE", "incorrect horse battery", 1);
    assert_rc(CS_DENIED, change(&p, NULL, &err));
    assert_non_null(strstr(err.msg, "wrong passphrase"));
    assert_int_equal(version(&p), 2);
    /* Read the passphrase from a file, as the quickstart does. */
    unsetenv("COUNTERSIGN_ROOT_PASSPHRASE");
    write_file(p.pin, "correct horse battery\n");
    setenv("COUNTERSIGN_ROOT_PASSPHRASE_FILE", p.pin, 1);
    assert_ok(change(&p, NULL, &err), &err);
    unsetenv("COUNTERSIGN_ROOT_PASSPHRASE_FILE");
    end(&p);
}

static void accepts_short_passphrase_from_environment(void **state)
{
    (void)state;
    struct fixture p;
    struct cs_err err = {0};
    struct trust_store s;
    const struct trust_root root = {.where = NULL};
    char key[400];
    bool sealed = false;
    begin(&p);
    setenv("COUNTERSIGN_ROOT_PASSPHRASE", "short", 1);
    assert_ok(trust_store_create(&s, p.trust, "unit", &root, &err), &err);
    trust_store_done(&s);
    snprintf(key, sizeof(key), "%s/root.key", p.trust);
    assert_ok(cs_signing_key_sealed(key, &sealed, &err), &err);
    assert_true(sealed);
    end(&p);
}

static void an_administrator_is_added_once(void **state)
{
    (void)state;
    struct fixture p;
    struct cs_err err = {0};
    struct trust_store s;
    const struct trust_root root = {.where = NULL};
    CS_AUTO(cs_signing_key) key = cs_signing_key_generate();
    const uint8_t *public_key = cs_signing_key_public(key);
    begin(&p);
    create(&p, NULL);
    assert_ok(trust_store_open(&s, p.trust, &root, &err), &err);
    for (int i = 0; i < 2; i++)
        assert_ok(trust_store_add_administrator(&s, public_key, "Ada", "", &err), &err);
    assert_int_equal(s.registry.n_administrator_keys, 1);
    assert_rc(CS_EXISTS, trust_store_add_service(&s, public_key, "gateway", "", &err));
    trust_store_done(&s);
    end(&p);
}

static void rejects_wrong_root_key(void **state)
{
    (void)state;
    struct fixture p;
    struct cs_err err = {0};
    char other[400];
    CS_AUTO(cs_signing_key) key = cs_signing_key_generate();
    begin(&p);
    create(&p, NULL);
    snprintf(other, sizeof(other), "%s/other.key", p.dir);
    assert_ok(cs_signing_key_save(key, other, NULL, &err), &err);
    assert_rc(CS_DENIED, change(&p, other, &err));
    assert_non_null(strstr(err.msg, "is not the root key of"));
    assert_int_equal(version(&p), 1);
    end(&p);
}

static void signs_with_root_key_in_hsm(void **state)
{
    (void)state;
    struct fixture p;
    struct cs_err err = {0};
    begin(&p);
    make_token(&p);
    create(&p, p.uri);
    assert_ok(change(&p, p.uri, &err), &err);
    assert_int_equal(version(&p), 2);
    /* Only the public key is on disk. */
    assert_rc(CS_NOT_FOUND, change(&p, NULL, &err));
    assert_non_null(strstr(err.msg, "--root-key"));
    write_file(p.pin, "654321\n");
    assert_rc(CS_DENIED, change(&p, p.uri, &err));
    assert_string_equal(err.code, "keys.pin_incorrect");
    assert_int_equal(version(&p), 2);
    end(&p);
}

static bool openssl_verifies(const uint8_t *public_key, const char *message, const uint8_t *sig)
{
    EVP_PKEY *key = EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, NULL, public_key, 32);
    EVP_MD_CTX *c = EVP_MD_CTX_new();
    const bool ok = EVP_DigestVerifyInit(c, NULL, NULL, NULL, key) == 1 &&
                    EVP_DigestVerify(c, sig, 64, (const uint8_t *)message, strlen(message)) == 1;
    EVP_MD_CTX_free(c);
    EVP_PKEY_free(key);
    return ok;
}

static void withholds_invalid_signature(void **state)
{
    (void)state;
    struct fixture p;
    struct cs_err err = {0};
    CS_AUTO(admin_key) s = NULL;
    uint8_t sig[CS_ED25519_SIGNATURE];
    static const uint8_t zeros[CS_ED25519_SIGNATURE];
    const char *message = "a registry, say";
    begin(&p);
    make_token(&p);
    const struct admin_key_options o = {
        .where = p.uri, .passphrase = "COUNTERSIGN_KEY_PASSPHRASE", .what = "a key", .make = true};
    assert_ok(admin_key_open(&o, &s, &err), &err);
    const struct cs_signing_key *k = admin_key_signing_key(s);
    cs_sign(k, message, strlen(message), sig);
    assert_ok(admin_key_check(s, &err), &err);
    assert_true(openssl_verifies(cs_signing_key_public(k), message, sig));
    write_file(p.fault, "wrong-signature\n");
    cs_sign(k, message, strlen(message), sig);
    assert_rc(CS_FATAL, admin_key_check(s, &err));
    assert_string_equal(err.code, "keys.bad_signature");
    assert_memory_equal(sig, zeros, sizeof(sig));
    end(&p);
}

static void reports_bad_uri_and_missing_key(void **state)
{
    (void)state;
    static const char *const bad[] = {"pkcs11:token=people", "pkcs11:object=root",
                                      "pkcs11:;;=", "pkcs11:token=%zz;object=a"};
    struct fixture p;
    struct cs_err err = {0};
    begin(&p);
    make_token(&p);
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
        CS_AUTO(admin_key) s = NULL;
        const struct admin_key_options o = {
            .where = bad[i], .passphrase = "COUNTERSIGN_KEY_PASSPHRASE", .what = "a key"};
        assert_rc(CS_INVALID, admin_key_open(&o, &s, &err));
        assert_non_null(strstr(err.msg, "pkcs11:token=LABEL;object=LABEL"));
    }
    CS_AUTO(admin_key) s = NULL;
    const struct admin_key_options o = {
        .where = p.uri, .passphrase = "COUNTERSIGN_KEY_PASSPHRASE", .what = "a key"};
    assert_rc(CS_NOT_FOUND, admin_key_open(&o, &s, &err)); /* a missing key is not created */
    end(&p);
}

static void rejects_concurrent_change(void **state)
{
    (void)state;
    struct fixture p;
    struct cs_err err = {0};
    struct trust_store s;
    const struct trust_root root = {.where = NULL};
    begin(&p);
    create(&p, NULL);
    assert_ok(trust_store_open(&s, p.trust, &root, &err), &err);
    assert_rc(CS_RETRY, change(&p, NULL, &err));
    trust_store_done(&s);
    assert_ok(change(&p, NULL, &err), &err);
    end(&p);
}

static void expires_and_revokes_keys(void **state)
{
    (void)state;
    struct fixture p;
    struct cs_err err = {0};
    struct trust_store s;
    const struct trust_root root = {.where = NULL};
    const char *what = NULL;
    const int64_t now = cs_now_ms();
    CS_AUTO(cs_signing_key) one = cs_signing_key_generate();
    CS_AUTO(cs_signing_key) two = cs_signing_key_generate();
    begin(&p);
    create(&p, NULL);
    assert_ok(trust_store_open(&s, p.trust, &root, &err), &err);
    assert_ok(trust_store_add_service(&s, cs_signing_key_public(one), "signer", "a", &err), &err);
    assert_rc(CS_EXISTS,
              trust_store_add_administrator(&s, cs_signing_key_public(one), "x", "", &err));
    assert_int_equal(trust_store_end_services(&s, "signer", "b", now + 1000000), 0);
    assert_int_equal(trust_store_end_services(&s, "signer", "a", now + 1000000), 1);
    assert_int_equal(s.registry.service_keys[0]->not_after_ms, now + 1000000);
    assert_int_equal(trust_store_end_services(&s, "signer", "a", now + 9000000), 1);
    assert_int_equal(s.registry.service_keys[0]->not_after_ms, now + 1000000); /* never extended */
    assert_ok(trust_store_add_administrator(&s, cs_signing_key_public(two), "ada", "", &err), &err);
    assert_ok(trust_store_revoke(&s, cs_signing_key_id(two), now, &what, &err), &err);
    assert_string_equal(what, "ada");
    assert_rc(CS_EXISTS, trust_store_revoke(&s, cs_signing_key_id(two), now, &what, &err));
    /* A revocation can be moved to an earlier time, for a key that was stolen earlier. */
    assert_ok(trust_store_revoke(&s, cs_signing_key_id(two), now - 5, &what, &err), &err);
    assert_rc(CS_NOT_FOUND, trust_store_revoke(&s, "0000000000000000", now, &what, &err));
    trust_store_done(&s);
    end(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_encrypted_file_opens_with_its_passphrase),
        cmocka_unit_test(accepts_short_passphrase_from_environment),
        cmocka_unit_test(an_administrator_is_added_once),
        cmocka_unit_test(rejects_wrong_root_key),
        cmocka_unit_test(signs_with_root_key_in_hsm),
        cmocka_unit_test(withholds_invalid_signature),
        cmocka_unit_test(reports_bad_uri_and_missing_key),
        cmocka_unit_test(rejects_concurrent_change),
        cmocka_unit_test(expires_and_revokes_keys),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
