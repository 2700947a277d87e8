/* Tests the Kafka implementation of port/bus.h: the contract suite, partition handover in a
 * consumer group, and broker failures.
 * Usage: ports_on_kafka BOOTSTRAP SERVER-SCRIPT
 * SPDX-License-Identifier: Apache-2.0 */
#include "contract/bus/suite.h"
#include "fresh_topic.h"
#include "harness/harness.h"

#include "base/clock.h"
#include "base/str.h"

#include <cmocka.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

enum { WAIT_MS = 60000, MESSAGE_TIMEOUT_MS = 3000, SESSION_MS = 6000, MEMBERS = 2, PARTITIONS = 2 };

static const char *bootstrap;
static const char *server;

static int begin(void **state)
{
    static struct kafka k;
    const struct cs_kafka_options o = {.bootstrap = bootstrap,
                                       .client_id = "test",
                                       .message_timeout_ms = MESSAGE_TIMEOUT_MS,
                                       .session_timeout_ms = SESSION_MS};
    fresh_topic(&k, &o, PARTITIONS);
    *state = &k;
    return 0;
}

static const struct cs_bus_consumer *open_kafka(void *ctx, const struct cs_bus_position *from,
                                                size_t n)
{
    struct kafka *k = ctx;
    struct cs_err err = {0};
    assert_ok(cs_kafka_consumer_assign(&k->o, from, n, &k->consumer, &err), &err);
    return cs_kafka_consumer_port(k->consumer);
}

static void close_kafka(void *ctx, const struct cs_bus_consumer *c)
{
    struct kafka *k = ctx;
    (void)c;
    cs_kafka_consumer_close(k->consumer);
}

static void kafka_meets_contract(void **state)
{
    struct kafka *k = *state;
    const struct bus_under_test b = {
        .out = k->out, .topic = k->topic, .ctx = k, .open = open_kafka, .close = close_kafka};
    bus_suite(&b);
}

/* --- groups -------------------------------------------------------------------------------------
 */

struct member {
    struct cs_kafka_consumer *c;
    const struct cs_bus_consumer *in;
    bool mine[PARTITIONS];
    int64_t next[PARTITIONS];
    int read;
};

static void assigned(void *ctx, struct cs_bus_position *p, size_t n)
{
    struct member *m = ctx;
    for (size_t i = 0; i < n; i++)
        m->mine[p[i].partition] = true;
}

static void revoked(void *ctx, const struct cs_bus_position *p, size_t n, bool lost)
{
    struct member *m = ctx;
    (void)lost;
    for (size_t i = 0; i < n; i++)
        m->mine[p[i].partition] = false;
}

static void join_group(struct kafka *k, struct member *m, const char *group)
{
    struct cs_err err = {0};
    struct cs_kafka_options o = k->o;
    const char *const topics[] = {k->topic};
    const struct cs_bus_rebalance rb = {.ctx = m, .assigned = assigned, .revoked = revoked};
    *m = (struct member){.read = 0};
    o.group = group;
    assert_ok(cs_kafka_consumer_join(&o, topics, 1, &rb, &m->c, &err), &err);
    m->in = cs_kafka_consumer_port(m->c);
}

/* Polls once, checks that the records are in order and without gaps, and commits them. */
static void read_some(struct member *m)
{
    static struct cs_record r[64];
    size_t n = 0;
    struct cs_err err = {0};
    assert_ok(m->in->poll(m->in->self, r, 64, 100, &n, &err), &err);
    for (size_t i = 0; i < n; i++) {
        assert_true(m->mine[r[i].partition]);
        assert_true(m->next[r[i].partition] == 0 || m->next[r[i].partition] == r[i].offset);
        m->next[r[i].partition] = r[i].offset + 1;
        m->read++;
        assert_ok(m->in->commit(m->in->self, r[i].topic, r[i].partition, r[i].offset + 1, &err),
                  &err);
    }
}

static void members_share_and_take_over_partitions(void **state)
{
    struct kafka *k = *state;
    struct member m[MEMBERS];
    const int64_t deadline = cs_monotonic_ms() + WAIT_MS;
    for (size_t i = 0; i < MEMBERS; i++)
        join_group(k, &m[i], k->topic);
    while (!(m[0].mine[0] + m[0].mine[1] == 1 && m[1].mine[0] + m[1].mine[1] == 1)) {
        assert_true(cs_monotonic_ms() < deadline);
        read_some(&m[0]);
        read_some(&m[1]);
    }
    assert_true(m[0].mine[0] != m[1].mine[0]);
    bus_send_some(k->out, k->topic, 0, 0, 20);
    bus_send_some(k->out, k->topic, 1, 0, 20);
    while (m[0].read < 20 || m[1].read < 20) {
        assert_true(cs_monotonic_ms() < deadline);
        read_some(&m[0]);
        read_some(&m[1]);
    }
    /* After one member leaves, the other continues exactly at the committed offset. */
    cs_kafka_consumer_close(m[0].c);
    bus_send_some(k->out, k->topic, 0, 20, 20);
    bus_send_some(k->out, k->topic, 1, 20, 20);
    while (m[1].read < 60) {
        assert_true(cs_monotonic_ms() < deadline);
        read_some(&m[1]);
    }
    assert_true(m[1].mine[0] && m[1].mine[1]);
    assert_int_equal(m[1].read, 60);
    cs_kafka_consumer_close(m[1].c);
}

