/* Tests masking, sealing and redacting of webhook URLs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "codec/field.h"
#include "config/webhook_url.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#define URL "https://chat.example.com/services/T0123456789?sig=abcdefghij"

static void masks_everything_but_scheme_and_host(void **state)
{
    static const char *const rows[][2] = {
        {URL, "https://chat.example.com/[hidden]"},
        {"http://[::1]:8080?key=1", "http://[::1]:8080/[hidden]"},
        {"https://user:password@host/a@b", "https://host/[hidden]"},
        {"https://host/[hidden]", "https://host/[hidden]"},
        {"host/secret?next=https://x", "/[hidden]"}};
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        assert_string_equal(cs_webhook_url_mask(rows[i][0], a), rows[i][1]);
        assert_true(cs_webhook_url_is_masked(rows[i][1]));
    }
    assert_false(cs_webhook_url_is_masked(URL));
}

static void opens_only_for_the_same_key_webhook_and_host(void **state)
{
    const uint8_t key[CS_WEBHOOK_KEY_BYTES] = {1};
    const uint8_t other_key[CS_WEBHOOK_KEY_BYTES] = {2};
    Cs__Config__Webhook m = CS__CONFIG__WEBHOOK__INIT;
    struct cs_err err = {0};
    const char *url = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    (void)state;
    m.id = cs_field_text("one");
    m.organization_id = cs_field_text("hello");
    m.url = cs_field_text(URL);
    assert_ok(cs_webhook_url_seal(key, &m, a, &err), &err);
    assert_string_equal(m.url, ""); /* all that an older notifier reads */
    assert_ok(cs_webhook_url_open(key, &m, a, &url, &err), &err);
    assert_string_equal(url, URL);
    assert_rc(CS_DENIED, cs_webhook_url_open(other_key, &m, a, &url, &err));
    Cs__Config__Webhook copies[] = {m, m, m};
    copies[0].id = cs_field_text("two");
    copies[1].organization_id = cs_field_text("acme");
    copies[2].masked_url = cs_field_text("https://other.example.com/[hidden]");
    for (size_t i = 0; i < sizeof(copies) / sizeof(copies[0]); i++)
        assert_rc(CS_DENIED, cs_webhook_url_open(key, &copies[i], a, &url, &err));
}

static void redacts_what_a_response_quotes(void **state)
{
    static const char *const rows[][3] = {
        {URL, "Cannot POST /services/T0123456789.", "Cannot POST *********************."},
        {URL, "%2FT0123456789 abcdefghij", "%2F*********** **********"},
        {URL, "no such service", "no such service"},
        {"https://host/x7?a=b", "no /x7 here", "no *** here"},
        {"https://host/", "a/b", "a/b"}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char text[100];
        snprintf(text, sizeof(text), "%s", rows[i][1]);
        cs_webhook_url_redact(rows[i][0], text, strlen(text));
        assert_string_equal(text, rows[i][2]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(masks_everything_but_scheme_and_host),
        cmocka_unit_test(opens_only_for_the_same_key_webhook_and_host),
        cmocka_unit_test(redacts_what_a_response_quotes)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
