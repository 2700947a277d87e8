/* Copies decisions, cancellations and invitations from cs.events into the table 'activity'. These
 * events are already in the audit log; the copy makes them searchable by user and time. The first
 * run reads the whole topic, so requests from before the upgrade are included.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Copies the new events, and returns the milliseconds until the next call. It is the function of a
 * cs_periodic, whose context is the struct gateway. */
int64_t activity_follow_tick(void *gateway);
/* Starts the next call at once if 'e' is an event that is copied. */
void activity_follow_notify(struct gateway *g, const struct cs_event *e);
