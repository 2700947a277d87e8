/* Tests the arithmetic of hourly limits.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "core/token_bucket.h"

#include <cmocka.h>

enum { MINUTE_MS = 60000, HOUR_MS = 60 * MINUTE_MS };

static void refills_continuously_up_to_the_limit(void **state)
{
    struct token_bucket k = token_bucket_full(60, 0);
    (void)state;
    assert_int_equal(token_bucket_wait_ms(&k, 60), 0);
    token_bucket_charge(&k, 60);
    assert_int_equal(token_bucket_wait_ms(&k, 2), 2 * MINUTE_MS);
    for (int64_t now_ms = 1; now_ms < MINUTE_MS; now_ms++)
        token_bucket_refill(&k, now_ms);
    assert_int_equal(token_bucket_wait_ms(&k, 1), 1);
    token_bucket_refill(&k, 5 * HOUR_MS);
    token_bucket_charge(&k, 60);
    assert_int_equal(token_bucket_wait_ms(&k, 1), MINUTE_MS);
}

static void slower_clock_gains_no_signatures(void **state)
{
    struct token_bucket k = token_bucket_full(60, HOUR_MS);
    (void)state;
    token_bucket_charge(&k, 60);
    token_bucket_refill(&k, 0);
    token_bucket_refill(&k, HOUR_MS);
    assert_int_equal(token_bucket_wait_ms(&k, 1), MINUTE_MS);
}

static void request_above_the_limit_needs_a_full_bucket_and_leaves_debt(void **state)
{
    struct token_bucket k = token_bucket_full(60, 0);
    (void)state;
    token_bucket_charge(&k, 1);
    assert_int_equal(token_bucket_wait_ms(&k, 100), MINUTE_MS);
    token_bucket_refund(&k, 5);
    assert_int_equal(token_bucket_wait_ms(&k, 100), 0);
    token_bucket_charge(&k, 100);
    assert_int_equal(token_bucket_wait_ms(&k, 1), 41 * MINUTE_MS);
}

static void lowered_limit_applies_at_once(void **state)
{
    struct token_bucket k = token_bucket_full(1000, 0);
    (void)state;
    k.per_hour = 1;
    token_bucket_refill(&k, 0);
    token_bucket_charge(&k, 1);
    assert_int_equal(token_bucket_wait_ms(&k, 1), HOUR_MS);
}

static void highest_limit_does_not_overflow(void **state)
{
    struct token_bucket k = token_bucket_full(UINT32_MAX, 0);
    (void)state;
    token_bucket_charge(&k, UINT32_MAX);
    token_bucket_refill(&k, INT64_C(10) * 365 * 24 * HOUR_MS);
    assert_int_equal(k.allowance, token_bucket_full(UINT32_MAX, 0).allowance);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(refills_continuously_up_to_the_limit),
        cmocka_unit_test(slower_clock_gains_no_signatures),
        cmocka_unit_test(request_above_the_limit_needs_a_full_bucket_and_leaves_debt),
        cmocka_unit_test(lowered_limit_applies_at_once),
        cmocka_unit_test(highest_limit_does_not_overflow)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
