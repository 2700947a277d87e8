/* Tests that every spelling of a repository matches it, and that other repositories do not.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "core/repository.h"

#include <cmocka.h>

#define PAGE "https://github.example/Acme/hello"

static void matches_all_spellings(void **state)
{
    static const char *const same[] = {PAGE,
                                       "https://GitHub.example/acme/Hello/",
                                       "http://www.github.example/acme/hello.git",
                                       " https://ada@github.example:443/acme/hello.git/ ",
                                       "git@github.example:acme/hello.git",
                                       "ssh://git@github.example:122/acme/hello",
                                       "github.example/acme/hello",
                                       "acme/hello",
                                       "acme/hello.git"};
    (void)state;
    for (size_t i = 0; i < sizeof(same) / sizeof(same[0]); i++) {
        if (!repository_same(same[i], PAGE))
            fail_msg("%s is taken for another one", same[i]);
    }
}

static void rejects_other_repositories(void **state)
{
    static const char *const other[] = {"",
                                        "/",
                                        "hello",
                                        "acme/hell",
                                        "acme/hello2",
                                        "other/hello",
                                        "https://",
                                        "https://github.example",
                                        "https://github.example/acme",
                                        "https://github.example/acme/hello/more",
                                        "https://git.example/acme/hello",
                                        "https://github.example.org/acme/hello",
                                        "https://github.example@git.example/acme/hello",
                                        "git@git.example:acme/hello.git"};
    (void)state;
    for (size_t i = 0; i < sizeof(other) / sizeof(other[0]); i++) {
        if (repository_same(other[i], PAGE))
            fail_msg("%s is taken for the same one", other[i]);
    }
    assert_false(repository_same("https://github.example", ""));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(matches_all_spellings),
                                       cmocka_unit_test(rejects_other_repositories)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
