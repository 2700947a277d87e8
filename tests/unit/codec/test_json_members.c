/* Tests reading and setting the members of JSON objects.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/json_members.h"
#include "harness/harness.h"

#include <cmocka.h>

static void assert_missing(const json_t *object, const char *name)
{
    assert_null(cs_json_string(object, name));
    assert_string_equal(cs_json_text(object, name), "");
    assert_int_equal(cs_json_integer(object, name), 0);
    assert_false(cs_json_is_true(object, name));
}

static void reads_members(void **state)
{
    (void)state;
    json_t *j = json_pack("{s:s,s:s,s:I,s:b}", "name", "hello", "empty", "", "size",
                          (json_int_t)-5000000000, "signed", 1);
    assert_string_equal(cs_json_string(j, "name"), "hello");
    assert_string_equal(cs_json_text(j, "name"), "hello");
    assert_string_equal(cs_json_string(j, "empty"), "");
    assert_true(cs_json_integer(j, "size") == -5000000000);
    assert_true(cs_json_is_true(j, "signed"));
    json_decref(j);
}

static void treats_other_types_as_missing(void **state)
{
    (void)state;
    json_t *j = json_pack("{s:n,s:f,s:b,s:[s],s:i,s:s}", "null", "real", 1.0, "false", 0, "list",
                          "a", "integer", 1, "string", "1");
    assert_non_null(j);
    assert_missing(j, "absent");
    assert_missing(j, "null");
    assert_missing(j, "real");
    assert_missing(j, "false");
    assert_missing(j, "list");
    assert_string_equal(cs_json_text(j, "integer"), "");
    assert_false(cs_json_is_true(j, "integer"));
    assert_int_equal(cs_json_integer(j, "string"), 0);
    assert_missing(json_object_get(j, "list"), "a");
    assert_missing(NULL, "a");
    json_decref(j);
}

static void sets_only_valid_nonempty_text(void **state)
{
    (void)state;
    json_t *j = json_object();
    cs_json_set_text(j, "name", "old");
    cs_json_set_text(j, "name", "new");
    cs_json_set_text(j, "name", "");
    cs_json_set_text(j, "name", NULL);
    cs_json_set_text(j, "name", "\xff");
    cs_json_set_text(j, "empty", "");
    assert_string_equal(cs_json_text(j, "name"), "new");
    assert_int_equal(json_object_size(j), 1);
    json_decref(j);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(reads_members),
                                       cmocka_unit_test(treats_other_types_as_missing),
                                       cmocka_unit_test(sets_only_valid_nonempty_text)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
