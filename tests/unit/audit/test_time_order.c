/* Tests the order in which a batch of records is appended to the log.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "time_order.h"

#include <cmocka.h>

static void sorts_by_time_and_keeps_partition_order(void **state)
{
    (void)state;
    struct cs_record r[] = {
        {.topic = "cs.events", .partition = 1, .offset = 7, .timestamp_ms = 30},
        {.topic = "cs.events", .partition = 1, .offset = 8, .timestamp_ms = 10}, /* clock skew */
        {.topic = "cs.events", .partition = 1, .offset = 9, .timestamp_ms = 60},
        {.topic = "cs.commands", .partition = 1, .offset = 3, .timestamp_ms = 20},
        {.topic = "cs.commands", .partition = 1, .offset = 4, .timestamp_ms = 30},
        {.topic = "cs.commands", .partition = 2, .offset = 5, .timestamp_ms = 50}};
    static const int64_t want[] = {3, 7, 8, 4, 5, 9};
    order_by_time(r, sizeof(r) / sizeof(r[0]));
    for (size_t i = 0; i < sizeof(r) / sizeof(r[0]); i++)
        assert_int_equal(r[i].offset, want[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(sorts_by_time_and_keeps_partition_order)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
