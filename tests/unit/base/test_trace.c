/* Tests how trace context is parsed and propagated, and which spans reach the sink.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/trace.h"

#include <cmocka.h>
#include <string.h>

#define GOOD "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"

static struct cs_span last_span;
static char failure[32];
static unsigned n_spans;

static void record_span(void *ctx, const struct cs_span *s, const char *why)
{
    (void)ctx;
    last_span = *s;
    strncpy(failure, why == NULL ? "" : why, sizeof(failure) - 1);
    n_spans++;
}

static int on(void **state)
{
    (void)state;
    n_spans = 0;
    failure[0] = '\0';
    cs_trace_to(record_span, NULL);
    return 0;
}

static int off(void **state)
{
    (void)state;
    cs_trace_to(NULL, NULL);
    return 0;
}

static void ignores_malformed_traceparent(void **state)
{
    static const char *const bad[] = {"",
                                      "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-0",
                                      "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-012",
                                      "01-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
                                      "00-4BF92F3577B34DA6A3CE929D0E0E4736-00f067aa0ba902b7-01",
                                      "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
                                      "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01",
                                      "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-0g",
                                      "00_4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
                                      "00-4bf92f3577b34da6a3ce929d0e0e4736_00f067aa0ba902b7-01",
                                      "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7_01"};
    char out[CS_TRACEPARENT];
    (void)state;
    assert_true(cs_traceparent_valid(GOOD));
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
        assert_false(cs_traceparent_valid(bad[i]));
        struct cs_span s = cs_span_begin(CS_SPAN_CONSUMER, "x", bad[i]);
        cs_span_traceparent(&s, out);
        assert_string_equal(out, "");
        cs_span_end(&s, NULL);
    }
    assert_int_equal(n_spans, 0);
}

static void span_is_child_of_traceparent(void **state)
{
    char out[CS_TRACEPARENT];
    (void)state;
    struct cs_span s = cs_span_begin(CS_SPAN_CONSUMER, "signing", GOOD);
    struct cs_span child = cs_span_child(&s, "key");
    cs_span_traceparent(&s, out);
    assert_true(cs_traceparent_valid(out));
    assert_memory_equal(out, GOOD, 36); /* the same trace */
    assert_string_not_equal(out, GOOD);
    cs_span_end(&child, "tsa.unreachable");
    assert_string_equal(last_span.parent, s.id);
    assert_string_equal(failure, "tsa.unreachable");
    cs_span_end(&s, NULL);
    assert_string_equal(last_span.trace, "4bf92f3577b34da6a3ce929d0e0e4736");
    assert_string_equal(last_span.parent, "00f067aa0ba902b7");
    assert_true(last_span.ended_us >= last_span.began_us);
    assert_string_equal(failure, "");
    cs_span_end(&s, NULL);
    assert_int_equal(n_spans, 2);
}

static void only_a_server_begins_a_trace(void **state)
{
    (void)state;
    struct cs_span s = cs_span_begin(CS_SPAN_SERVER, "submit", NULL);
    cs_span_end(&s, NULL);
    assert_int_equal(n_spans, 1);
    assert_string_equal(last_span.parent, "");
    assert_int_equal(strlen(last_span.trace), 32);
    struct cs_span other = cs_span_begin(CS_SPAN_CONSUMER, "leaf", "");
    cs_span_end(&other, NULL);
    assert_int_equal(n_spans, 1);
}

static void propagates_unsampled_context_without_recording(void **state)
{
    static const char unsampled[] = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-02";
    char out[CS_TRACEPARENT];
    (void)state;
    struct cs_span s = cs_span_begin(CS_SPAN_SERVER, "submit", unsampled);
    struct cs_span child = cs_span_child(&s, "key");
    cs_span_traceparent(&s, out);
    assert_string_equal(out, unsampled);
    cs_span_end(&child, NULL);
    cs_span_end(&s, NULL);
    assert_int_equal(n_spans, 0);
}

static void propagates_context_without_sink(void **state)
{
    char out[CS_TRACEPARENT];
    off(state);
    assert_false(cs_tracing());
    struct cs_span s = cs_span_begin(CS_SPAN_SERVER, "submit", GOOD);
    cs_span_traceparent(&s, out);
    assert_string_equal(out, GOOD);
    struct cs_span none = cs_span_begin(CS_SPAN_SERVER, "submit", NULL);
    cs_span_traceparent(&none, out);
    assert_string_equal(out, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(ignores_malformed_traceparent, on, off),
        cmocka_unit_test_setup_teardown(span_is_child_of_traceparent, on, off),
        cmocka_unit_test_setup_teardown(only_a_server_begins_a_trace, on, off),
        cmocka_unit_test_setup_teardown(propagates_unsampled_context_without_recording, on, off),
        cmocka_unit_test_setup_teardown(propagates_context_without_sink, on, off)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
