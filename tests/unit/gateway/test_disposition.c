/* Tests Content-Disposition parsing with headers captured from real clients, and with our own
 * output.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/str.h"
#include "core/disposition.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#define PART "form-data; name=\"Artifact\"; "
#define ROCKET "Z\u00fcrich \u65e5\u672c \U0001f680.exe"

static void parses_names_from_real_clients(void **state)
{
    (void)state;
    static const struct {
        const char *client;
        const char *header;
        const char *name; /* NULL: refused */
    } rows[] = {
        {"curl 7.88, requests 2.34, Node 20, Chromium, Firefox", PART "filename=\"" ROCKET "\"",
         ROCKET},
        {"the same: a quote", PART "filename=\"a%22b;c.exe\"", "a\"b;c.exe"},
        {"the same: percent signs", PART "filename=\"100%25 50%20off%.exe\"",
         "100%25 50%20off%.exe"},
        {"the same: a line break", PART "filename=\"a%0D%0Ab.exe\"", "a\r\nb.exe"},
        {"curl before 7.81, --form-escape, Apache HttpClient 4", PART "filename=\"a\\\"b;c.exe\"",
         "a\"b;c.exe"},
        {"the same: a backslash", PART "filename=\"C:\\\\build\\\\a.exe\"", "a.exe"},
        {"the same: a quote at the end", PART "filename=\"say \\\"hi\\\"\"", "say \"hi\""},
        {"httpx 0.2x", PART "filename=\"dir\\\\a%22b.exe\"", "a\"b.exe"},
        {"urllib3 before 1.25", PART "filename*=utf-8''Z%C3%BCrich.exe", "Z\u00fcrich.exe"},
        {"HttpClient of .NET, PowerShell 7",
         "form-data; name=Artifact; filename=a.exe; "
         "filename*=utf-8''a.exe",
         "a.exe"},
        {"the same: in another script",
         "form-data; name=Artifact; filename=\"=?utf-8?B?0LjQvNGPINGE0LDQudC70LAucGRm?=\"; "
         "filename*=utf-8''%D0%B8%D0%BC%D1%8F%20%D1%84%D0%B0%D0%B9%D0%BB%D0%B0.pdf",
         "\u0438\u043c\u044f \u0444\u0430\u0439\u043b\u0430.pdf"},
        {"PowerShell 7 -Form, .NET without FileNameStar",
         "form-data; name=Artifact; filename=\"=?utf-8?B?0LjQvNGPINGE0LDQudC70LAucGRm?=\"",
         "\u0438\u043c\u044f \u0444\u0430\u0439\u043b\u0430.pdf"},
        {"PowerShell 5, a body made by hand in Latin-1", PART "filename=\"Z\xfcrich \x80.exe\"",
         "Z\u00fcrich \u20ac.exe"},
        {"jsign, HttpURLConnection", PART "filename=\"payload.json\"", "payload.json"},
        {"Apache HttpClient 5, EXTENDED",
         PART "filename=\"Z?rich.exe\"; filename*=\"UTF-8''Z%C3%BCrich.exe\"", "Z\u00fcrich.exe"},
        {"JavaMail: words, folded",
         PART "filename=\"=?UTF-8?Q?Z=C3=BCrich_=E6=97?= \r\n\t=?UTF-8?Q?=A5.exe?=\"",
         "Z\u00fcrich \u65e5.exe"},
        {"an unquoted word", "form-data; name=Artifact; filename==?UTF-8?Q?a=20b.exe?=", "a b.exe"},
        {"words of another age",
         PART "filename=\"=?iso-8859-1?q?Z=FCrich?= =?koi8-r?b?xsHKzA==?=\"",
         "Z\u00fcrich\u0444\u0430\u0439\u043b"},
        {"words in Japanese mail's own encoding",
         PART "filename=\"=?ISO-2022-JP?B?GyRCRnxLXBsoQi5leGU=?=\"", "\u65e5\u672c.exe"},
        {"a path of Internet Explorer", PART "filename=\"C:\\build\\out\\a.exe\"", "a.exe"},
        {"a path that ends in a backslash",
         "form-data; filename=\"C:\\build\\\"; name=\"Artifact\"", ""},
        {"a share", PART "filename=\"\\\\server\\share\\Setup 1.exe\"", "Setup 1.exe"},
        {"a relative path", PART "filename=\"out/x64/a.exe\"", "a.exe"},
        {"macOS: a decomposed accent", PART "filename=\"cafe\u0301.exe\"", "cafe\u0301.exe"},
        {"right to left", PART "filename=\"\u05e9\u05dc\u05d5\u05dd.exe\"",
         "\u05e9\u05dc\u05d5\u05dd.exe"},
        {"blanks without quotes", "form-data; name=Artifact; filename=my file.exe ; x=y",
         "my file.exe"},
        {"another parameter's text is none of ours",
         "form-data; name=\"a; filename=evil.exe\"; FileName = \"a.exe\"", "a.exe"},
        {"an unknown character set", PART "filename=\"a.exe\"; filename*=x-mine''b.exe", "a.exe"},
        {"a word that is none", PART "filename=\"=?what?X?a?= =?utf-8?B?%%?=.exe\"",
         "=?what?X?a?= =?utf-8?B?%%?=.exe"},
        {"half a percent sign", PART "filename*=UTF-8''100%25%2", "100%%2"},
        {"nothing but an unknown character set", PART "filename*=x-mine''b.exe", NULL},
        {"a NUL", PART "filename*=UTF-8''a%00.exe", NULL}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char name[DISPOSITION_FILE_NAME];
        const enum disposition_found f = disposition_file_name(rows[i].header, name);
        if (f != (rows[i].name == NULL ? DISPOSITION_TOO_LONG : DISPOSITION_FOUND) ||
            strcmp(name, rows[i].name == NULL ? "" : rows[i].name) != 0)
            fail_msg("%s: %d '%s'", rows[i].client, (int)f, name);
    }
}

