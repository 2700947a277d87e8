/* Tests the result buffer's capacity, delay and record order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "txn/result_buffer.h"

#include <cmocka.h>

static void releases_records_in_order_before_newer_ones(void **state)
{
    CS_AUTO(cs_arena) a = cs_arena_new(RESULT_BUFFER_ARENA);
    struct result_buffer h = {.a = a};
    char lent[] = "a";
    struct cs_record polled[RESULT_BUFFER_RECORDS + 1];
    (void)state;
    for (int64_t i = 0; i <= RESULT_BUFFER_RECORDS; i++, lent[0]++) {
        polled[0] = (struct cs_record){.topic = "t", .offset = i, .value = cs_bytes(lent, 1)};
        assert_int_equal(result_buffer_add(&h, polled, 1, 0), i < RESULT_BUFFER_RECORDS);
    }
    assert_int_equal(result_buffer_release(&h, polled, 1), RESULT_BUFFER_RECORDS + 1);
    for (int i = 0; i < RESULT_BUFFER_RECORDS; i++) {
        assert_int_equal(polled[i].offset, i);
        assert_int_equal(polled[i].value.ptr[0], 'a' + i);
    }
    assert_int_equal(polled[RESULT_BUFFER_RECORDS].offset, RESULT_BUFFER_RECORDS);
    assert_int_equal(result_buffer_release(&h, polled, 0), 0);
}

static void oldest_record_sets_the_delay(void **state)
{
    CS_AUTO(cs_arena) a = cs_arena_new(RESULT_BUFFER_ARENA);
    struct result_buffer h = {.a = a};
    const struct cs_record r = {.topic = "t"};
    (void)state;
    assert_int_equal(result_buffer_left_ms(&h, 1000, 200), 200);
    assert_true(result_buffer_add(&h, &r, 1, 1000) && result_buffer_add(&h, &r, 1, 1010));
    assert_int_equal(result_buffer_left_ms(&h, 1010, 200), RESULT_BUFFER_MS - 10);
    assert_int_equal(result_buffer_left_ms(&h, 1010, 5), 5);
    assert_int_equal(result_buffer_left_ms(&h, 5000, 200), 0);
    assert_false(result_buffer_is_late(&h, 1000 + RESULT_BUFFER_MS));
    assert_true(result_buffer_is_late(&h, 1000 + 2 * RESULT_BUFFER_MS));
}

static void moves_topic_last_and_keeps_order(void **state)
{
    struct cs_record r[] = {{.topic = "t", .offset = 2},
                            {.topic = "a", .offset = 0},
                            {.topic = "t", .offset = 3},
                            {.topic = "t", .offset = 4},
                            {.topic = "b", .offset = 1}};
    (void)state;
    assert_int_equal(result_buffer_move_last(r, 5, "t"), 2);
    for (int i = 0; i < 5; i++)
        assert_int_equal(r[i].offset, i);
}

static void rejects_records_that_do_not_fit(void **state)
{
    static const uint8_t large[RESULT_BUFFER_ARENA];
    CS_AUTO(cs_arena) a = cs_arena_new(RESULT_BUFFER_ARENA);
    struct result_buffer h = {.a = a};
    const struct cs_record r[] = {{.topic = "t"},
                                  {.topic = "t", .value = cs_bytes(large, sizeof(large))}};
    (void)state;
    assert_false(result_buffer_add(&h, r, 2, 0));
    assert_int_equal(h.n, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(releases_records_in_order_before_newer_ones),
        cmocka_unit_test(oldest_record_sets_the_delay),
        cmocka_unit_test(moves_topic_last_and_keeps_order),
        cmocka_unit_test(rejects_records_that_do_not_fit)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
