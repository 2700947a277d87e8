/* Implements the contract tests for port/bus.h; see suite.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "contract/bus/suite.h"

#include "base/clock.h"
#include "base/mem.h"
#include "harness/harness.h"

#include <cmocka.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SOME = 50, WAIT_MS = 20000, TOO_LARGE = 3 << 20 };

struct answers {
    atomic_int ok;
    atomic_int other;
    atomic_int last; /* enum cs_rc */
    int64_t offsets[4096];
};

static void answered(void *ctx, enum cs_rc rc, int64_t offset, const char *detail)
{
    struct answers *a = ctx;
    (void)detail;
    atomic_store(&a->last, rc);
    if (rc == CS_OK)
        a->offsets[atomic_fetch_add(&a->ok, 1)] = offset;
    else
        atomic_fetch_add(&a->other, 1);
}

struct expected {
    struct answers *a;
    int n;
};

static bool all_answered(void *ctx)
{
    const struct expected *e = ctx;
    return atomic_load(&e->a->ok) + atomic_load(&e->a->other) >= e->n;
}

void bus_send_some(const struct cs_bus_producer *out, const char *topic, int partition, int from,
                   int n)
{
    static struct answers a;
    struct cs_err err = {0};
    memset(&a, 0, sizeof(a));
    for (int i = 0; i < n; i++) {
        char value[32];
        const int len = snprintf(value, sizeof(value), "%d", from + i);
        const struct cs_record r = {.topic = topic,
                                    .partition = partition,
                                    .key = cs_bytes_str("key"),
                                    .value = cs_bytes(value, (size_t)len)};
        assert_ok(out->send(out->self, &r, answered, &a, &err), &err);
    }
    struct expected e = {.a = &a, .n = n};
    assert_true(harness_wait(all_answered, &e, WAIT_MS));
    assert_int_equal(atomic_load(&a.other), 0);
    for (int i = 1; i < n; i++)
        assert_int_equal(a.offsets[i], a.offsets[i - 1] + 1); /* in sending order */
}

/* Reads until 'n' records have arrived or time runs out, and returns their number. Checks their
 * order, offsets and values. */
static int read_all(const struct cs_bus_consumer *c, int partition, int64_t offset, int first,
                    int n)
{
    static struct cs_record records[SOME];
    const int64_t end = cs_monotonic_ms() + (n > 0 ? WAIT_MS : 1000);
    int got = 0;
    while (cs_monotonic_ms() < end && (got < n || n == 0)) {
        size_t some = 0;
        struct cs_err err = {0};
        assert_ok(c->poll(c->self, records, SOME, 200, &some, &err), &err);
        for (size_t i = 0; i < some; i++, got++) {
            assert_int_equal(records[i].partition, partition);
            assert_int_equal(records[i].offset, offset + got);
            assert_true(cs_bytes_eq(records[i].key, cs_bytes_str("key")));
            char digits[16] = "";
            assert_true(records[i].value.len < sizeof(digits));
            memcpy(digits, records[i].value.ptr, records[i].value.len);
            assert_int_equal(strtol(digits, NULL, 10), first + got);
            assert_true(records[i].timestamp_ms > 0);
        }
    }
    return got;
}

static int read_from(const struct bus_under_test *b, const struct cs_bus_position *from, int first,
                     int n)
{
    const struct cs_bus_consumer *c = b->open(b->ctx, from, 1);
    const int64_t offset = from->start == CS_BUS_OFFSET ? from->offset : first;
    const int got = read_all(c, from->partition, offset, first, n);
    b->close(b->ctx, c);
    return got;
}

static void reports_partition_count(const struct bus_under_test *b)
{
    struct cs_err err = {0};
    int n = 0;
    assert_ok(b->out->partitions(b->out->self, b->topic, &n, &err), &err);
    assert_int_equal(n, 2);
    assert_rc(CS_NOT_FOUND, b->out->partitions(b->out->self, "no-such-topic", &n, &err));
}

static void reads_acknowledged_records_in_order(const struct bus_under_test *b)
{
    bus_send_some(b->out, b->topic, 0, 0, 3 * SOME);
    const struct cs_bus_position all = {.topic = b->topic, .start = CS_BUS_BEGINNING};
    assert_int_equal(read_from(b, &all, 0, 3 * SOME), 3 * SOME);
    const struct cs_bus_position other = {
        .topic = b->topic, .partition = 1, .start = CS_BUS_BEGINNING};
    assert_int_equal(read_from(b, &other, 0, 0), 0);
}

static void starts_reading_at_given_position(const struct bus_under_test *b)
{
    const struct cs_bus_position middle = {
        .topic = b->topic, .start = CS_BUS_OFFSET, .offset = SOME};
    assert_int_equal(read_from(b, &middle, SOME, 2 * SOME), 2 * SOME);
    const struct cs_bus_position end = {.topic = b->topic, .start = CS_BUS_END};
    const struct cs_bus_consumer *c = b->open(b->ctx, &end, 1);
    struct cs_err err = {0};
    int64_t low = -1;
    int64_t high = -1;
    assert_ok(c->watermarks(c->self, b->topic, 0, &low, &high, &err), &err);
    assert_int_equal(low, 0);
    assert_int_equal(high, 3 * SOME);
    /* The end was fixed when the consumer opened. */
    bus_send_some(b->out, b->topic, 0, 3 * SOME, SOME);
    assert_int_equal(read_all(c, 0, 3 * SOME, 3 * SOME, SOME), SOME);
    assert_ok(c->seek(c->self, b->topic, 0, 7, &err), &err);
    assert_int_equal(read_all(c, 0, 7, 7, 4 * SOME - 7), 4 * SOME - 7);
    b->close(b->ctx, c);
}

/* Only the oversized record is rejected. The next record is delivered. */
static void rejects_oversized_record(const struct bus_under_test *b)
{
    static struct answers a;
    struct cs_err err = {0};
    memset(&a, 0, sizeof(a));
    CS_CLEANUP(cs_free_voidp) uint8_t *bytes = cs_calloc(1, TOO_LARGE);
    assert_non_null(bytes);
    const struct cs_record r = {
        .topic = b->topic, .partition = 1, .value = cs_bytes(bytes, TOO_LARGE)};
    enum cs_rc rc = b->out->send(b->out->self, &r, answered, &a, &err);
    if (rc == CS_OK) {
        struct expected e = {.a = &a, .n = 1};
        assert_true(harness_wait(all_answered, &e, WAIT_MS));
        rc = (enum cs_rc)atomic_load(&a.last);
    }
    assert_rc(CS_LIMIT, rc);
    bus_send_some(b->out, b->topic, 1, 0, 1);
}

void bus_suite(const struct bus_under_test *b)
{
    reports_partition_count(b);
    reads_acknowledged_records_in_order(b);
    starts_reading_at_given_position(b);
    rejects_oversized_record(b);
}
