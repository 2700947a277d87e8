/* Tests password hashing and normalization, and TOTP codes with the test vectors of RFC 6238.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "crypto/password.h"

#include <cmocka.h>
#include <string.h>

static void verifies_only_the_right_password(void **state)
{
    struct cs_err err = {0};
    char hash[CS_PASSWORD_HASH];
    char other[CS_PASSWORD_HASH];
    (void)state;
    assert_ok(cs_password_hash("Gr\xC3\xB6\xC3\x9F"
                               "e passt immer",
                               hash, &err),
              &err);
    assert_true(strstr(hash, "$argon2id$") == hash);
    assert_true(cs_password_verify("Gr\xC3\xB6\xC3\x9F"
                                   "e passt immer",
                                   hash));
    /* The same letter in decomposed form, as some keyboards send it. */
    assert_true(cs_password_verify("Gro\xCC\x88\xC3\x9F"
                                   "e passt immer",
                                   hash));
    assert_false(cs_password_verify("gr\xC3\xB6\xC3\x9F"
                                    "e passt immer",
                                    hash));
    assert_false(cs_password_verify("", hash));
    assert_false(cs_password_verify("Gr\xC3\xB6\xC3\x9F"
                                    "e passt immer",
                                    NULL));
    assert_false(cs_password_verify("", ""));
    assert_ok(cs_password_hash("Gr\xC3\xB6\xC3\x9F"
                               "e passt immer",
                               other, &err),
              &err);
    assert_string_not_equal(hash, other); /* each hash has its own salt */
}

static void rejects_unacceptable_passwords(void **state)
{
    struct cs_err err = {0};
    char long_one[CS_PASSWORD_MAX + 2];
    (void)state;
    memset(long_one, 'a', sizeof(long_one) - 1);
    long_one[sizeof(long_one) - 1] = '\0';
    assert_rc(CS_INVALID, cs_password_validate("eleven char", &err));
    assert_string_equal(err.code, "password.short");
    assert_rc(CS_INVALID, cs_password_validate(long_one, &err));
    assert_string_equal(err.code, "password.long");
    assert_rc(CS_INVALID, cs_password_validate("\xFF\xFE not any text", &err));
    assert_string_equal(err.code, "password.text");
    assert_rc(CS_OK, cs_password_validate("twelve chars", &err));
}

static void matches_rfc6238_vectors(void **state)
{
    static const struct {
        int64_t at_s;
        const char *code;
    } rows[] = {
        {59, "287082"}, {1111111109, "081804"}, {1234567890, "005924"}, {20000000000, "353130"}};
    uint8_t secret[CS_TOTP_SECRET];
    char text[CS_TOTP_TEXT];
    uint64_t step = 0;
    (void)state;
    memcpy(secret, "12345678901234567890", sizeof(secret));
    cs_totp_text(secret, text);
    assert_string_equal(text, "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ");
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const int64_t ms = rows[i].at_s * 1000;
        assert_true(cs_totp_verify(secret, rows[i].code, ms, &step));
        assert_int_equal(step, rows[i].at_s / 30);
        /* A small clock difference is tolerated, and the reported step is still the code's own. */
        assert_true(cs_totp_verify(secret, rows[i].code, ms + 30000, &step));
        assert_int_equal(step, rows[i].at_s / 30);
        assert_false(cs_totp_verify(secret, rows[i].code, ms + 60000, &step));
    }
    assert_true(cs_totp_verify(secret, " 287 082 ", 59000, &step));
    assert_false(cs_totp_verify(secret, "28708", 59000, &step));
    assert_false(cs_totp_verify(secret, "", 59000, &step));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(verifies_only_the_right_password),
                                       cmocka_unit_test(rejects_unacceptable_passwords),
                                       cmocka_unit_test(matches_rfc6238_vectors)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
