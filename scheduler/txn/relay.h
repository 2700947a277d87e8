/* Sends the rows of the outbox table to Kafka, in order and at least once. A row is deleted
 * after all in-sync replicas have it. Only the scheduler's main thread uses this module.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "sched_context.h"

/* Waits until the rows sent earlier are acknowledged, then sends the new rows of the owned
 * partitions without waiting for them. After CS_RETRY, the next call resends the unacknowledged
 * rows. */
enum cs_rc relay_send(struct sched *s, struct cs_err *err) CS_MUST_CHECK;
/* Deletes the acknowledged rows in the current batch's transaction. It does not wait for Kafka, and
 * does nothing within 20 ms of the last deletion. */
enum cs_rc relay_delete_acknowledged(struct sched *s, struct cs_err *err) CS_MUST_CHECK;
/* Reports the end of a transaction, so that the relay knows whether its deletions were
 * committed. Call it after every batch's transaction. */
void relay_ended(struct sched *s, bool committed);

/* Returns whether relay_run has work to do. */
bool relay_is_busy(const struct sched *s);
/* Sends all rows, waits for their acknowledgment and deletes them. After CS_OK the outbox of the
 * owned partitions is empty. */
enum cs_rc relay_run(struct sched *s, struct cs_err *err) CS_MUST_CHECK;
/* Waits for the rows in flight, deletes the acknowledged ones if the database is available, and
 * resets the relay. Call it when partitions are reassigned and at shutdown. */
void relay_stop(struct sched *s);
