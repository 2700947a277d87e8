/* Tests that a reader gets each event once at any gateway, or learns that events were dropped.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "requests/event_buffer.h"

#include <cmocka.h>
#include <string.h>

enum { MORE_THAN_KEPT = 20000 };

static void bring(struct news *n, int partition, int64_t offset)
{
    const struct news_item one = {.partition = partition, .offset = offset, .at_ms = offset};
    news_add(n, partition, offset, &one);
}

static struct news *begin(int64_t from_0, int64_t from_1)
{
    struct news *n = news_new();
    assert_non_null(n);
    news_begin(n, 0, from_0);
    news_begin(n, 1, from_1);
    return n;
}

static void expect(struct news *n, struct news_place *p, int partition, int64_t offset)
{
    struct news_item one;
    assert_int_equal(news_next(n, p, 1000, &one), NEWS_ONE);
    assert_int_equal(one.partition, partition);
    assert_int_equal(one.offset, offset);
}

static void resumes_at_another_gateway(void **state)
{
    struct news *here = begin(100, 7);
    struct news *there = begin(90, 0);
    struct news_place p;
    struct news_place same;
    struct news_item one;
    char text[NEWS_PLACE_TEXT];
    (void)state;
    news_now(here, &p);
    assert_int_equal(news_next(here, &p, 0, &one), NEWS_NONE);
    bring(here, 0, 100);
    news_add(here, 0, 101, NULL); /* not a state change */
    bring(here, 1, 7);
    expect(here, &p, 0, 100);
    news_place_format(&p, text);
    assert_string_equal(text, "101.7");

    /* The other gateway read the same records in another order, and some more. */
    for (int64_t i = 90; i < 101; i++)
        bring(there, 0, i);
    bring(there, 1, 6);
    bring(there, 1, 7);
    bring(there, 0, 102);
    assert_true(news_place_parse(text, &same));
    expect(there, &same, 1, 7);
    expect(there, &same, 0, 102);
    assert_int_equal(news_next(there, &same, 0, &one), NEWS_NONE);
    news_end(there);
    assert_int_equal(news_next(there, &same, 1000, &one), NEWS_OVER);
    news_free(here);
    news_free(there);
}

static void reports_a_gap_once(void **state)
{
    struct news *n = begin(0, 0);
    struct news_place p;
    struct news_item one;
    (void)state;
    news_now(n, &p);
    for (int64_t i = 0; i < MORE_THAN_KEPT; i++)
        bring(n, (int)(i % 2), i / 2);
    assert_int_equal(news_next(n, &p, 0, &one), NEWS_MISSED);
    assert_int_equal(news_next(n, &p, 0, &one), NEWS_ONE);
    assert_true(one.offset > 0);
    news_free(n);
}

static void rejects_malformed_positions(void **state)
{
    static const char *const rows[] = {"", ".", "1.", "1..2", "x", "1.x", "-1", "1 2"};
    struct news_place p;
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        assert_false(news_place_parse(rows[i], &p));
    assert_true(news_place_parse("0.12", &p));
    assert_int_equal(p.n, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(resumes_at_another_gateway),
                                       cmocka_unit_test(reports_a_gap_once),
                                       cmocka_unit_test(rejects_malformed_positions)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
