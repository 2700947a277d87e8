/* Tests how often the scheduler retries a job that a signer returned.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "core/backoff.h"

#include <cmocka.h>

enum { MINUTE_MS = 60000, HOUR_MS = 60 * MINUTE_MS, DAY_MS = 24 * HOUR_MS };

/* Counts the retries within 'period_ms' of a request that expires after 'deadline_ms'. */
static uint64_t retries(const char *code, int64_t period_ms, int64_t deadline_ms, int64_t *last_ms)
{
    uint64_t n = 0;
    for (int64_t at_ms = 0; at_ms < period_ms; n++) {
        *last_ms = at_ms;
        at_ms += backoff_delay_ms(code, n, deadline_ms - at_ms);
    }
    return n;
}

static void retries_a_lasting_condition_rarely(void **state)
{
    static const char *const codes[] = {"keys.not_found", "keys.pin_incorrect",
                                        "keys.rate_limited"};
    int64_t last_ms = 0;
    (void)state;
    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        assert_in_range(retries(codes[i], 5 * (int64_t)MINUTE_MS, DAY_MS, &last_ms), 4, 7);
        assert_in_range(retries(codes[i], DAY_MS, DAY_MS, &last_ms), 24, 70);
    }
}

static void notices_the_end_of_an_outage_within_five_minutes(void **state)
{
    (void)state;
    assert_in_range(backoff_delay_ms("tsa.unreachable", UINT64_MAX, DAY_MS), 1, 5 * MINUTE_MS);
}

static void retries_shortly_before_the_deadline(void **state)
{
    int64_t last_ms = 0;
    (void)state;
    assert_in_range(retries("keys.not_found", HOUR_MS, HOUR_MS, &last_ms), 8, 20);
    assert_in_range(last_ms, HOUR_MS - 30000, HOUR_MS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(retries_a_lasting_condition_rarely),
        cmocka_unit_test(notices_the_end_of_an_outage_within_five_minutes),
        cmocka_unit_test(retries_shortly_before_the_deadline)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
