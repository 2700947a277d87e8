/* Tests that the access log gets the client's real address and no secrets.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "core/log_redact.h"

#include <cmocka.h>
#include <string.h>

#define TOKEN "dGhpcyBpcyBhIHZpZXcgdG9rZW4gb2YgYSBtYWls"

static void uses_addresses_from_trusted_proxies(void **state)
{
    static const struct {
        const char *trusted;
        const char *peer;
        const char *forwarded;
        const char *client;
    } rows[] = {
        {"", "203.0.113.9", NULL, "203.0.113.9"},
        {"", "203.0.113.9", "198.51.100.1", "203.0.113.9"},
        {"10.0.0.7", "203.0.113.9", "198.51.100.1", "203.0.113.9"},
        {"10.0.0.7", "10.0.0.7", NULL, "10.0.0.7"},
        {"10.0.0.7", "10.0.0.7", "198.51.100.1", "198.51.100.1"},
        {"10.0.0.7", "::ffff:10.0.0.7", "198.51.100.1", "198.51.100.1"},
        /* Entries that the client supplied come before the proxy's. */
        {"10.0.0.7", "10.0.0.7", "127.0.0.1, 198.51.100.1", "198.51.100.1"},
        {"10.0.0.7, 10.1.0.0/16", "10.0.0.7", "127.0.0.1, 198.51.100.1 ,10.1.2.3", "198.51.100.1"},
        {"10.0.0.0/8", "10.0.0.7", "10.2.2.2, 10.1.2.3", "10.2.2.2"},
        {"10.0.0.0/8", "10.0.0.7", "198.51.100.1, unknown, 10.1.2.3", "10.1.2.3"},
        {"10.0.0.0/8", "10.0.0.7", "198.51.100.1:41234", "198.51.100.1"},
        {"fd00::/9", "fd7f::1", "[2001:db8::5]:443", "2001:db8::5"},
        {"fd00::/9", "fd80::1", "2001:db8::5", "fd80::1"},
        {"0.0.0.0/0", "10.0.0.7", "2001:db8::5", "2001:db8::5"},
        {"127.0.0.0/8", "127.0.0.1", "10.9.9.9, 203.0.113.7", "203.0.113.7"},
        {"10.0.0.7", "10.0.0.7", "", "10.0.0.7"},
        {"10.0.0.7", "", "198.51.100.1", ""},
    };
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct proxies p;
        struct cs_err err = {0};
        char client[CALLER_ADDRESS];
        assert_ok(proxies_parse(rows[i].trusted, &p, &err), &err);
        caller_address(&p, rows[i].peer, rows[i].forwarded, client);
        assert_string_equal(client, rows[i].client);
    }
}

static void rejects_malformed_networks(void **state)
{
    static const char *const bad[] = {"proxy.example.com", "10.0.0.0/33", "10.0.0.0/",
                                      "10.0.0.0/x",        "10.0.0",      "fd00::/129",
                                      "10.0.0.1 10.0.0.2"};
    struct proxies p;
    (void)state;
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
        assert_int_equal(proxies_parse(bad[i], &p, NULL), CS_INVALID);
}

static void redacts_secrets_in_paths(void **state)
{
    static const struct {
        const char *path;
        bool known;
        const char *shown;
    } rows[] = {
        {"/Api/v1/11111111-1111-4111-8111-111111111111/SigningRequests", true,
         "/Api/v1/11111111-1111-4111-8111-111111111111/SigningRequests"},
        {"/decide.html#" TOKEN, false, "/decide.html"}, /* the '#' came as %23 */
        {"/" TOKEN, false, "/..."},
        {"/decide/" TOKEN "/", false, "/decide/.../"},
        {"/decide&code=ABCD-EFGH", false, "/decide"},
        {"/decide/ABCD-EFGH", false, "/decide/..."},
        {"/wp-login.php", false, "/wp-login.php"},
        {"/assets/a-file-with-a-long-name.min.js", false, "/assets/a-file-with-a-long-name.min.js"},
        {"", false, ""},
    };
    char shown[CALLER_PATH];
    char longer[2 * CALLER_PATH];
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        log_redact_path(rows[i].path, rows[i].known, shown);
        assert_string_equal(shown, rows[i].shown);
    }
    memset(longer, 'x', sizeof(longer));
    longer[sizeof(longer) - 1] = '\0';
    log_redact_path(longer, true, shown);
    assert_string_equal(shown, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(uses_addresses_from_trusted_proxies),
                                       cmocka_unit_test(rejects_malformed_networks),
                                       cmocka_unit_test(redacts_secrets_in_paths)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
