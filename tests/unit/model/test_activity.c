/* Tests the flood limits of the activity trail and the names of its types.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "model/activity.h"

#include <cmocka.h>

enum { SUBJECTS = 1000 };

/* Returns how many entries one window gets if each subject causes the action 'repeats' times. */
static unsigned count_entries(enum cs_action action, unsigned subjects, unsigned repeats)
{
    unsigned in_quota = 0;
    unsigned summaries = 0;
    bool overflowed = false;
    for (unsigned subject = 0; subject < subjects; subject++) {
        unsigned in_series = 0;
        bool summarized = false;
        for (unsigned i = 0; i < repeats; i++) {
            const enum cs_activity_entry entry =
                cs_activity_choose_entry(cs_action_info(action), in_series, in_quota);
            in_series += entry == CS_ENTRY_SINGLE;
            in_quota += entry == CS_ENTRY_SINGLE;
            summarized = summarized || entry == CS_ENTRY_SERIES_SUMMARY;
            overflowed = overflowed || entry == CS_ENTRY_QUOTA_SUMMARY;
        }
        summaries += summarized;
    }
    return in_quota + summaries + overflowed;
}

static void keeps_floods_within_the_documented_bounds(void **state)
{
    (void)state;
    assert_int_equal(count_entries(CS_ACTION_SIGN_IN_FAILED, 1, 2), 2);
    assert_int_equal(count_entries(CS_ACTION_SIGN_IN_FAILED, 1, 10000), 4);
    assert_int_equal(count_entries(CS_ACTION_SIGN_IN_FAILED, SUBJECTS, 1), 61);
    assert_int_equal(count_entries(CS_ACTION_SIGN_IN_FAILED, SUBJECTS, 50), 81);
    assert_int_equal(count_entries(CS_ACTION_DOWNLOAD, 1, 10000), 2);
    assert_int_equal(count_entries(CS_ACTION_DOWNLOAD, SUBJECTS, 50), 601);
    assert_int_equal(count_entries(CS_ACTION_SIGN_IN, SUBJECTS, 50), 56);
}

static void finds_every_action_by_name(void **state)
{
    (void)state;
    for (int i = 0; i < CS_ACTIONS; i++)
        assert_ptr_equal(cs_action_find(cs_action_info((enum cs_action)i)->name),
                         cs_action_info((enum cs_action)i));
    assert_null(cs_action_find("sign-in"));
}

static void parses_lists_of_types(void **state)
{
    unsigned mask = 0;
    (void)state;
    assert_true(cs_activity_types_parse("keys,sign-ins", &mask));
    assert_int_equal(mask, 1U << CS_ACTIVITY_KEYS | 1U << CS_ACTIVITY_SIGN_INS);
    assert_true(cs_activity_types_parse(NULL, &mask));
    assert_int_equal(mask, (1U << CS_ACTIVITY_TYPES) - 1);
    assert_false(cs_activity_types_parse("key", &mask));
    assert_false(cs_activity_types_parse("keys,,changes", &mask));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(keeps_floods_within_the_documented_bounds),
                                       cmocka_unit_test(finds_every_action_by_name),
                                       cmocka_unit_test(parses_lists_of_types)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
