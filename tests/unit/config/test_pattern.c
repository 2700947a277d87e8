/* Tests path patterns: what they match, that they ignore case in the alphabets common in file
 * names, and that no pattern is slow.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/casefold.h"
#include "base/clock.h"
#include "base/str.h"
#include "config/artifact/artifact.h"

#include <cmocka.h>
#include <locale.h>
#include <stdio.h>
#include <string.h>
#include <uninorm.h>
#include <wctype.h>

static void patterns_match_whole_paths(void **state)
{
    static const struct {
        const char *pattern;
        const char *yes; /* paths separated by spaces */
        const char *no;
    } rows[] = {
        {"*.dll", "a.dll .dll A.DLL", "lib/a.dll a.dll.bak"},
        {"bin/*.dll", "bin/a.dll bin\\a.dll BIN/A.dll", "a.dll bin/x/a.dll bin2/a.dll"},
        {"bin\\a.dll", "bin/a.dll", "a.dll"},
        {"**/*.dll", "a.dll x/a.dll x/y/z/a.dll", "a.exe x/a.dll/b"},
        {"lib/**/x.dll", "lib/x.dll lib/a/x.dll lib/a/b/x.dll", "x.dll lib/a/x.exe other/x.dll"},
        {"lib/**", "lib/a lib/a/b", "lib libx/a"},
        {"**", "a a/b/c", ""},
        {"**/b/**/d", "b/d a/b/d b/c/d a/b/b/c/d", "b a/d d"},
        {"**/a/*/b", "a/x/b a/a/x/b z/a/x/b", "a/b a/x/y/b"},
        {"th?s", "this th$s", "ths thiis"},
        {"th?s", "thäs", ""},
        {"[fb]oo", "foo boo Foo", "zoo oo"},
        {"[0-9]x", "0x 9x", "ax"},
        {"[!f]oo", "boo $oo", "foo Foo"},
        {"[!a-z]x", "1x", "ax Ax"},
        {"[]-]x", "]x -x", "ax"},
        {"a[1.exe", "a[1.exe", "a1.exe"},
        {"[*]x", "*x", "ax x"},
        {"a*b*c", "abc axxbxxc abcbc", "ab acb"},
        {"*a?c*", "abc xxabcyy aXc", "ac"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        for (int want = 0; want < 2; want++) {
            char list[200];
            char *rest = NULL;
            snprintf(list, sizeof(list), "%s", want ? rows[i].yes : rows[i].no);
            for (char *w = strtok_r(list, " ", &rest); w != NULL; w = strtok_r(NULL, " ", &rest)) {
                if (cs_artifact_matches(rows[i].pattern, w) != (want == 1))
                    fail_msg("%s %s %s", rows[i].pattern, want ? "misses" : "takes", w);
            }
        }
    }
}

/* Compares with the C library's case mapping, which needs a locale that the product cannot rely
 * on. */
static void ignores_case_in_common_alphabets(void **state)
{
    const locale_t unicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", NULL);
    (void)state;
    assert_true(cs_artifact_matches("prüfung-ßtraße.exe", "PRÜFUNG-ẞTRAẞE.EXE"));
    assert_true(cs_artifact_matches("ПРОГРАММА/*.dll", "Программа/я.dll"));
    assert_true(cs_artifact_matches("Εφαρμογή.exe", "ΕΦΑΡΜΟΓΉ.EXE"));
    assert_true(cs_artifact_matches("[а-я]*", "Ж"));
    assert_false(cs_artifact_matches("é", "e"));
    if (unicode == NULL)
        fail_msg("C.UTF-8 is missing");
    for (uint32_t c = 0; c < 0x10000; c++) {
        const uint32_t small = cs_casefold(c);
        const bool daily = c < 0x180 || (c >= 0x386 && c < 0x3cf) || (c >= 0x400 && c < 0x530) ||
                           (c >= 0x1e00 && c < 0x1f00);
        const uint32_t theirs = (uint32_t)towlower_l((wint_t)c, unicode);
        if (small != theirs && (small != c || (daily && c != 0x130)))
            fail_msg("U+%04X becomes U+%04X, not U+%04X", c, small, theirs);
    }
    freelocale(unicode);
}

