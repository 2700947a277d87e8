/* Jobs of hash requests go where the fewest are unanswered.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "core/spread.h"

#include <cmocka.h>
#include <stdio.h>

enum { PARTITIONS = 4 };

static const char *request(unsigned n)
{
    static char id[32];
    snprintf(id, sizeof(id), "request %u", n);
    return id;
}

static void jobs_of_one_moment_stay_together(void **state)
{
    static struct spread s;
    (void)state;
    const int first = spread_send(&s, request(0), "fast", PARTITIONS, 1);
    for (unsigned i = 1; i < SPREAD_RUN; i++)
        assert_int_equal(spread_send(&s, request(i), "fast", PARTITIONS, 1), first);
    assert_int_not_equal(spread_send(&s, request(SPREAD_RUN), "fast", PARTITIONS, 1), first);
}

static void a_signer_that_answers_nothing_gets_one_until_that_is_forgotten(void **state)
{
    static struct spread s;
    unsigned unanswered = 0;
    (void)state;
    for (unsigned i = 0; i < 400; i++) {
        const int64_t now_ms = i < 200 ? i : i + SPREAD_MEMORY_MS;
        if (spread_send(&s, request(i), "fast", PARTITIONS, now_ms) == 2)
            unanswered++;
        else
            spread_answered(&s, request(i));
        if (i % 200 == 199)
            assert_int_equal(unanswered, i / 200 + 1);
    }
}

static void more_jobs_than_it_remembers_find_a_partition(void **state)
{
    static struct spread s;
    (void)state;
    for (unsigned i = 0; i < 2 * SPREAD_JOBS; i++)
        assert_in_range(spread_send(&s, request(i), "fast", 1000, i), 0, 999);
    assert_int_equal(s.n, SPREAD_JOBS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(jobs_of_one_moment_stay_together),
        cmocka_unit_test(a_signer_that_answers_nothing_gets_one_until_that_is_forgotten),
        cmocka_unit_test(more_jobs_than_it_remembers_find_a_partition)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
