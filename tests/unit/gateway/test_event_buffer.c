/* Tests that a reader gets each event once at any gateway, or learns that events were dropped.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "requests/event_buffer.h"

#include <cmocka.h>
#include <string.h>

enum { MORE_THAN_KEPT = 20000 };

static void bring(struct event_buffer *n, int partition, int64_t offset)
{
    const struct event_buffer_item one = {
        .partition = partition, .offset = offset, .at_ms = offset};
    event_buffer_add(n, partition, offset, &one);
}

static struct event_buffer *begin(int64_t from_0, int64_t from_1)
{
    struct event_buffer *n = event_buffer_new();
    assert_non_null(n);
    event_buffer_begin(n, 0, from_0);
    event_buffer_begin(n, 1, from_1);
    return n;
}

static void expect(struct event_buffer *n, struct event_position *p, int partition, int64_t offset)
{
    struct event_buffer_item one;
    assert_int_equal(event_buffer_next(n, p, 1000, &one), EVENT_BUFFER_ITEM);
    assert_int_equal(one.partition, partition);
    assert_int_equal(one.offset, offset);
}

static void resumes_at_another_gateway(void **state)
{
    struct event_buffer *here = begin(100, 7);
    struct event_buffer *there = begin(90, 0);
    struct event_position p;
    struct event_position same;
    struct event_buffer_item one;
    char text[EVENT_POSITION_TEXT];
    (void)state;
    event_buffer_position(here, &p);
    assert_int_equal(event_buffer_next(here, &p, 0, &one), EVENT_BUFFER_TIMEOUT);
    bring(here, 0, 100);
    event_buffer_add(here, 0, 101, NULL); /* not a state change */
    bring(here, 1, 7);
    expect(here, &p, 0, 100);
    event_position_format(&p, text);
    assert_string_equal(text, "101.7");

    /* The other gateway read the same records in another order, and some more. */
    for (int64_t i = 90; i < 101; i++)
        bring(there, 0, i);
    bring(there, 1, 6);
    bring(there, 1, 7);
    bring(there, 0, 102);
    assert_true(event_position_parse(text, &same));
    expect(there, &same, 1, 7);
    expect(there, &same, 0, 102);
    assert_int_equal(event_buffer_next(there, &same, 0, &one), EVENT_BUFFER_TIMEOUT);
    event_buffer_close(there);
    assert_int_equal(event_buffer_next(there, &same, 1000, &one), EVENT_BUFFER_CLOSED);
    event_buffer_free(here);
    event_buffer_free(there);
}

static void reports_a_gap_once(void **state)
{
    struct event_buffer *n = begin(0, 0);
    struct event_position p;
    struct event_buffer_item one;
    (void)state;
    event_buffer_position(n, &p);
    for (int64_t i = 0; i < MORE_THAN_KEPT; i++)
        bring(n, (int)(i % 2), i / 2);
    assert_int_equal(event_buffer_next(n, &p, 0, &one), EVENT_BUFFER_MISSED);
    assert_int_equal(event_buffer_next(n, &p, 0, &one), EVENT_BUFFER_ITEM);
    assert_true(one.offset > 0);
    event_buffer_free(n);
}

static void rejects_malformed_positions(void **state)
{
    static const char *const rows[] = {"", ".", "1.", "1..2", "x", "1.x", "-1", "1 2"};
    struct event_position p;
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        assert_false(event_position_parse(rows[i], &p));
    assert_true(event_position_parse("0.12", &p));
    assert_int_equal(p.n, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(resumes_at_another_gateway),
                                       cmocka_unit_test(reports_a_gap_once),
                                       cmocka_unit_test(rejects_malformed_positions)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
