/* Tests which network addresses a webhook may connect to.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/webhook/address_filter.h"

#include <arpa/inet.h>
#include <cmocka.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/un.h>

/* Returns true if the filter allows the address when these networks are configured. */
static bool is_allowed(const char *networks, bool allow_plain, const char *address, bool plain)
{
    struct cs_address_filter r = {.allow_plain = allow_plain};
    struct cs_err err = {0};
    struct sockaddr_in in = {.sin_family = AF_INET};
    struct sockaddr_in6 in6 = {.sin6_family = AF_INET6};
    if (cs_address_filter_parse(networks, &r, &err) != CS_OK)
        fail_msg("'%s': %s", networks, err.msg);
    if (inet_pton(AF_INET, address, &in.sin_addr) == 1)
        return cs_address_filter_refusal(&r, (const struct sockaddr *)&in, plain) == NULL;
    assert_int_equal(inet_pton(AF_INET6, address, &in6.sin6_addr), 1);
    return cs_address_filter_refusal(&r, (const struct sockaddr *)&in6, plain) == NULL;
}

static void allows_only_public_addresses(void **state)
{
    static const char *const public[] = {
        "1.1.1.1",        "9.255.255.255",   "11.0.0.0",       "100.63.255.255",  "100.128.0.0",
        "128.0.0.1",      "169.253.255.255", "172.15.255.255", "172.32.0.0",      "192.167.255.255",
        "192.169.0.0",    "223.255.255.255", "2001:200::1",    "2606:4700::1111", "2a00:1450::1",
        "::ffff:1.1.1.1", "64:ff9b::101:101"};
    static const char *const others[] = {"0.0.0.0",
                                         "0.1.2.3",
                                         "10.0.0.1",
                                         "10.255.255.255",
                                         "100.64.0.1",
                                         "100.100.100.200",
                                         "100.127.255.255",
                                         "127.0.0.1",
                                         "127.255.255.254",
                                         "168.63.129.16",
                                         "169.254.169.254",
                                         "172.16.0.1",
                                         "172.31.255.255",
                                         "192.0.0.192",
                                         "192.0.2.1",
                                         "192.88.99.1",
                                         "192.168.0.1",
                                         "198.18.0.1",
                                         "198.19.255.255",
                                         "198.51.100.1",
                                         "203.0.113.1",
                                         "224.0.0.1",
                                         "239.255.255.250",
                                         "240.0.0.1",
                                         "255.255.255.255",
                                         "::",
                                         "::1",
                                         "::7f00:1",
                                         "::ffff:127.0.0.1",
                                         "::ffff:169.254.169.254",
                                         "::ffff:10.0.0.1",
                                         "::ffff:0:7f00:1",
                                         "64:ff9b::7f00:1",
                                         "64:ff9b::a9fe:a9fe",
                                         "64:ff9b:1::a00:1",
                                         "100::1",
                                         "2001::1",
                                         "2001:10::1",
                                         "2001:db8::1",
                                         "2002:7f00:1::1",
                                         "2002:a9fe:a9fe::",
                                         "3fff::1",
                                         "4000::1",
                                         "fc00::1",
                                         "fd00:ec2::254",
                                         "fe80::1",
                                         "fec0::1",
                                         "ff02::1"};
    (void)state;
    for (size_t i = 0; i < sizeof(public) / sizeof(public[0]); i++) {
        if (!is_allowed("", false, public[i], false))
            fail_msg("%s is refused", public[i]);
    }
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (is_allowed("", true, others[i], false))
            fail_msg("%s is reached", others[i]);
    }
}

static void allows_listed_networks(void **state)
{
    static const char networks[] = "10.1.0.0/16, 192.168.7.5,fd12:3456::/32 127.0.0.0/9";
    (void)state;
    assert_true(is_allowed(networks, false, "10.1.255.255", false));
    assert_true(is_allowed(networks, false, "::ffff:10.1.2.3", false));
    assert_true(is_allowed(networks, false, "64:ff9b::a01:203", false));
    assert_false(is_allowed(networks, false, "10.2.0.0", false));
    assert_true(is_allowed(networks, false, "192.168.7.5", false));
    assert_false(is_allowed(networks, false, "192.168.7.4", false));
    assert_true(is_allowed(networks, false, "fd12:3456:ffff::1", false));
    assert_false(is_allowed(networks, false, "fd12:3457::1", false));
    assert_true(is_allowed(networks, false, "127.127.0.1", false));
    assert_false(is_allowed(networks, false, "127.128.0.1", false));
    assert_true(is_allowed(networks, false, "1.1.1.1", false));
    assert_true(is_allowed("0.0.0.0/0", false, "10.1.2.3", false));
    assert_false(is_allowed("0.0.0.0/0", false, "fd00::1", false));
    assert_true(is_allowed("::/0", false, "fd00::1", false));
    assert_false(is_allowed("::/0", false, "10.1.2.3", false));
}

static void allows_plain_http_only_on_loopback(void **state)
{
    (void)state;
    assert_true(is_allowed("127.0.0.1, ::1", true, "127.0.0.1", true));
    assert_true(is_allowed("127.0.0.1, ::1", true, "::1", true));
    assert_false(is_allowed("", true, "127.0.0.1", true));
    assert_false(is_allowed("127.0.0.1", false, "127.0.0.1", true));
    assert_false(is_allowed("10.0.0.0/8", true, "10.0.0.1", true));
    assert_false(is_allowed("", true, "1.1.1.1", true));
    assert_false(is_allowed("::/0", true, "2606:4700::1111", true));
}

static void rejects_other_address_families(void **state)
{
    const struct cs_address_filter r = {.n = 0};
    const struct sockaddr_un un = {.sun_family = AF_UNIX, .sun_path = "/run/x"};
    (void)state;
    assert_non_null(cs_address_filter_refusal(&r, (const struct sockaddr *)&un, false));
}

static void names_invalid_network_in_error(void **state)
{
    static const char *const wrong[] = {"10.0.0.0/33", "10.0.0.0/",  "10.0.0/8",    "fd00::/129",
                                        "example.com", "10.0.0.0/x", "10.0.0.0/-1", "10.0.0.0/8/8"};
    (void)state;
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        struct cs_address_filter r = {.n = 0};
        struct cs_err err = {0};
        assert_int_equal(cs_address_filter_parse(wrong[i], &r, &err), CS_INVALID);
        assert_non_null(strstr(err.msg, wrong[i]));
        assert_int_equal(r.n, 0);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(allows_only_public_addresses),
                                       cmocka_unit_test(allows_listed_networks),
                                       cmocka_unit_test(allows_plain_http_only_on_loopback),
                                       cmocka_unit_test(rejects_other_address_families),
                                       cmocka_unit_test(names_invalid_network_in_error)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
