/* Tests which claims prove that a user owns an e-mail address.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/openid/email_claims.h"
#include "gateway/auth/oidc_providers.h"

#include <cmocka.h>

#define GOOGLE "https://accounts.google.com"
#define OTHER "https://id.example.com"

static bool is_verified(const char *issuer, const char *text, bool assumed)
{
    const char *domains[] = {"example.com"};
    const struct oidc_provider p = {
        .domains = domains, .n_domains = 1, .assume_email_verified = assumed};
    json_auto_t *claims = json_loads(text, 0, NULL);
    assert_non_null(claims);
    const char *hd = json_string_value(json_object_get(claims, "hd"));
    const struct cs_openid_person who = {.issuer = issuer,
                                         .email_status = email_claims_status(claims),
                                         .hosted_domain = hd == NULL ? "" : hd};
    return oidc_provider_verified_email(&p, &who);
}

static void requires_proof_of_the_address(void **state)
{
    static const struct {
        const char *issuer;
        const char *claims;
        bool by_default;
        bool if_assumed;
    } cases[] = {{OTHER, "{\"email_verified\":true}", true, true},
                 {OTHER, "{\"email_verified\":\"true\"}", true, true},
                 {OTHER, "{\"xms_edov\":true}", true, true},
                 {OTHER, "{}", false, true},
                 {OTHER, "{\"email_verified\":false}", false, false},
                 {OTHER, "{\"email_verified\":\"false\"}", false, false},
                 {OTHER, "{\"email_verified\":0}", false, false},
                 {OTHER, "{\"xms_edov\":false}", false, false},
                 {OTHER, "{\"email_verified\":true,\"xms_edov\":false}", false, false},
                 {GOOGLE, "{\"email_verified\":true,\"hd\":\"example.com\"}", true, true},
                 {GOOGLE, "{\"email_verified\":true}", false, true},
                 {GOOGLE, "{\"email_verified\":true,\"hd\":\"other.example\"}", false, false},
                 {GOOGLE, "{\"email_verified\":false,\"hd\":\"example.com\"}", false, false}};
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        if (is_verified(cases[i].issuer, cases[i].claims, false) != cases[i].by_default ||
            is_verified(cases[i].issuer, cases[i].claims, true) != cases[i].if_assumed)
            fail_msg("%s with %s", cases[i].issuer, cases[i].claims);
    }
}

static void id_token_does_not_verify_a_userinfo_address(void **state)
{
    json_auto_t *claims = json_pack("{s:b}", "email_verified", 1);
    json_auto_t *userinfo = json_pack("{s:s}", "email", "ada@example.com");
    (void)state;
    email_claims_merge(claims, userinfo);
    assert_string_equal(json_string_value(json_object_get(claims, "email")), "ada@example.com");
    assert_int_equal(email_claims_status(claims), CS_OPENID_EMAIL_UNSTATED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(requires_proof_of_the_address),
        cmocka_unit_test(id_token_does_not_verify_a_userinfo_address),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
