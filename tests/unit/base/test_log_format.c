/* Tests the formats of the service log.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/file.h"
#include "base/log.h"
#include "base/log_format.h"

#include <cmocka.h>
#include <jansson.h>
#include <string.h>
#include <unistd.h>

static char line[8192];

/* Returns the line that a warning with this value produces. */
static const char *logged(const char *format, const char *value)
{
    int ends[2];
    assert_true(cs_log_format_set(format));
    assert_int_equal(pipe(ends), 0);
    cs_log_init("test", CS_LOG_INFO);
    cs_log_to_fd(ends[1]);
    cs_log_warn("file.rejected", CS_KS("name", value), CS_KI("bytes", INT64_MIN));
    cs_log_to_fd(STDERR_FILENO);
    const ssize_t n = read(ends[0], line, sizeof(line) - 1);
    cs_close_fd(&ends[0]);
    cs_close_fd(&ends[1]);
    assert_true(n > 0);
    line[n] = '\0';
    assert_ptr_equal(strchr(line, '\n'), line + n - 1);
    return line;
}

static const char *member(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    assert_non_null(text);
    return text;
}

static void json_preserves_special_characters(void **state)
{
    (void)state;
    static const char value[] = "a\"b\\c\n\t\x01\x7f \",\"level\":\"error ß€";
    json_t *object = json_loads(logged("json", value), JSON_REJECT_DUPLICATES, NULL);
    assert_string_equal(member(object, "name"), value);
    assert_string_equal(member(object, "level"), "warn");
    assert_string_equal(member(object, "daemon"), "test");
    assert_string_equal(member(object, "event"), "file.rejected");
    assert_int_equal(strlen(member(object, "time")), strlen("2026-01-01T00:00:00.000Z"));
    assert_true(json_integer_value(json_object_get(object, "bytes")) == INT64_MIN);
    assert_null(json_object_get(object, "truncated"));
    json_decref(object);
}

static void json_replaces_invalid_utf8(void **state)
{
    (void)state;
    json_t *object = json_loads(logged("json", "a\xff\xc3"), 0, NULL);
    assert_string_equal(member(object, "name"), "a\\xff\\xc3");
    json_decref(object);
}

static void json_stays_valid_wherever_it_is_cut(void **state)
{
    (void)state;
    static char value[4400];
    for (size_t length = 3850; length < 4200; length++) {
        memset(value, 'x', length);
        memcpy(value + length, "€\"\x01\xff", sizeof("€\"\x01\xff"));
        json_t *object = json_loads(logged("json", value), 0, NULL);
        assert_non_null(object);
        assert_true((json_object_get(object, "bytes") == NULL) ==
                    json_is_true(json_object_get(object, "truncated")));
        json_decref(object);
    }
}

static void journal_starts_with_the_priority(void **state)
{
    (void)state;
    assert_string_equal(logged("journal", "x\n<0>y"),
                        "<4>warn test event=file.rejected name=\"x\\n<0>y\" "
                        "bytes=-9223372036854775808\n");
}

static void unknown_format_changes_nothing(void **state)
{
    (void)state;
    assert_true(cs_log_format_set("json"));
    assert_false(cs_log_format_set("xml"));
    assert_string_equal(cs_log_format_name(), "json");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(json_preserves_special_characters),
        cmocka_unit_test(json_replaces_invalid_utf8),
        cmocka_unit_test(json_stays_valid_wherever_it_is_cut),
        cmocka_unit_test(journal_starts_with_the_priority),
        cmocka_unit_test(unknown_format_changes_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
