/* Tests that the jobs of hash requests go to the least loaded partition that is not slow.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "core/pick_partition.h"

#include <cmocka.h>
#include <stdio.h>

enum { PARTITIONS = 4 };

static const char *request(unsigned n)
{
    static char id[32];
    snprintf(id, sizeof(id), "request %u", n);
    return id;
}

static void simultaneous_jobs_share_a_partition(void **state)
{
    static struct partition_picker s;
    (void)state;
    const int first = pick_partition_for_job(&s, request(0), "fast", PARTITIONS, 1);
    for (unsigned i = 1; i < PICK_PARTITION_RUN; i++)
        assert_int_equal(pick_partition_for_job(&s, request(i), "fast", PARTITIONS, 1), first);
    assert_int_not_equal(
        pick_partition_for_job(&s, request(PICK_PARTITION_RUN), "fast", PARTITIONS, 1), first);
}

static void silent_partition_gets_one_job_per_period(void **state)
{
    static struct partition_picker s;
    unsigned unanswered = 0;
    (void)state;
    for (unsigned i = 0; i < 400; i++) {
        const int64_t now_ms = i < 200 ? i : i + PICK_PARTITION_MEMORY_MS;
        if (pick_partition_for_job(&s, request(i), "fast", PARTITIONS, now_ms) == 2)
            unanswered++;
        else
            pick_partition_forget_job(&s, request(i));
        if (i % 200 == 199)
            assert_int_equal(unanswered, i / 200 + 1);
    }
}

/* Sends jobs one after another from 'from_ms' to 'to_ms'. Partitions 0 and 1 answer in 10 ms,
 * and the others in 'others_ms'. Returns the number of jobs that the others got. */
static unsigned others_get(struct partition_picker *s, int64_t others_ms, int64_t from_ms,
                           int64_t to_ms)
{
    unsigned got = 0;
    for (int64_t now_ms = from_ms; now_ms < to_ms;) {
        const char *id = request((unsigned)now_ms);
        const bool other = pick_partition_for_job(s, id, "fast", PARTITIONS, now_ms) >= 2;
        now_ms += other ? others_ms : 10;
        pick_partition_record_result(s, cs_bytes_str(id), now_ms);
        pick_partition_forget_job(s, id);
        got += other;
    }
    return got;
}

static void slow_partition_is_skipped_and_retried(void **state)
{
    static struct partition_picker s;
    (void)state;
    assert_in_range(others_get(&s, 60, 1, PICK_PARTITION_RECENT_MS), 2, 8);
    assert_true(others_get(&s, 10, 2 * PICK_PARTITION_RECENT_MS, 3 * PICK_PARTITION_RECENT_MS) >
                150);
}

static void slightly_slower_partition_gets_its_share(void **state)
{
    static struct partition_picker s;
    (void)state;
    assert_true(others_get(&s, 30, 1, PICK_PARTITION_RECENT_MS) > 90);
}

static void picks_partition_when_job_table_is_full(void **state)
{
    static struct partition_picker s;
    (void)state;
    for (unsigned i = 0; i < 2 * PICK_PARTITION_JOBS; i++)
        assert_in_range(pick_partition_for_job(&s, request(i), "fast", 1000, i), 0, 999);
    assert_int_equal(s.n, PICK_PARTITION_JOBS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(simultaneous_jobs_share_a_partition),
                                       cmocka_unit_test(silent_partition_gets_one_job_per_period),
                                       cmocka_unit_test(slow_partition_is_skipped_and_retried),
                                       cmocka_unit_test(slightly_slower_partition_gets_its_share),
                                       cmocka_unit_test(picks_partition_when_job_table_is_full)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
