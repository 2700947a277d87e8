/* Tests the descriptions in a signature that users see, by reading them back with osslsigncode.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "made_pe.h"
#include "signing.h"

#include "base/file.h"

#include <cmocka.h>
#include <iconv.h>
#include <stdio.h>
#include <string.h>

/* Asserts that the file has 'text' as a [0] BMPString. Windows reads and writes UTF-16 there, so
 * iconv supplies the expected bytes. */
static void assert_utf16_in(const char *file, const char *text)
{
    struct cs_err err = {0};
    CS_AUTO_BUF whole = CS_BUF_INIT(1 << 20);
    char copy[200];
    char units[200] = {(char)0x80};
    char *from = copy;
    char *to = units + 2;
    size_t left = strlen(text);
    size_t room = sizeof(units) - 2;
    const iconv_t cd = iconv_open("UTF-16BE", "UTF-8");
    memcpy(copy, text, left + 1);
    assert_true(iconv(cd, &from, &left, &to, &room) == 0 && left == 0);
    iconv_close(cd);
    units[1] = (char)(to - units - 2);
    assert_ok(cs_file_read(file, &whole, &err), &err);
    if (memmem(whole.ptr, whole.len, units, (size_t)(to - units)) == NULL)
        fail_msg("'%s' is not in the signature", text);
}

/* Windows shows the description when it asks whether to run the file. */
static void descriptions_hold_any_character(void **state)
{
    const struct ctx *c = *state;
    static const struct {
        const char *text;
        bool beyond; /* has characters above U+FFFF, which osslsigncode does not print */
    } rows[] = {{"Rocket \U0001f680 1.0", true},
                {"\u65e5\u672c\u8a9e", false},
                {"\u65e5\u672c\u8a9e \U00020bb7", true},
                {"cafe\u0301 \u05e9\u05dc\u05d5\u05dd \uffee", false},
                {"\U0001f469\u200d\U0001f4bb\U0001f3fd", true}};
    const struct made_pe plain = {.wide = true};
    const struct job j = {.hash = "sha256"};
    struct made_layout layout;
    struct cs_err err = {0};
    char in[300];
    char out[300];
    char ca[300];
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
    path_in(c, "plain.exe", in);
    path_in(c, "described.exe", out);
    path_in(c, "rsa.pem", ca);
    made_pe_build(&plain, &file, &layout);
    assert_ok(cs_file_write_atomic(in, file.ptr, file.len, 0600, &err), &err);
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const char *const argv[] = {"osslsigncode", "verify", "-CAfile", ca, "-in", out, NULL};
        struct cs_format_digest digest;
        char want[200];
        CS_AUTO_BUF output = CS_BUF_INIT(1 << 20);
        sign_file_described(c, in, out, &j, rows[i].text, &digest);
        assert_int_equal(harness_run(argv, &output), 0);
        assert_utf16_in(out, rows[i].text);
        snprintf(want, sizeof(want), "Text description: %s\n", rows[i].text);
        if (!rows[i].beyond && strstr(cs_buf_cstr(&output), want) == NULL)
            fail_msg("'%s': %s", rows[i].text, cs_buf_cstr(&output));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(descriptions_hold_any_character)};
    return cmocka_run_group_tests(tests, signing_setup, signing_teardown);
}
