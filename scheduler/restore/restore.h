/* Brings a restored database up to date with cs.events.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "sched_context.h"

/* Replays the partition's events that the database lacks. Events that Kafka already has are not
 * sent again. Each call uses the newest trust registry. After CS_RETRY the caller tries again. */
enum cs_rc restore_run(struct sched *s, int partition, struct cs_err *err) CS_MUST_CHECK;
