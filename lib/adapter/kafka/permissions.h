/* Tests what the brokers allow this client to do. No function writes a record, creates a topic,
 * joins a consumer group or commits an offset. Each returns CS_OK, CS_DENIED if the ACLs forbid the
 * operation, or another error if the brokers gave no decision within 'timeout_ms'.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"

/* Tests writing, with a request that the protocol requires an authorizing broker to reject. */
enum cs_rc cs_kafka_may_write(const struct cs_kafka_options *o, const char *topic, int timeout_ms,
                              struct cs_err *err) CS_MUST_CHECK;
/* Tests reading, with a fetch at the end of partition 0. */
enum cs_rc cs_kafka_may_read(const struct cs_kafka_options *o, const char *topic, int timeout_ms,
                             struct cs_err *err) CS_MUST_CHECK;
/* Tests reading the committed offset of 'group' for 'topic'. A client that may join the group
 * always passes. So does one that may only describe the group. */
enum cs_rc cs_kafka_may_use_group(const struct cs_kafka_options *o, const char *group,
                                  const char *topic, int timeout_ms,
                                  struct cs_err *err) CS_MUST_CHECK;
