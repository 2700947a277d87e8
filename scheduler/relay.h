/* Outbox to Kafka: in order, at least once; a row goes when every in-sync replica has it. Of the
 * scheduler's one thread. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "scheduler.h"

/* Sends the new rows of owned partitions once those before them are acknowledged, and returns while
 * they are on their way. CS_RETRY: what was not acknowledged is sent again the next time. */
enum cs_rc relay_send(struct sched *s, struct cs_err *err) CS_MUST_CHECK;
/* In a batch's transaction: removes rows that were acknowledged, and waits for none. */
enum cs_rc relay_forget(struct sched *s, struct cs_err *err) CS_MUST_CHECK;
/* That transaction, or any other, has ended. */
void relay_ended(struct sched *s, bool committed);

/* Whether relay_run has anything to do. */
bool relay_is_busy(const struct sched *s);
/* All of it: the outbox of owned partitions is empty on CS_OK. */
enum cs_rc relay_run(struct sched *s, struct cs_err *err) CS_MUST_CHECK;
/* Partitions change hands, or the scheduler ends: waits for what is on its way, removes what
 * arrived if the database answers, and remembers nothing. */
void relay_stop(struct sched *s);
