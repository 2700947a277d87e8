/* Tests which owners and modes a private key's file may have.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/private_file.h"

#include <cmocka.h>
#include <unistd.h>

enum { OTHER_ID = 61234 };

static bool allowed(uid_t owner, gid_t group, mode_t mode)
{
    return cs_private_file_allowed(
        &(const struct stat){.st_uid = owner, .st_gid = group, .st_mode = S_IFREG | mode});
}

static void accepts_a_file_that_only_its_owner_can_access(void **state)
{
    (void)state;
    assert_true(allowed(OTHER_ID, OTHER_ID, 0600));
    assert_true(allowed(0, OTHER_ID, 0400));
}

static void accepts_a_file_of_root_that_our_group_can_read(void **state)
{
    (void)state;
    assert_true(allowed(0, getegid(), 0440));
    assert_true(allowed(0, getegid(), 0640));
}

static void rejects_any_other_access(void **state)
{
    (void)state;
    assert_false(allowed(OTHER_ID, getegid(), 0440));
    assert_false(allowed(0, OTHER_ID, 0440));
    assert_false(allowed(0, getegid(), 0460));
    assert_false(allowed(0, getegid(), 0444));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(accepts_a_file_that_only_its_owner_can_access),
        cmocka_unit_test(accepts_a_file_of_root_that_our_group_can_read),
        cmocka_unit_test(rejects_any_other_access),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
