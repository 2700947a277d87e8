/* Tests each check of the WebAuthn verifier with a correctly signed response that fails only it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "authenticator.h"
#include "harness/harness.h"
#include "webauthn/relying_party.h"

#include <cmocka.h>
#include <openssl/ec.h>
#include <openssl/rsa.h>

static struct cs_arena *arena;
static EVP_PKEY *key;
static struct cs_webauthn_expected expected;

static struct ceremony valid(void)
{
    return authenticator_ceremony(expected.challenge);
}

/* These return the error code, or "" for a valid response. */
static const char *verify_response(const struct cs_webauthn_response *r, EVP_PKEY *with)
{
    struct cs_err err = {0};
    const enum cs_rc rc =
        cs_webauthn_verify_assertion(&expected, r, authenticator_public_key(with, arena), &err);
    assert_int_equal(rc, err.code[0] == '\0' ? CS_OK : CS_DENIED);
    return cs_arena_strdup(arena, err.code);
}

static const char *verify(const struct ceremony *c)
{
    const struct cs_webauthn_response r = authenticator_respond(key, c, arena);
    return verify_response(&r, key);
}

/* Frees the key. */
static const char *verify_with(EVP_PKEY *other)
{
    const struct ceremony c = valid();
    const struct cs_webauthn_response r = authenticator_respond(other, &c, arena);
    const char *code = verify_response(&r, other);
    EVP_PKEY_free(other);
    return code;
}

static void accepts_unknown_members(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.more_members = ",\"other_keys_can_be_added_here\":\"x\"";
    assert_string_equal(verify(&c), "");
}

static void rejects_missing_user_presence(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.flags = FLAG_VERIFIED;
    assert_string_equal(verify(&c), "webauthn.user_presence");
}

static void rejects_missing_user_verification(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.flags = FLAG_PRESENT;
    assert_string_equal(verify(&c), "webauthn.user_verification");
}

static void rejects_other_origin(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.origin = "https://sign.example:8443";
    assert_string_equal(verify(&c), "webauthn.origin");
}

static void rejects_origin_with_nul(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.origin = "https://sign.example\\u0000.evil";
    assert_string_equal(verify(&c), "webauthn.malformed");
}

static void rejects_other_relying_party(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.relying_party = "example";
    assert_string_equal(verify(&c), "webauthn.relying_party");
}

static void rejects_other_challenge(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.challenge = cs_bytes_str("another challenge");
    assert_string_equal(verify(&c), "webauthn.challenge");
}

static void rejects_cross_origin(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.more_members = ",\"crossOrigin\":true";
    assert_string_equal(verify(&c), "webauthn.cross_origin");
}

static void rejects_top_origin(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.more_members = ",\"topOrigin\":\"https://evil.example\"";
    assert_string_equal(verify(&c), "webauthn.cross_origin");
}

static void rejects_registration_as_assertion(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.type = "webauthn.create";
    assert_string_equal(verify(&c), "webauthn.type");
}

static void rejects_duplicate_members(void **state)
{
    struct ceremony c = valid();
    (void)state;
    c.more_members = ",\"origin\":\"https://sign.example\"";
    assert_string_equal(verify(&c), "webauthn.malformed");
}