static void ignores_parameters_inside_values(void **state)
{
    (void)state;
    char out[64];
    assert_int_equal(
        disposition_parameter("form-data; name=\"x\"; filename2=y", "filename", out, sizeof(out)),
        DISPOSITION_MISSING);
    assert_int_equal(
        disposition_parameter("multipart/form-data; charset=\"a; boundary=b\"; Boundary=\"c d\"",
                              "boundary", out, sizeof(out)),
        DISPOSITION_FOUND);
    assert_string_equal(out, "c d");
    assert_int_equal(disposition_parameter("a; boundary=123456", "boundary", out, 6),
                     DISPOSITION_TOO_LONG);
    assert_string_equal(out, "");
}

/* 255 UTF-16 units, whatever a character takes in bytes. */
static void applies_the_windows_name_limit(void **state)
{
    (void)state;
    static const struct {
        const char *character;
        size_t most;
    } rows[] = {{"a", 255}, {"\u00fc", 255}, {"\u65e5", 255}, {"\U0001f680", 127}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        for (size_t more = 0; more < 2; more++) {
            char header[2048] = PART "filename=\"C:\\a path that does not count\\";
            char name[DISPOSITION_FILE_NAME];
            size_t at = strlen(header);
            for (size_t k = 0; k < rows[i].most + more; k++)
                at += (size_t)snprintf(header + at, sizeof(header) - at, "%s", rows[i].character);
            snprintf(header + at, sizeof(header) - at, "\"");
            assert_int_equal(disposition_file_name(header, name),
                             more == 0 ? DISPOSITION_FOUND : DISPOSITION_TOO_LONG);
            assert_int_equal(strlen(name),
                             more == 0 ? rows[i].most * strlen(rows[i].character) : 0);
        }
    }
}

static void parses_its_own_output(void **state)
{
    (void)state;
    static const struct {
        const char *name;
        const char *header;
    } rows[] = {
        {"a.exe", "attachment; filename=\"a.exe\"; filename*=UTF-8''a.exe"},
        {"Z\u00fcrich 100%.exe",
         "attachment; filename=\"Z_rich 100_.exe\"; filename*=UTF-8''Z%C3%BCrich%20100%25.exe"},
        {"a\"b'c;\U0001f680",
         "attachment; filename=\"a_b'c;_\"; filename*=UTF-8''a%22b%27c%3B%F0%9F%9A%80"}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char again[DISPOSITION_FILE_NAME];
        struct cs_err err = {0};
        CS_AUTO_BUF b = CS_BUF_INIT(4096);
        assert_ok(disposition_attachment(rows[i].name, &b, &err), &err);
        assert_string_equal(cs_buf_cstr(&b), rows[i].header);
        assert_int_equal(disposition_file_name(cs_buf_cstr(&b), again), DISPOSITION_FOUND);
        assert_string_equal(again, rows[i].name);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(parses_names_from_real_clients),
        cmocka_unit_test(ignores_parameters_inside_values),
        cmocka_unit_test(applies_the_windows_name_limit),
        cmocka_unit_test(parses_its_own_output),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
