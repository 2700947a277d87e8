/* Handles the events of cs.events: creates invitations and queues deliveries.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "notifier_context.h"

/* What one event asks for; durable when it returns CS_OK. */
enum cs_rc events_apply(struct notifier *n, struct cs_db *db, const struct cs_event *e,
                        struct cs_arena *a, struct cs_err *err) CS_MUST_CHECK;

/* Whether an envelope says that it holds what nobody is told of. If that is a lie, nobody
 * would have been told either: so it needs no verifying. */
bool events_pass_by(struct cs_bytes envelope, struct cs_arena *a);
