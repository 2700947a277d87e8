/* Implements struct leaves_bus on the cs.audit topic of a real Kafka cluster.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "topic_leaves.h"

/* The Kafka clients that are used to read cs.audit. The caller sets 'kafka' and 'producer'. */
struct audit_topic {
    const struct cs_kafka_options *kafka;
    struct cs_kafka_producer *producer; /* used to query the end offset */
    struct cs_kafka_consumer *consumer; /* at most one is open at a time */
};

/* Returns a bus that reads through 't', which must outlive it. */
struct leaves_bus audit_topic_bus(struct audit_topic *t);
