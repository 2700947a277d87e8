/* Tests that gateways share a token's rate limit, also when they count it in steps.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fake/cache_fake.h"
#include "harness/harness.h"

#include "base/clock.h"
#include "http/rate_limit.h"

#include <cmocka.h>

#define TOKEN "99999999-9999-8999-8999-999999999999"

/* Makes twice the limit of calls, alternating between two gateways, and returns how many were
 * allowed. Returns -1 if a new minute began meanwhile. */
static int64_t allowed(int64_t limit)
{
    static struct cache_fake cache;
    const int64_t minute = cs_now_ms() / 60000;
    int64_t n = 0;
    int64_t wait_s = 0;
    cache_fake_init(&cache);
    struct rate_limit *both[] = {rate_limit_new(&cache.port, "calls", limit),
                                 rate_limit_new(&cache.port, "calls", limit)};
    for (int64_t i = 0; i < 2 * limit; i++)
        n += rate_limit_allow(both[i % 2], TOKEN, &wait_s);
    rate_limit_free(both[0]);
    rate_limit_free(both[1]);
    return cs_now_ms() / 60000 == minute ? n : -1;
}

static void two_gateways_share_one_limit(void **state)
{
    static const int64_t limits[] = {1, 10, 999, 60000};
    (void)state;
    for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
        const int64_t n = allowed(limits[i]);
        assert_int_equal(n < 0 ? allowed(limits[i]) : n, limits[i]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(two_gateways_share_one_limit)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
