/* Tests the Prometheus output: families, series, histograms and label values that clients supply.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/metric.h"

#include <cmocka.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

enum { CALLS, HELD, TOOK, CPU };

static struct cs_metric families[] = {
    [CALLS] = {"t_calls_total", CS_COUNTER, {"route", "status"}, "Calls.", NULL},
    [HELD] = {"t_held", CS_GAUGE, {NULL}, "Held.", NULL},
    [TOOK] = {"t_took_seconds", CS_SECONDS, {"lane"}, "Took.", NULL},
    [CPU] = {"t_cpu_seconds_total", CS_COUNTER_SECONDS, {NULL}, "CPU.", NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};

static const char *page(struct cs_metric *m)
{
    static char text[1 << 16];
    CS_AUTO_BUF out = CS_BUF_INIT(sizeof(text) - 1);
    struct cs_metric *const tables[] = {m, NULL};
    assert_int_equal(cs_metrics_write(tables, &out, NULL), CS_OK);
    memcpy(text, out.ptr, out.len);
    text[out.len] = '\0';
    return text;
}

static void has_line(const char *text, const char *line)
{
    char with[256];
    snprintf(with, sizeof(with), "%s\n", line);
    const char *at = strstr(text, with);
    if (at == NULL || (at != text && at[-1] != '\n'))
        fail_msg("no line '%s' in:\n%s", line, text);
}

static void exports_name_type_and_value(void **state)
{
    (void)state;
    cs_metric_add(&families[CALLS], CS_LABEL2("submit", "2xx"), 2);
    cs_metric_add(&families[CALLS], CS_LABEL2("submit", "2xx"), 1);
    cs_metric_add(&families[CALLS], CS_LABEL2("submit", "5xx"), 0);
    cs_metric_set(&families[HELD], CS_NO_LABEL, 7);
    cs_metric_add(&families[HELD], CS_NO_LABEL, -2);
    cs_metric_set(&families[CPU], CS_NO_LABEL, 1250000);
    const char *text = page(families);
    has_line(text, "# HELP t_calls_total Calls.");
    has_line(text, "# TYPE t_calls_total counter");
    has_line(text, "t_calls_total{route=\"submit\",status=\"2xx\"} 3");
    has_line(text, "t_calls_total{route=\"submit\",status=\"5xx\"} 0");
    has_line(text, "t_held 5");
    has_line(text, "t_cpu_seconds_total 1.25");
}

static void a_histogram_is_cumulative(void **state)
{
    (void)state;
    cs_metric_observe(&families[TOOK], CS_LABEL("fast"), 1000);
    cs_metric_observe(&families[TOOK], CS_LABEL("fast"), 1001);
    cs_metric_observe(&families[TOOK], CS_LABEL("fast"), 400000000);
    cs_metric_observe(&families[TOOK], CS_LABEL("fast"), -5); /* the clock was set back */
    const char *text = page(families);
    has_line(text, "t_took_seconds_bucket{lane=\"fast\",le=\"0.001\"} 2");
    has_line(text, "t_took_seconds_bucket{lane=\"fast\",le=\"0.0025\"} 3");
    has_line(text, "t_took_seconds_bucket{lane=\"fast\",le=\"300\"} 3");
    has_line(text, "t_took_seconds_bucket{lane=\"fast\",le=\"+Inf\"} 4");
    has_line(text, "t_took_seconds_sum{lane=\"fast\"} 400.002001");
    has_line(text, "t_took_seconds_count{lane=\"fast\"} 4");
}

static void escapes_label_values(void **state)
{
    (void)state;
    cs_metric_add(&families[CALLS], CS_LABEL2("a\"} 1\nt_held 0", "\\"), 1);
    has_line(page(families), "t_calls_total{route=\"a\\\"} 1\\nt_held 0\",status=\"\\\\\"} 1");
}

static void limits_series_per_family(void **state)
{
    static struct cs_metric many[] = {{"t_many_total", CS_COUNTER, {"who"}, "Many.", NULL},
                                      {NULL, CS_GAUGE, {NULL}, NULL, NULL}};
    size_t lines = 0;
    char who[64];
    (void)state;
    for (int i = 0; i < 1000; i++) {
        snprintf(who, sizeof(who), "%d", i);
        cs_metric_add(&many[0], CS_LABEL(who), 1);
    }
    const char *text = page(many);
    for (const char *at = text; (at = strchr(at, '\n')) != NULL; at++)
        lines++;
    assert_int_equal(lines, 2 + 128 + 1);
    has_line(text, "t_many_total{who=\"other\"} 872");
}

static void omits_dropped_series(void **state)
{
    static struct cs_metric lag[] = {{"t_lag", CS_GAUGE, {"topic"}, "Lag.", NULL},
                                     {NULL, CS_GAUGE, {NULL}, NULL, NULL}};
    (void)state;
    cs_metric_set(&lag[0], CS_LABEL("mine"), 3);
    cs_metric_set(&lag[0], CS_LABEL("not mine"), 4);
    cs_metric_drop(&lag[0], CS_LABEL("not mine"));
    cs_metric_drop(&lag[0], CS_LABEL("never was"));
    assert_null(strstr(page(lag), "not mine"));
    assert_null(strstr(page(lag), "never was"));
    cs_metric_set(&lag[0], CS_LABEL("not mine"), 5);
    has_line(page(lag), "t_lag{topic=\"not mine\"} 5");
    has_line(page(lag), "t_lag{topic=\"mine\"} 3");
}

static void *count_many(void *arg)
{
    char who[8];
    for (int i = 0; i < 10000; i++) {
        snprintf(who, sizeof(who), "%d", i % 50);
        cs_metric_add(arg, CS_LABEL(who), 1);
    }
    return NULL;
}

static void counts_concurrent_updates(void **state)
{
    static struct cs_metric raced[] = {{"t_raced_total", CS_COUNTER, {"who"}, "Raced.", NULL},
                                       {NULL, CS_GAUGE, {NULL}, NULL, NULL}};
    pthread_t threads[8];
    (void)state;
    for (size_t i = 0; i < 8; i++)
        assert_int_equal(pthread_create(&threads[i], NULL, count_many, &raced[0]), 0);
    for (size_t i = 0; i < 8; i++)
        pthread_join(threads[i], NULL);
    const char *text = page(raced);
    for (int i = 0; i < 50; i++) {
        char line[64];
        snprintf(line, sizeof(line), "t_raced_total{who=\"%d\"} 1600", i);
        has_line(text, line);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(exports_name_type_and_value), cmocka_unit_test(a_histogram_is_cumulative),
        cmocka_unit_test(escapes_label_values),        cmocka_unit_test(limits_series_per_family),
        cmocka_unit_test(omits_dropped_series),        cmocka_unit_test(counts_concurrent_updates)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
