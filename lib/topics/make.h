/* Creates or updates one Kafka topic to match topics.yaml.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"

/* Creates the topic 't', or adds partitions and changes settings where that is allowed. Then
 * waits until the brokers show the result. Writes a description of the changes to 'changes', or
 * "" if there were none. Returns CS_CONFLICT ("kafka.partitions") if the number of partitions
 * cannot be changed; the settings are still updated in that case. */
enum cs_rc cs_topics_make(const struct cs_kafka_options *o, const struct cs_kafka_topic *t,
                          char *changes, size_t size, struct cs_err *err) CS_MUST_CHECK;
