/* Tests where the notifier resumes a partition of cs.events after a database restore.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "notifier/restore/offset_rows.h"

#include <cmocka.h>

static void resumes_at_offset_of_restored_backup(void **state)
{
    (void)state;
    assert_true(offset_rows_override_group(3, 5));
    assert_true(offset_rows_override_group(0, 5)); /* the backup predates the first event */
    assert_true(offset_rows_override_group(3, -1));
}

static void otherwise_resumes_at_group_offset(void **state)
{
    (void)state;
    assert_false(offset_rows_override_group(5, 5));
    assert_false(offset_rows_override_group(6, 5)); /* a crash before the commit to Kafka */
    assert_false(offset_rows_override_group(-1, 5));
    assert_false(offset_rows_override_group(-1, -1));
    assert_false(offset_rows_override_group(0, -1)); /* a new installation */
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(resumes_at_offset_of_restored_backup),
                                       cmocka_unit_test(otherwise_resumes_at_group_offset)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