/* macOS stores names in archives with letters and accents decomposed. */
static void matches_decomposed_accents(void **state)
{
    static const char *const same[][2] = {{"prüfung/*é.dll", "Pru\u0308fung/Cafe\u0301.dll"},
                                          {"ậ", "a\u0323\u0302"},
                                          {"ガ?ド.exe", "\u30ab\u3099イト\u3099.exe"},
                                          {"각", "\u1100\u1161\u11a8"},
                                          {"[é]", "e\u0301"},
                                          {"e\u0301", "É"},
                                          {"?", "e\u0301"}};
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    (void)state;
    for (size_t i = 0; i < sizeof(same) / sizeof(same[0]); i++) {
        if (!cs_artifact_matches(same[i][0], same[i][1]))
            fail_msg("%s misses %s", same[i][0], same[i][1]);
    }
    assert_false(cs_artifact_matches("e", "e\u0301"));
    assert_false(cs_artifact_matches("é", "e\u0300"));
    assert_string_equal(cs_artifact_fold("E\u0301\u0323", 5, a), "é\u0323");
}

/* Callers allocate only as many bytes for a folded name as the original has. */
static void folding_never_lengthens_a_name(void **state)
{
    (void)state;
    for (uint32_t c = 1; c < 0x110000; c++) {
        ucs4_t parts[UC_DECOMPOSITION_MAX_LENGTH] = {c};
        char name[64];
        size_t n = 0;
        const int many = uc_canonical_decomposition(c, parts);
        for (int i = 0; i < (many < 1 ? 1 : many); i++)
            n += cs_utf8_put(parts[i], name + n);
        const char *s = name;
        const uint32_t folded = cs_casefold_next(&s, name + n);
        char out[8];
        if (folded < CS_CASEFOLD_BYTE && cs_utf8_put(folded, out) > (size_t)(s - name))
            fail_msg("U+%04X becomes U+%04X, which is longer", c, folded);
    }
}

static void folded_paths_are_equal(void **state)
{
    static const char one[] = "Lib\\Ähnlich\\\xff.DLL";
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    (void)state;
    assert_string_equal(cs_artifact_fold(one, strlen(one), a), "lib/ähnlich/\xff.dll");
    assert_string_equal(cs_artifact_fold(one, 3, a), "lib");
    assert_false(cs_artifact_matches("\xff", "\xfe"));
}

/* In a matcher that backtracks to every wildcard, each wildcard would double the work. */
static void matches_pathological_patterns_quickly(void **state)
{
    char stars[2001];
    char folders[2001];
    char brackets[2001];
    char path[4001];
    const int64_t before = cs_monotonic_ms();
    (void)state;
    for (size_t i = 0; i < 2000; i++) {
        stars[i] = "*a"[i % 2];
        folders[i] = "**/a/"[i % 5];
        brackets[i] = i == 0 ? '*' : '[';
    }
    stars[2000] = folders[2000] = brackets[2000] = '\0';
    memset(path, 'a', 4000);
    path[3999] = 'b';
    path[4000] = '\0';
    assert_false(cs_artifact_matches(stars, path));
    assert_false(cs_artifact_matches(brackets, path));
    for (size_t i = 1; i < 3999; i += 2)
        path[i] = '/';
    assert_false(cs_artifact_matches(folders, path));
    assert_in_range(cs_monotonic_ms() - before, 0, 2000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(patterns_match_whole_paths),
        cmocka_unit_test(ignores_case_in_common_alphabets),
        cmocka_unit_test(matches_decomposed_accents),
        cmocka_unit_test(folding_never_lengthens_a_name),
        cmocka_unit_test(folded_paths_are_equal),
        cmocka_unit_test(matches_pathological_patterns_quickly),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
