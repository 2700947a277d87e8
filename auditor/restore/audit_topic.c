/* Opens a Kafka consumer on cs.audit; see audit_topic.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_topic.h"

static const char topic[] = "cs.audit";

static enum cs_rc end_offset(void *ctx, int64_t *out, struct cs_err *err)
{
    const struct audit_topic *t = ctx;
    return cs_kafka_producer_end(t->producer, topic, 0, out, err);
}

/* Continues at the first record that still exists. The reader notices by itself that the start
 * of the topic was deleted. */
static bool skip_lost_records(void *ctx, const struct cs_kafka_lost *what)
{
    (void)ctx;
    (void)what;
    return true;
}

static enum cs_rc open_at(void *ctx, int64_t from, const struct cs_bus_consumer **out,
                          struct cs_err *err)
{
    struct audit_topic *t = ctx;
    struct cs_kafka_options k = *t->kafka;
    const struct cs_bus_position p = {
        .topic = topic, .partition = 0, .start = CS_BUS_OFFSET, .offset = from};
    k.lost = skip_lost_records;
    CS_TRY(cs_kafka_consumer_assign(&k, &p, 1, &t->consumer, err));
    *out = cs_kafka_consumer_port(t->consumer);
    return CS_OK;
}

static void close_consumer(void *ctx, const struct cs_bus_consumer *c)
{
    struct audit_topic *t = ctx;
    (void)c;
    cs_kafka_consumer_freep(&t->consumer);
}

struct leaves_bus audit_topic_bus(struct audit_topic *t)
{
    return (struct leaves_bus){
        .ctx = t, .end = end_offset, .open = open_at, .close = close_consumer};
}
