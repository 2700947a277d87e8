/* Tests the validation of a certificate's revocation fields, and the effects of a revocation.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/field.h"
#include "config/certificate.h"
#include "harness/harness.h"

#include "proto/config.pb-c.h"

#include <cmocka.h>
#include <string.h>

enum { NOW = 1000000 };

/* Validates a revocation of a certificate without a previous revision. 'code' is the expected
 * error code, or NULL. */
static void assert_revocation(int64_t revoked_ms, const char *reason, const char *code)
{
    struct cs_err err = {0};
    Cs__Config__Certificate c = CS__CONFIG__CERTIFICATE__INIT;
    c.revoked_ms = revoked_ms;
    c.revocation_reason = cs_field_text(reason);
    const enum cs_rc rc = cs_certificate_revocation(NULL, &c, NOW, &err);
    if (rc != (code == NULL ? CS_OK : CS_INVALID) ||
        strcmp(err.code, code == NULL ? "" : code) != 0)
        fail_msg("%lld '%s': %s %s", (long long)revoked_ms, reason, err.code, err.msg);
}

static void revocation_requires_time_and_reason(void **state)
{
    char longest[4 * CS_REVOCATION_REASON + 5];
    (void)state;
    assert_revocation(0, "", NULL);
    assert_revocation(NOW, "the key was stolen", NULL);
    assert_revocation(NOW + 1, "the key was stolen", "revocation.time");
    assert_revocation(-1, "the key was stolen", "revocation.time");
    assert_revocation(0, "the key was stolen", "revocation.time");
    assert_revocation(1, "", "revocation.reason");
    assert_revocation(1, "  ", "revocation.reason");
    assert_revocation(1, "stolen\nsurely", "revocation.reason");
    assert_revocation(1, "\xff", "revocation.reason");
    for (size_t i = 0; i < sizeof(longest) - 1; i++) /* the limit is in characters */
        longest[i] = "\xf0\x9f\x94\x91"[i % 4];
    longest[sizeof(longest) - 1] = '\0';
    assert_revocation(1, longest, "revocation.reason");
    longest[sizeof(longest) - 5] = '\0';
    assert_revocation(1, longest, NULL);
}

/* Replacing it would lose the record of what was signed with the revoked certificate. */
static void rejects_replacing_revoked_certificate(void **state)
{
    ProtobufCBinaryData one = cs_field_data(cs_bytes_str("one"));
    ProtobufCBinaryData other = cs_field_data(cs_bytes_str("other"));
    Cs__Config__Certificate before = CS__CONFIG__CERTIFICATE__INIT;
    struct cs_err err = {0};
    (void)state;
    before.chain = &one;
    before.n_chain = 1;
    Cs__Config__Certificate c = before;
    c.chain = &other;
    assert_ok(cs_certificate_revocation(&before, &c, NOW, &err), &err);
    before.revoked_ms = 1;
    assert_rc(CS_INVALID, cs_certificate_revocation(&before, &c, NOW, &err));
    assert_string_equal(err.code, "revocation.chain");
    c.chain = &one; /* a mistaken revocation can be undone */
    assert_ok(cs_certificate_revocation(&before, &c, NOW, &err), &err);
}

static void rejects_revoked_certificate(void **state)
{
    Cs__Config__Certificate c = CS__CONFIG__CERTIFICATE__INIT;
    struct cs_err err = {0};
    (void)state;
    assert_ok(cs_certificate_standing(&c, &err), &err);
    assert_rc(CS_INVALID, cs_certificate_check(&c, NOW, NULL, &err));
    assert_false(cs_certificate_ended(&err)); /* it has no chain */
    c.revoked_ms = 1;
    c.revocation_reason = cs_field_text("the key was stolen");
    assert_rc(CS_INVALID, cs_certificate_check(&c, NOW, NULL, &err));
    assert_string_equal(err.code, "certificate.revoked");
    assert_non_null(strstr(err.msg, "1970-01-01T00:00:00"));
    assert_non_null(strstr(err.msg, "the key was stolen"));
    assert_true(cs_certificate_ended(&err));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(revocation_requires_time_and_reason),
        cmocka_unit_test(rejects_replacing_revoked_certificate),
        cmocka_unit_test(rejects_revoked_certificate),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
