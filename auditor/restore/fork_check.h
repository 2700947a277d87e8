/* Checks at startup that the log directory contains everything that was ever published. With an
 * older directory the auditor would read the same records again in a different order, and the
 * log would fork.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "log/store.h"
#include "topic_leaves.h"

/* Compares the directory with the end of cs.audit, and sets state.republished to where the topic
 * ends. If 'audited' is not NULL, sets it to the number of leaves on cs.audit. Returns CS_FATAL
 * if the topic has leaves that the directory lacks ("auditor.behind") or different ones
 * ("auditor.forked"); the message gives the remedy. Returns CS_RETRY if Kafka is unavailable. */
enum cs_rc fork_check(const struct leaves_bus *bus, struct store *store, uint64_t *audited,
                      struct cs_err *err) CS_MUST_CHECK;

/* A callback that sets *end to the current end offset of a partition. */
typedef enum cs_rc partition_end(void *ctx, const char *topic, int partition, int64_t *end,
                                 struct cs_err *err);
/* Like fork_check(), but also checks the id of the Kafka cluster and stores it in the state. A
 * cluster other than the stored one is accepted only if it was filled from this log: all leaves
 * are on cs.audit, and no partition ends before the log's offset. Otherwise returns CS_FATAL
 * ("kafka.replaced"). */
enum cs_rc fork_check_kafka(const struct leaves_bus *bus, partition_end *end, void *ctx,
                            const char *cluster, struct store *store,
                            struct cs_err *err) CS_MUST_CHECK;
/* Returns CS_FATAL ("kafka.replaced") if the state's offsets belong to another cluster. */
enum cs_rc fork_check_cluster(const struct state *s, const char *cluster,
                              struct cs_err *err) CS_MUST_CHECK;
