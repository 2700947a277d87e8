/* Tests the figures that `countersign top` computes from two readings of metrics.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "ops/scrape.h"

#include <cmocka.h>
#include <string.h>

static struct scrape before;
static struct scrape now;

static void read_into(struct scrape *s, int64_t at_ms, size_t target, const char *page)
{
    s->at_ms = at_ms;
    s->up[target] = true;
    assert_int_equal(scrape_page(s, target, cs_bytes_str(page), NULL), CS_OK);
}

static int fresh(void **state)
{
    (void)state;
    scrape_done(&before);
    scrape_done(&now);
    scrape_init(&before);
    scrape_init(&now);
    return 0;
}

static void near(double have, double want)
{
    if (have < want - 0.0001 || have > want + 0.0001)
        fail_msg("%f, expected %f", have, want);
}

static void rates_are_sums_over_daemons(void **state)
{
    (void)state;
    read_into(&before, 1000, 0, "calls_total{status=\"2xx\"} 10\ncalls_total{status=\"5xx\"} 1\n");
    read_into(&before, 1000, 1, "calls_total{status=\"2xx\"} 100\n");
    read_into(&now, 3000, 0, "calls_total{status=\"2xx\"} 16\ncalls_total{status=\"5xx\"} 2\n");
    read_into(&now, 3000, 1, "calls_total{status=\"2xx\"} 104\n");
    near(scrape_rate(&before, &now, "calls_total", NULL), 5.5);
    near(scrape_rate(&before, &now, "calls_total", "status=\"5xx\""), 0.5);
    near(scrape_sum(&now, "calls_total", NULL), 122);
    near(scrape_max(&now, "calls_total", NULL), 104);
    near(scrape_of(&now, 1, "calls_total", NULL), 104);
    near(scrape_of(&now, 1, "other_total", NULL), -1);
}

static void restart_gives_no_negative_rate(void **state)
{
    (void)state;
    read_into(&before, 0, 0, "calls_total 1000\n");
    read_into(&now, 2000, 0, "calls_total 6\n");
    near(scrape_rate(&before, &now, "calls_total", NULL), 3);
}

/* If a daemon was down at the first reading, its lifetime total must not count as an increase. */
static void newly_reachable_daemon_has_no_rate(void **state)
{
    (void)state;
    before.at_ms = 0;
    read_into(&now, 1000, 0, "calls_total 1000\nt_seconds_bucket{le=\"1\"} 4\n");
    near(scrape_rate(&before, &now, "calls_total", NULL), 0);
    near(scrape_quantile(&before, &now, "t_seconds", NULL, 0.5), -1);
}

static void quantiles_cover_new_observations(void **state)
{
    static const char first[] = "t_seconds_bucket{lane=\"a\",le=\"0.1\"} 1000\n"
                                "t_seconds_bucket{lane=\"a\",le=\"1\"} 1000\n"
                                "t_seconds_bucket{lane=\"a\",le=\"+Inf\"} 1000\n";
    static const char second[] = "t_seconds_bucket{lane=\"a\",le=\"0.1\"} 1001\n"
                                 "t_seconds_bucket{lane=\"a\",le=\"1\"} 1010\n"
                                 "t_seconds_bucket{lane=\"a\",le=\"+Inf\"} 1010\n"
                                 "t_seconds_bucket{lane=\"b\",le=\"0.1\"} 90\n"
                                 "t_seconds_bucket{lane=\"b\",le=\"1\"} 90\n"
                                 "t_seconds_bucket{lane=\"b\",le=\"+Inf\"} 91\n";
    (void)state;
    read_into(&before, 0, 0, first);
    read_into(&now, 1000, 0, second);
    near(scrape_quantile(&before, &now, "t_seconds", "lane=\"a\"", 0.5), 1);
    near(scrape_quantile(&before, &now, "t_seconds", "lane=\"a\"", 0.1), 0.1);
    near(scrape_quantile(&before, &now, "t_seconds", NULL, 0.5), 0.1);
    near(scrape_quantile(&before, &now, "t_seconds", NULL, 1), 1); /* +Inf maps to the last bound */
    near(scrape_quantile(&now, &now, "t_seconds", NULL, 0.5), -1);
}

static void parses_labels_and_skips_malformed_lines(void **state)
{
    char value[32];
    (void)state;
    read_into(&now, 0, 0,
              "# HELP x x\nlag{topic=\"a\\\"},b\",partition=\"3\"} 7\nlag{nottopic=\"no\"} 1\n"
              "lag{open=\"\nno_value\nnan NaN\ntime 1 1700000000\n");
    assert_int_equal(now.n, 3);
    scrape_label(&now.samples[0], "partition", value, sizeof(value));
    assert_string_equal(value, "3");
    scrape_label(&now.samples[0], "topic", value, sizeof(value));
    assert_string_equal(value, "a\\\"},b");
    scrape_label(&now.samples[1], "topic", value, sizeof(value));
    assert_string_equal(value, "");
    scrape_label(&now.samples[0], "topic", value, 3);
    assert_string_equal(value, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(rates_are_sums_over_daemons, fresh),
        cmocka_unit_test_setup(restart_gives_no_negative_rate, fresh),
        cmocka_unit_test_setup(newly_reachable_daemon_has_no_rate, fresh),
        cmocka_unit_test_setup(quantiles_cover_new_observations, fresh),
        cmocka_unit_test_setup(parses_labels_and_skips_malformed_lines, fresh)};
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    scrape_done(&before);
    scrape_done(&now);
    return failed;
}