static void accepts_each_algorithm(void **state)
{
    (void)state;
    assert_string_equal(verify_with(EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256")), "");
    assert_string_equal(verify_with(EVP_PKEY_Q_keygen(NULL, NULL, "ED25519")), "");
    assert_string_equal(verify_with(EVP_PKEY_Q_keygen(NULL, NULL, "RSA", (size_t)2048)), "");
}

static void rejects_bad_signature(void **state)
{
    const struct ceremony c = valid();
    EVP_PKEY *other = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    struct cs_webauthn_response r = authenticator_respond(other, &c, arena);
    (void)state;
    assert_string_equal(verify_response(&r, key), "webauthn.signature");
    r.signature = cs_bytes(NULL, 0);
    assert_string_equal(verify_response(&r, other), "webauthn.signature");
    EVP_PKEY_free(other);
}

static void rejects_truncated_data(void **state)
{
    const struct ceremony c = valid();
    struct cs_webauthn_response r = authenticator_respond(key, &c, arena);
    (void)state;
    r.authenticator_data.len--;
    assert_string_equal(verify_response(&r, key), "webauthn.malformed");
    r.authenticator_data.len++;
    r.client_data_json.len--;
    assert_string_equal(verify_response(&r, key), "webauthn.malformed");
}

static void rejects_unsupported_keys(void **state)
{
    (void)state;
    assert_string_equal(verify_with(EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-384")), "webauthn.key");
    assert_string_equal(verify_with(EVP_PKEY_Q_keygen(NULL, NULL, "RSA", (size_t)1024)),
                        "webauthn.key");
}

static void extracts_credential_id(void **state)
{
    const uint8_t credential[] = {[17] = 2, 'i', 'd'};
    const struct cs_bytes public_key = authenticator_public_key(key, arena);
    struct cs_bytes id = {0};
    struct cs_err err = {0};
    struct ceremony c = valid();
    (void)state;
    c.type = "webauthn.create";
    c.flags |= FLAG_CREDENTIAL;
    c.credential = cs_bytes(credential, sizeof(credential));
    struct cs_webauthn_response r = authenticator_respond(key, &c, arena);
    assert_ok(cs_webauthn_verify_registration(&expected, &r, public_key, &id, &err), &err);
    assert_true(cs_bytes_eq(id, cs_bytes_str("id")));
    r.authenticator_data.len--;
    assert_int_equal(cs_webauthn_verify_registration(&expected, &r, public_key, &id, &err),
                     CS_DENIED);
    assert_string_equal(err.code, "webauthn.malformed");
}

static void derives_relying_party(void **state)
{
    static const char *const usable[][3] = {
        {"https://Sign.Example:443/path", "sign.example", "https://sign.example"},
        {"https://sign.example:8443", "sign.example", "https://sign.example:8443"},
        {"http://localhost:8080", "localhost", "http://localhost:8080"}};
    static const char *const refused[] = {
        "http://127.0.0.1:8080", "https://10.0.0.1", "https://[::1]",
        "http://sign.example",   "https://",         ""};
    struct cs_relying_party party;
    struct cs_err err = {0};
    (void)state;
    for (size_t i = 0; i < sizeof(usable) / sizeof(usable[0]); i++) {
        assert_ok(cs_relying_party_of(usable[i][0], &party, &err), &err);
        assert_string_equal(party.id, usable[i][1]);
        assert_string_equal(party.origin, usable[i][2]);
    }
    for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++)
        assert_int_equal(cs_relying_party_of(refused[i], &party, &err), CS_INVALID);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(accepts_unknown_members),
        cmocka_unit_test(rejects_missing_user_presence),
        cmocka_unit_test(rejects_missing_user_verification),
        cmocka_unit_test(rejects_other_origin),
        cmocka_unit_test(rejects_origin_with_nul),
        cmocka_unit_test(rejects_other_relying_party),
        cmocka_unit_test(rejects_other_challenge),
        cmocka_unit_test(rejects_cross_origin),
        cmocka_unit_test(rejects_top_origin),
        cmocka_unit_test(rejects_registration_as_assertion),
        cmocka_unit_test(rejects_duplicate_members),
        cmocka_unit_test(accepts_each_algorithm),
        cmocka_unit_test(rejects_bad_signature),
        cmocka_unit_test(rejects_truncated_data),
        cmocka_unit_test(rejects_unsupported_keys),
        cmocka_unit_test(extracts_credential_id),
        cmocka_unit_test(derives_relying_party),
    };
    arena = cs_arena_new(1 << 20);
    key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    expected = (struct cs_webauthn_expected){.relying_party = "sign.example",
                                             .origin = "https://sign.example",
                                             .challenge = cs_bytes_str("the challenge")};
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    EVP_PKEY_free(key);
    cs_arena_free(arena);
    return failed;
}
