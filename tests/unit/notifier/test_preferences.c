/* Tests notification preferences and out-of-office substitution.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "codec/field.h"
#include "preferences.h"

#include <cmocka.h>

enum { NOW = 1000 };

static void applies_mail_preferences(void **state)
{
    static const struct {
        const char *what;
        Cs__Store__Mails chosen;
        Cs__Store__Mails of_policy;
        struct planned_mail w;
        bool wanted;
    } rows[] = {
        {"news", 0, 0, {.kind = MAIL_SIGNED}, true},
        {"news, only what asks", 1, 1, {.kind = MAIL_SIGNED, .own = true}, false},
        {"my file failed", 1, 1, {.kind = MAIL_FAILED, .own = true, .bad = true}, true},
        {"somebody's file failed", 1, 1, {.kind = MAIL_FAILED, .bad = true}, false},
        {"an approval", 1, 1, {.kind = MAIL_APPROVAL}, true},
        {"a reminder, no mails", 2, 2, {.kind = MAIL_REMINDER}, false},
        {"an approval with a code, no mails", 2, 2, {.kind = MAIL_APPROVAL, .coded = true}, true},
        {"my file failed, no mails", 2, 2, {.kind = MAIL_FAILED, .own = true, .bad = true}, false},
        {"my file waits for a thaw", 0, 0, {.kind = MAIL_HELD, .own = true}, true},
        {"my file waits, only what asks", 1, 1, {.kind = MAIL_HELD, .own = true}, false},
        {"a forgotten password, no mails", 2, 2, {.kind = MAIL_RESET}, true},
        {"none, but all of this policy", 2, 0, {.kind = MAIL_SIGNED}, true},
        {"all, but none of this policy", 0, 2, {.kind = MAIL_DECIDED}, false}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        Cs__Store__Settings s = CS__STORE__SETTINGS__INIT;
        Cs__Store__PolicyMails one = CS__STORE__POLICY_MAILS__INIT;
        Cs__Store__PolicyMails *list[] = {&one};
        struct planned_mail w = rows[i].w;
        w.policy_id = "this";
        one.policy_id = cs_field_text("this");
        one.mails = rows[i].of_policy;
        s.mails = rows[i].chosen;
        s.policies = list;
        s.n_policies = 1;
        if (preferences_allow(&s, &w) != rows[i].wanted)
            fail_msg("%s: expected %d", rows[i].what, rows[i].wanted);
        one.policy_id = cs_field_text("another");
        if (rows[i].chosen == rows[i].of_policy && preferences_allow(&s, &w) != rows[i].wanted)
            fail_msg("%s, without the policy: expected %d", rows[i].what, rows[i].wanted);
        assert_true(preferences_allow(NULL, &w));
    }
}

/* Alice is out of office, and Bob is her substitute. */
static void skips_absent_approver_with_substitute(void **state)
{
    Cs__Store__Settings alice = CS__STORE__SETTINGS__INIT;
    Cs__Store__Settings bob = CS__STORE__SETTINGS__INIT;
    const struct approver_settings all[] = {{"alice", &alice}, {"bob", &bob}, {"carol", NULL}};
    (void)state;
    alice.away_until_ms = NOW + 1;
    alice.substitute_id = cs_field_text("bob");
    assert_true(preferences_has_substitute(all, 3, 0, 1, NOW));
    assert_true(preferences_has_substitute(all, 3, 0, 2, NOW));
    assert_false(preferences_has_substitute(all, 3, 0, 3, NOW)); /* Alice's approval is needed */
    assert_false(preferences_has_substitute(all, 3, 0, 1, NOW + 1)); /* Alice is back */
    assert_false(preferences_has_substitute(all, 3, 1, 1, NOW));     /* Bob is present */
    assert_false(preferences_has_substitute(&all[0], 1, 0, 1, NOW)); /* Bob is not an approver */
    bob.away_until_ms = NOW + 1; /* both are absent, so both are asked */
    bob.substitute_id = cs_field_text("alice");
    assert_false(preferences_has_substitute(all, 3, 0, 1, NOW));
    assert_false(preferences_has_substitute(all, 3, 1, 1, NOW));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(applies_mail_preferences),
                                       cmocka_unit_test(skips_absent_approver_with_substitute)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
