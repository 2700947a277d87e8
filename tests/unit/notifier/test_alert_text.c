/* Tests when administrator alerts are due and who receives them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "alert_text.h"
#include "codec/field.h"

#include <cmocka.h>
#include <string.h>

enum { HOUR = 3600000, DAY = 24 * HOUR };

static void warns_before_certificate_expires(void **state)
{
    static const struct {
        int64_t left_ms;
        unsigned days;
    } rows[] = {{61LL * DAY, 0},  {60LL * DAY + 1, 0}, {60LL * DAY, 60}, {31LL * DAY, 60},
                {30LL * DAY, 30}, {15LL * DAY, 30},    {14LL * DAY, 14}, {8LL * DAY, 14},
                {7LL * DAY, 7},   {1LL * DAY + 1, 7},  {1LL * DAY, 1},   {1, 1},
                {0, 0},           {-5LL * DAY, 0},     {3650LL * DAY, 0}};
    const int64_t now = 1766541600000;
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        assert_int_equal(notice_expiry_days(now + rows[i].left_ms, 0, now), rows[i].days);
        assert_int_equal(notice_expiry_days(now + rows[i].left_ms, now - DAY, now), 0);
    }
}

static void ignores_waits_that_end_by_themselves(void **state)
{
    (void)state;
    assert_false(notice_needs_intervention(""));
    assert_false(notice_needs_intervention("keys.rate_limited"));
    assert_true(notice_needs_intervention("keys.pin_incorrect"));
    assert_true(notice_needs_intervention("keys.not_found"));
    assert_true(notice_needs_intervention("keys.frozen"));
}

static Cs__Config__User user(char **roles, size_t n)
{
    Cs__Config__User u = CS__CONFIG__USER__INIT;
    u.roles = roles;
    u.n_roles = n;
    return u;
}

static void alerts_only_active_administrators(void **state)
{
    char *global[] = {cs_field_text("operator"), cs_field_text("global-administrator")};
    char *certificates[] = {cs_field_text("certificate-administrator")};
    char *other[] = {cs_field_text("user-administrator"), cs_field_text("project-administrator"),
                     cs_field_text("global-reader")};
    const Cs__Config__User g = user(global, 2);
    const Cs__Config__User c = user(certificates, 1);
    const Cs__Config__User o = user(other, 3);
    (void)state;
    for (int kind = MAIL_EXPIRING; kind < MAIL_KINDS; kind++) {
        assert_true(notice_is_recipient(&g, (enum mail_kind)kind));
        assert_int_equal(notice_is_recipient(&c, (enum mail_kind)kind),
                         kind == MAIL_EXPIRING || kind == MAIL_STUCK || kind == MAIL_FROZEN ||
                             kind == MAIL_THAWED || kind == MAIL_KEY_OWNER ||
                             kind == MAIL_CHANGES || kind == MAIL_DRAFT);
        assert_int_equal(notice_is_recipient(&o, (enum mail_kind)kind),
                         kind == MAIL_SIGNINS || kind == MAIL_TOKENS);
        Cs__Config__User away[] = {g, g, g};
        away[0].is_ci = 1;
        away[1].disabled = 1;
        away[2].forgotten = 1;
        for (size_t i = 0; i < 3; i++)
            assert_false(notice_is_recipient(&away[i], (enum mail_kind)kind));
    }
}

static void detects_role_changes(void **state)
{
    char *before[] = {cs_field_text("user-administrator"), cs_field_text("global-reader")};
    char *after[] = {cs_field_text("certificate-administrator"), cs_field_text("operator"),
                     cs_field_text("global-administrator")};
    const Cs__Config__User b = user(before, 2);
    const Cs__Config__User a = user(after, 3);
    Cs__Config__User disabled = a;
    (void)state;
    disabled.disabled = 1;
    struct notice_roles r = notice_roles_changed(&b, &a);
    assert_int_equal(r.n_given, 2);
    assert_string_equal(r.given[0], "global-administrator");
    assert_string_equal(r.given[1], "certificate-administrator");
    assert_int_equal(r.n_taken, 1);
    assert_string_equal(r.taken[0], "user-administrator");
    r = notice_roles_changed(&a, &a);
    assert_int_equal(r.n_given + r.n_taken, 0);
    r = notice_roles_changed(NULL, &a);
    assert_int_equal(r.n_given, 2);
    r = notice_roles_changed(&a, NULL);
    assert_int_equal(r.n_taken, 2);
    r = notice_roles_changed(&a, &disabled);
    assert_int_equal(r.n_taken, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(warns_before_certificate_expires),
                                       cmocka_unit_test(ignores_waits_that_end_by_themselves),
                                       cmocka_unit_test(alerts_only_active_administrators),
                                       cmocka_unit_test(detects_role_changes)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
