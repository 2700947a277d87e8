/* Handles the assignment and revocation of partitions by the consumer group.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "sched_context.h"

/* Claims a new epoch for the partition and sets the offset at which to start. Returns CS_RETRY if
 * the database is unavailable. */
enum cs_rc owners_take(struct sched *s, struct cs_bus_position *p,
                       struct cs_err *err) CS_MUST_CHECK;
/* Handles newly assigned partitions for the consumer. 'ctx' is the scheduler. */
void owners_assigned(void *ctx, struct cs_bus_position *p, size_t n);
/* Handles revoked or lost partitions for the consumer. 'ctx' is the scheduler. */
void owners_revoked(void *ctx, const struct cs_bus_position *p, size_t n, bool lost);
