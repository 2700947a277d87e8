/* Tests the parsing of audit filters and the escaping of CSV cells for spreadsheets.
 * SPDX-License-Identifier: Apache-2.0 */
#include "reports/audit_csv.h"
#include "reports/audit_filter.h"

#include "base/clock.h"
#include "base/err.h"
#include "harness/harness.h"

#include <cmocka.h>
#include <string.h>

static void times_require_a_zone(void **state)
{
    static const struct {
        const char *typed;
        const char *since; /* NULL if rejected */
        const char *until;
    } rows[] = {
        {"2026-01-31", "2026-01-31T00:00:00.000Z", "2026-01-31T23:59:59.999Z"},
        {"2026-01-31+01:00", "2026-01-30T23:00:00.000Z", "2026-01-31T22:59:59.999Z"},
        {"2026-01-31T12:00Z", "2026-01-31T12:00:00.000Z", "2026-01-31T12:00:00.999Z"},
        {"2026-01-31 12:00:07+0100", "2026-01-31T11:00:07.000Z", "2026-01-31T11:00:07.999Z"},
        {"2026-01-31T12:00:07.5-05:30", "2026-01-31T17:30:07.500Z", "2026-01-31T17:30:07.500Z"},
        {"2026-01-31T00:30:00+02", "2026-01-30T22:30:00.000Z", "2026-01-30T22:30:00.999Z"},
        {"2028-02-29", "2028-02-29T00:00:00.000Z", "2028-02-29T23:59:59.999Z"},
        {"2026-02-29", NULL, NULL},
        {"2026-13-01", NULL, NULL},
        {"2026-1-1", NULL, NULL},
        {"2026-01-31T12:00", NULL, NULL}, /* no time zone */
        {"2026-01-31T25:00Z", NULL, NULL},
        {"2026-01-31T12:00Zulu", NULL, NULL},
        {"31.01.2026", NULL, NULL},
        {"yesterday", NULL, NULL},
        {"", NULL, NULL}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        int64_t ms = 0;
        char text[CS_TIME_TEXT];
        struct cs_err err = {0};
        if (rows[i].since == NULL) {
            assert_rc(CS_INVALID, audit_filter_time(rows[i].typed, false, &ms, &err));
            assert_non_null(strstr(err.msg, "zone"));
            continue;
        }
        assert_ok(audit_filter_time(rows[i].typed, false, &ms, &err), &err);
        cs_time_format(ms, text);
        assert_string_equal(text, rows[i].since);
        assert_ok(audit_filter_time(rows[i].typed, true, &ms, &err), &err);
        cs_time_format(ms, text);
        assert_string_equal(text, rows[i].until);
    }
}

static void parses_common_serial_notations(void **state)
{
    static const struct {
        const char *typed;
        const char *hex;
        const char *decimal;
    } rows[] = {{"0A:1b:2C", "a1b2c", ""}, /* openssl x509 -text */
                {"0A1B2C", "a1b2c", ""},   /* openssl x509 -serial */
                {"0x0a1b2c", "a1b2c", ""},
                {"00 0a 1b 2c", "a1b2c", ""},
                {"\u200e0a1b2c", "a1b2c", ""}, /* copied from a Windows dialog */
                {"4096", "4096", "1000"},      /* ambiguous, so both */
                {"00", "0", "0"},
                {"69830427463451329784273190428790431", "69830427463451329784273190428790431",
                 "d72e7e8540eb439fdab53b4c2ce9f"}};
    static const char *const refused[] = {"", "serial", "12g4", "0x", "-"};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char got[2][CS_SERIAL_TEXT];
        struct cs_err err = {0};
        assert_ok(audit_filter_serial(rows[i].typed, got, &err), &err);
        assert_string_equal(got[0], rows[i].hex);
        assert_string_equal(got[1], rows[i].decimal);
    }
    for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++) {
        char got[2][CS_SERIAL_TEXT];
        struct cs_err err = {0};
        assert_rc(CS_INVALID, audit_filter_serial(refused[i], got, &err));
    }
}

static void digests_require_exact_length(void **state)
{
    char out[65];
    struct cs_err err = {0};
    (void)state;
    assert_ok(audit_filter_digest("AA:BB:CC:DD:EE:FF:00:11:22:33:44:55:66:77:88:99:aa:bb:cc:dd", 40,
                                  64, out, &err),
              &err);
    assert_string_equal(out, "aabbccddeeff00112233445566778899aabbccdd");
    assert_rc(CS_INVALID, audit_filter_digest("aabb", 40, 64, out, &err));
    assert_rc(CS_INVALID, audit_filter_digest("", 64, 64, out, &err));
}

static void detects_text_that_spreadsheets_reinterpret(void **state)
{
    static const char *const mangled[] = {"=1+1",  "+49 1",        "-x",         "@SUM(A1)", "\t=1",
                                          "\r=1",  "\uff1d1",      "007",        "1e5",      "1.10",
                                          "3-Mar", "dec-2025",     "2026-01-31", "12:30",    "TRUE",
                                          "false", "123456789012", "1/2",        "50%"};
    static const char *const kept[] = {"",      "hello.exe", "release",           "v1.10", "2026",
                                       "86400", "0x0c",      "marching",          "7zip",  "a=b",
                                       "e",     "setup-3",   "\u00e9t\u00e9 2026"};
    (void)state;
    for (size_t i = 0; i < sizeof(mangled) / sizeof(mangled[0]); i++) {
        if (!audit_csv_mangled(mangled[i]))
            fail_msg("'%s' would be mangled", mangled[i]);
    }
    for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++) {
        if (audit_csv_mangled(kept[i]))
            fail_msg("'%s' stays as it is", kept[i]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(times_require_a_zone),
        cmocka_unit_test(parses_common_serial_notations),
        cmocka_unit_test(digests_require_exact_length),
        cmocka_unit_test(detects_text_that_spreadsheets_reinterpret),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
