/* Tests the alarms for persistent broker errors, against librdkafka's in-process mock cluster.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/kafka/kafka.h"

#include <cmocka.h>
#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>
#include <stdatomic.h>
#include <string.h>

enum { WAIT_MS = 30000, PRODUCE = 0, INIT_PRODUCER_ID = 22, MANY = 1000 };

struct cluster {
    rd_kafka_t *rk;
    rd_kafka_mock_cluster_t *mock;
    struct cs_kafka_options o;
    struct cs_kafka_producer *producer;
    struct cs_kafka_pulse *pulse;
};

static int begin(void **state)
{
    static struct cluster c;
    struct cs_err err = {0};
    char why[256];
    memset(&c, 0, sizeof(c));
    c.rk = rd_kafka_new(RD_KAFKA_PRODUCER, rd_kafka_conf_new(), why, sizeof(why));
    assert_non_null(c.rk);
    c.mock = rd_kafka_mock_cluster_new(c.rk, 1);
    assert_int_equal(rd_kafka_mock_topic_create(c.mock, "cs.events", 1, 1), 0);
    c.o = (struct cs_kafka_options){.bootstrap = rd_kafka_mock_cluster_bootstraps(c.mock),
                                    .client_id = "test",
                                    .message_timeout_ms = 5000};
    assert_ok(cs_kafka_producer_open(&c.o, &c.producer, &err), &err);
    assert_ok(cs_kafka_pulse_open(&c.o, &c.pulse, &err), &err);
    *state = &c;
    return 0;
}

static int end(void **state)
{
    struct cluster *c = *state;
    cs_kafka_producer_close(c->producer);
    cs_kafka_pulse_close(c->pulse);
    rd_kafka_mock_cluster_destroy(c->mock);
    rd_kafka_destroy(c->rk);
    return 0;
}

static void fail_requests(struct cluster *c, int16_t request, rd_kafka_resp_err_t e)
{
    rd_kafka_resp_err_t all[MANY];
    for (int i = 0; i < MANY; i++)
        all[i] = e;
    rd_kafka_mock_push_request_errors_array(c->mock, request, MANY, all);
}

struct sent {
    atomic_int answers;
    atomic_int rc;
};

static void on_delivery(void *ctx, enum cs_rc rc, int64_t offset, const char *detail)
{
    struct sent *s = ctx;
    (void)offset, (void)detail;
    atomic_store(&s->rc, (int)rc);
    atomic_fetch_add(&s->answers, 1);
}

static bool was_answered(void *ctx)
{
    return atomic_load(&((struct sent *)ctx)->answers) > 0;
}

/* Returns the error of the send call, or else the result of the delivery. */
static enum cs_rc send_one(struct cluster *c)
{
    struct sent s = {0};
    struct cs_err err = {0};
    const struct cs_bus_producer *out = cs_kafka_producer_port(c->producer);
    const struct cs_record r = {
        .topic = "cs.events", .key = cs_bytes_str("key"), .value = cs_bytes_str("value")};
    const enum cs_rc rc = out->send(out->self, &r, on_delivery, &s, &err);
    if (rc != CS_OK)
        return rc;
    assert_true(harness_wait(was_answered, &s, WAIT_MS));
    return (enum cs_rc)atomic_load(&s.rc);
}

static bool goes_through(void *ctx)
{
    return send_one(ctx) == CS_OK;
}

static bool alarmed(enum cs_kafka_alarm kind, const char *word)
{
    char why[256];
    return cs_kafka_alarmed(kind, why, sizeof(why)) && strstr(why, word) != NULL;
}

static bool is_refused(void *ctx)
{
    return send_one(ctx) == CS_RETRY && alarmed(CS_KAFKA_REFUSED, "cs.events");
}

static bool may_write_again(void *ctx)
{
    struct cluster *c = ctx;
    char why[256];
    cs_kafka_pulse_refused(c->pulse, 1000);
    return !cs_kafka_alarmed(CS_KAFKA_REFUSED, why, sizeof(why));
}

static void raises_alarm_until_write_permission_returns(void **state)
{
    struct cluster *c = *state;
    char why[256];
    assert_true(harness_wait(goes_through, c, WAIT_MS));
    assert_false(cs_kafka_alarmed(CS_KAFKA_REFUSED, why, sizeof(why)));
    fail_requests(c, PRODUCE, RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED);
    assert_true(harness_wait(is_refused, c, WAIT_MS));
    assert_false(may_write_again(c));
    assert_false(cs_kafka_alarmed(CS_KAFKA_FATAL, why, sizeof(why)));
    rd_kafka_mock_clear_request_errors(c->mock, PRODUCE);
    /* A daemon that is not ready gets no work, so the probe alone must clear the alarm. */
    assert_true(harness_wait(may_write_again, c, WAIT_MS));
    assert_true(harness_wait(goes_through, c, WAIT_MS));
}

static void recovers_from_one_sequence_error(void **state)
{
    struct cluster *c = *state;
    char why[256];
    assert_true(harness_wait(goes_through, c, WAIT_MS));
    rd_kafka_mock_push_request_errors(c->mock, PRODUCE, 1,
                                      RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert_rc(CS_RETRY, send_one(c));
    assert_true(harness_wait(goes_through, c, WAIT_MS));
    assert_false(cs_kafka_alarmed(CS_KAFKA_FATAL, why, sizeof(why)));
}

static bool is_fatal(void *ctx)
{
    return send_one(ctx) == CS_FATAL;
}

static void reports_persistent_fatal_error(void **state)
{
    struct cluster *c = *state;
    fail_requests(c, PRODUCE, RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert_true(harness_wait(is_fatal, c, WAIT_MS));
    assert_true(alarmed(CS_KAFKA_FATAL, "OUT_OF_ORDER_SEQUENCE_NUMBER"));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(raises_alarm_until_write_permission_returns),
        TEST(recovers_from_one_sequence_error),
        TEST(reports_persistent_fatal_error),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
