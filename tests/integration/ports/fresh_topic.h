/* Gives each test its own topic and a producer on a real Kafka.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"

struct kafka {
    char topic[64];
    struct cs_kafka_options o;
    struct cs_kafka_producer *producer;
    const struct cs_bus_producer *out;
    struct cs_kafka_consumer *consumer; /* opened and closed by the test */
};

/* Creates a topic with unlimited retention, and waits until the broker reports it. */
void make_topic(const struct cs_kafka_options *o, const char *name, int partitions);
/* Fills *k with a new, randomly named topic and a producer. 'o' configures the producer and the
 * test's consumers. */
void fresh_topic(struct kafka *k, const struct cs_kafka_options *o, int partitions);
/* A cmocka teardown function that closes the producer. *state is the struct kafka. */
int fresh_topic_end(void **state);
