/* Publishes the stored activity entries as ActivityRecorded events, which the auditor appends to
 * the audit log. Any gateway may publish any entry, at least once.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "rows.h"

/* Returns the Kafka key of an entry's event: the actor of a download, and otherwise the subject. An
 * entry without either has the key "activity". */
const char *activity_event_key(enum cs_activity_type type, const char *subject_id,
                               const char *actor_id);

/* Publishes the entries that are due, and returns the milliseconds until the next call. It is the
 * function of a cs_periodic, whose context is the struct gateway. */
int64_t activity_publish_tick(void *gateway);