/* --- broker failures -------------------------------------------------------------------------- */

struct in_doubt {
    atomic_int answers;
    atomic_int rc;
};

static void on_delivery(void *ctx, enum cs_rc rc, int64_t offset, const char *detail)
{
    struct in_doubt *d = ctx;
    (void)offset, (void)detail;
    atomic_store(&d->rc, rc);
    atomic_fetch_add(&d->answers, 1);
}

static bool was_answered(void *ctx)
{
    return atomic_load(&((struct in_doubt *)ctx)->answers) > 0;
}

static void control_server(const char *verb)
{
    CS_AUTO_BUF out = CS_BUF_INIT(65536);
    const char *const argv[] = {server, verb, NULL};
    assert_int_equal(harness_run(argv, &out), 0);
}

static bool accepts_records(void *ctx)
{
    struct kafka *k = ctx;
    struct in_doubt d = {0};
    const struct cs_record r = {
        .topic = k->topic, .partition = 1, .key = cs_bytes_str("key"), .value = cs_bytes_str("0")};
    return k->out->send(k->out->self, &r, on_delivery, &d, NULL) == CS_OK &&
           harness_wait(was_answered, &d, WAIT_MS) && atomic_load(&d.rc) == CS_OK;
}

static void reports_retry_when_broker_is_killed(void **state)
{
    struct kafka *k = *state;
    struct in_doubt d = {0};
    struct cs_err err = {0};
    int64_t low = 0;
    int64_t high = 0;
    const struct cs_record r = {
        .topic = k->topic, .partition = 0, .key = cs_bytes_str("key"), .value = cs_bytes_str("0")};
    bus_send_some(k->out, k->topic, 0, 0, 10);
    control_server("kill");
    assert_ok(k->out->send(k->out->self, &r, on_delivery, &d, &err), &err);
    assert_true(harness_wait(was_answered, &d, WAIT_MS));
    assert_int_equal(atomic_load(&d.rc), CS_RETRY);
    control_server("up");
    assert_true(harness_wait(accepts_records, k, WAIT_MS));
    /* The acknowledged records survived the crash. */
    const struct cs_bus_position all = {.topic = k->topic, .start = CS_BUS_BEGINNING};
    const struct cs_bus_consumer *c = open_kafka(k, &all, 1);
    assert_ok(c->watermarks(c->self, k->topic, 0, &low, &high, &err), &err);
    assert_true(low == 0 && high >= 10);
    close_kafka(k, c);
}

static bool waited_most_of_its_time(void *ctx)
{
    return cs_monotonic_ms() > *(const int64_t *)ctx + MESSAGE_TIMEOUT_MS * 3 / 4;
}

/* When a record times out, later records must fail too, even if they have time left. Otherwise
 * the audit log would have a gap in the sequence numbers of a producer session. */
static void fails_records_queued_behind_a_timeout(void **state)
{
    struct kafka *k = *state;
    struct in_doubt first = {0};
    struct in_doubt second = {0};
    struct cs_err err = {0};
    const struct cs_record r = {
        .topic = k->topic, .partition = 0, .key = cs_bytes_str("key"), .value = cs_bytes_str("0")};
    assert_true(accepts_records(k));
    control_server("freeze");
    int64_t sent_ms = cs_monotonic_ms();
    assert_ok(k->out->send(k->out->self, &r, on_delivery, &first, &err), &err);
    assert_true(harness_wait(waited_most_of_its_time, &sent_ms, WAIT_MS));
    assert_ok(k->out->send(k->out->self, &r, on_delivery, &second, &err), &err);
    assert_true(harness_wait(was_answered, &first, WAIT_MS));
    control_server("thaw");
    assert_true(harness_wait(was_answered, &second, WAIT_MS));
    assert_int_equal(atomic_load(&first.rc), CS_RETRY);
    assert_int_equal(atomic_load(&second.rc), CS_RETRY);
    assert_true(harness_wait(accepts_records, k, WAIT_MS));
}

static void reports_weak_topic(void **state)
{
    struct kafka *k = *state;
    struct cs_err err = {0};
    const struct cs_kafka_topic more = {.name = k->topic,
                                        .partitions = PARTITIONS + 1,
                                        .replication = 1,
                                        .min_insync = 1,
                                        .retention_ms = -1};
    const struct cs_kafka_topic missing = {
        .name = "missing", .partitions = 1, .replication = 1, .min_insync = 1, .retention_ms = -1};
    assert_rc(CS_INVALID, cs_kafka_topic_check(&k->o, &more, &err));
    assert_string_equal(err.code, "kafka.weak_topic");
    assert_non_null(strstr(err.msg, "partitions"));
    assert_rc(CS_NOT_FOUND, cs_kafka_topic_check(&k->o, &missing, &err));
}

int main(int argc, char **argv)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, fresh_topic_end)
    const struct CMUnitTest tests[] = {
        TEST(kafka_meets_contract),
        TEST(members_share_and_take_over_partitions),
        TEST(reports_weak_topic),
        TEST(fails_records_queued_behind_a_timeout),
        TEST(reports_retry_when_broker_is_killed),
    };
    if (argc != 3)
        return 64;
    bootstrap = argv[1];
    server = argv[2];
    return cmocka_run_group_tests(tests, NULL, NULL);
}
