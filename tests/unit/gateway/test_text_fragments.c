/* Tests case folding, fragments and query parsing for text search.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "core/text_fragments.h"

#include <cmocka.h>
#include <string.h>

static bool starts_a_fragment(const char *text, struct cs_bytes probe)
{
    struct cs_bytes fragment;
    while (text_next_fragment(&text, &fragment)) {
        if (fragment.len >= probe.len && memcmp(fragment.ptr, probe.ptr, probe.len) == 0)
            return true;
    }
    return false;
}

static void folds_case_and_control_characters(void **state)
{
    char text[] = "WinEyes\tZÜRICH×ŁÓDŹ łódź\nΩ ЁЖ 日本";
    (void)state;
    text_fold(text);
    assert_string_equal(text, "wineyes zürich×łódź łódź ω ёж 日本");
}

static void every_substring_probes_stored_fragments(void **state)
{
    static const char text[] = "größe-日本語_3.2.exe fixes the printing";
    size_t queries = 0;
    (void)state;
    for (size_t from = 0; from < strlen(text); from++) {
        for (size_t n = 1; from + n <= strlen(text); n++) {
            char part[sizeof(text)] = "";
            struct text_query q;
            memcpy(part, text + from, n);
            if (!text_query_parse(part, &q))
                continue;
            queries++;
            assert_true(q.n_probes > 0);
            for (size_t i = 0; i < q.n_probes; i++)
                assert_true(starts_a_fragment(text, q.probes[i]));
        }
    }
    assert_true(queries > 500);
}

static void recognizes_an_id_prefix(void **state)
{
    static const char *const cases[][2] = {{" 6B1E00 ", "6b1e00"},
                                           {"6b1e0000-00", "6b1e0000-00"},
                                           {"6b1e0", ""},
                                           {"6b1e0%", ""},
                                           {"6b1e00 aa", ""}};
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct text_query q;
        assert_true(text_query_parse(cases[i][0], &q));
        assert_string_equal(q.id_prefix, cases[i][1]);
    }
}

static void rejects_invalid_queries(void **state)
{
    char long_text[TEXT_QUERY_BYTES + 2] = "";
    struct text_query q;
    (void)state;
    memset(long_text, 'x', TEXT_QUERY_BYTES + 1);
    assert_false(text_query_parse(long_text, &q));
    assert_true(text_query_parse(long_text + 1, &q));
    assert_false(text_query_parse(" \t", &q));
    assert_false(text_query_parse("\xff", &q));
    assert_false(text_query_parse("a b c d e f g h i j k l m n o p q", &q));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(folds_case_and_control_characters),
                                       cmocka_unit_test(every_substring_probes_stored_fragments),
                                       cmocka_unit_test(recognizes_an_id_prefix),
                                       cmocka_unit_test(rejects_invalid_queries)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
