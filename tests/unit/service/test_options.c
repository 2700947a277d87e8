/* Tests option tables: values, units, bounds, and how they appear in help and reference text.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "service/options.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

static const struct cs_option rows[] = {
    {"n", CS_OPTION_INTEGER, NULL, 1, 10, 0, "A number."},
    {"d", CS_OPTION_DURATION, NULL, 0, 0, 0, "A duration."},
    {"s", CS_OPTION_SIZE, NULL, 0, 0, 0, "A size."},
    {"b", CS_OPTION_BOOLEAN, "false", 0, 0, 0, "Yes or no."},
    {"t", CS_OPTION_TEXT, "", 0, 0, 0, "A text."},
    {"old", CS_OPTION_INTEGER, "n", 0, 0, CS_OPTION_FORMER, "Former name of n."},
    {"secret", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_SECRET, "A secret."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};
static const struct cs_option *const tables[] = {rows, NULL};

static enum cs_rc load(const char *flag, struct cs_options **o, struct cs_buf *problems)
{
    char name[] = "test";
    char text[100];
    char *argv[] = {name, text, NULL};
    snprintf(text, sizeof(text), "%s", flag);
    return cs_options_load("test", tables, 2, argv, o, problems);
}

static void parses_values_with_units(void **state)
{
    (void)state;
    static const struct {
        const char *flag;
        const char *name;
        int64_t want;
    } good[] = {{"--n=10", "n", 10},           {"--d=250ms", "d", 250},
                {"--d=2s", "d", 2000},         {"--d=15m", "d", 900000},
                {"--d=1h", "d", 3600000},      {"--d=7d", "d", 604800000},
                {"--s=12", "s", 12},           {"--s=12B", "s", 12},
                {"--s=4KiB", "s", 4096},       {"--s=3MiB", "s", 3 << 20},
                {"--s=2GiB", "s", 2147483648}, {"--b=yes", "b", 1},
                {"--b=true", "b", 1},          {"--b=no", "b", 0},
                {"--old=7", "n", 7},           {"--old=7", "old", 7}};
    for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
        CS_AUTO_BUF problems = CS_BUF_INIT(4096);
        CS_AUTO(cs_options) o = NULL;
        if (load(good[i].flag, &o, &problems) != CS_OK)
            fail_msg("%s: %s", good[i].flag, cs_buf_cstr(&problems));
        assert_int_equal(cs_option_number(o, good[i].name), good[i].want);
    }
}

static void rejects_invalid_values(void **state)
{
    (void)state;
    static const char *const bad[] = {"--old=11",
                                      "--n=0",
                                      "--n=11",
                                      "--n=",
                                      "--n=1x",
                                      "--n=x",
                                      "--d=5",
                                      "--d=-1s",
                                      "--d=s",
                                      "--s=1KB",
                                      "--s=-1",
                                      "--b=maybe",
                                      "--s=99999999999GiB",
                                      "--secret=x",
                                      "--none=1"};
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
        CS_AUTO_BUF problems = CS_BUF_INIT(4096);
        CS_AUTO(cs_options) o = NULL;
        if (load(bad[i], &o, &problems) != CS_INVALID)
            fail_msg("%s is taken", bad[i]);
        assert_null(o);
        assert_true(problems.len > 0);
    }
}

static void ranges_are_in_help_and_reference(void **state)
{
    (void)state;
    struct cs_err err = {0};
    CS_AUTO_BUF help = CS_BUF_INIT(1 << 16);
    CS_AUTO_BUF page = CS_BUF_INIT(1 << 16);
    assert_ok(cs_options_help("test", tables, &help, &err), &err);
    assert_ok(cs_options_markdown("test", tables, &page, &err), &err);
    assert_non_null(strstr(cs_buf_cstr(&help), "--n  (integer, 1 to 10)"));
    assert_non_null(strstr(cs_buf_cstr(&page), "| `n` | integer, 1 to 10 |"));
    assert_non_null(strstr(cs_buf_cstr(&page), "| `secret` | text, secret |"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(parses_values_with_units),
        cmocka_unit_test(rejects_invalid_values),
        cmocka_unit_test(ranges_are_in_help_and_reference),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
