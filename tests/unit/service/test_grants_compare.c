/* Tests the comparison of SHOW GRANTS with grants.sql.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "store/grants.h"

#include <cmocka.h>

static void assert_missing(const char *granted, const char *expected)
{
    const struct cs_grants grants = {
        .required = "-- GRANT DROP ON jobs TO worker;\n"
                    "GRANT SELECT, UPDATE (state, due), DELETE ON jobs TO worker;\n"
                    "GRANT INSERT ON jobs TO worker2;\n",
        .role = "worker",
        .granted = granted,
        .database = "code_sign"};
    CS_AUTO_BUF missing = CS_BUF_INIT(1000);
    assert_int_equal(cs_grants_compare(&grants, &missing), 4);
    assert_string_equal(cs_buf_cstr(&missing), expected);
}

static void accepts_equal_and_wider_grants(void **state)
{
    (void)state;
    assert_missing(
        "GRANT `worker` TO `w`@`%`\n"
        "GRANT SELECT, UPDATE (`due`, `state`), DELETE ON `code_sign`.`jobs` TO `worker`",
        "");
    assert_missing("GRANT ALL PRIVILEGES ON *.* TO `root`@`localhost` WITH GRANT OPTION\n", "");
    assert_missing("GRANT SELECT, UPDATE, DELETE ON `code\\_sign`.* TO `w`@`%`\n", "");
    assert_missing("GRANT ALL PRIVILEGES ON `code%`.* TO `w`@`%`\n", "");
}

static void lists_missing_privileges(void **state)
{
    (void)state;
    assert_missing("GRANT SELECT (`due`), UPDATE (`due`), DELETE ON `code_sign`.`jobs` TO `w`\n",
                   "SELECT on jobs, UPDATE (state) on jobs");
    assert_missing("GRANT USAGE ON *.* TO `w`@`%`\n"
                   "GRANT ALL PRIVILEGES ON `other`.* TO `w`@`%`\n"
                   "GRANT DELETE ON `code_sign`.`jobs2` TO `w`@`%`\n"
                   "GRANT SELECT, UPDATE ON `code_sign`.`jobs` TO `w`@`%`\n",
                   "DELETE on jobs");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(accepts_equal_and_wider_grants),
        cmocka_unit_test(lists_missing_privileges),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
