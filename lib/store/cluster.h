/* Records which Kafka cluster the offsets in MariaDB belong to. The first daemon that checks
 * stores its cluster's id. Daemons refuse any other cluster until countersign-recover has
 * restored its content.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"

/* Stores 'id' if the database has no cluster id yet. Returns CS_CONFLICT "kafka.replaced" if it
 * has a different one. A database that has not been migrated passes the check. Returns CS_RETRY
 * as cs_db_query() does. */
enum cs_rc cs_cluster_check(struct cs_db *db, const char *id, struct cs_err *err) CS_MUST_CHECK;
/* Like cs_cluster_check(), but stores nothing. */
enum cs_rc cs_cluster_compare(struct cs_db *db, const char *id, struct cs_err *err) CS_MUST_CHECK;
/* Like cs_cluster_check(), with the id of the cluster that 'kafka' connects to. Also returns
 * "kafka.replaced" if the cluster is empty although the database has offsets. Returns CS_RETRY
 * while Kafka is unavailable. */
enum cs_rc cs_cluster_same(struct cs_db *db, const struct cs_kafka_options *kafka,
                           struct cs_err *err) CS_MUST_CHECK;
/* Replaces the stored cluster id. */
enum cs_rc cs_cluster_set(struct cs_db *db, const char *id, struct cs_err *err) CS_MUST_CHECK;

/* Sets *out to true if the partition's jobs were lost with a Kafka cluster. The scheduler that
 * owns the partition must then send the unanswered jobs again. */
enum cs_rc cs_cluster_jobs_lost(struct cs_db *db, int partition, bool *out,
                                struct cs_err *err) CS_MUST_CHECK;
/* Clears the partition's lost-jobs flag. Call this in the transaction that sends the jobs again. */
enum cs_rc cs_cluster_jobs_repeated(struct cs_db *db, int partition,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Sets the partition's lost-jobs flag. countersign-recover calls this. */
enum cs_rc cs_cluster_lose_jobs(struct cs_db *db, int partition, struct cs_err *err) CS_MUST_CHECK;
