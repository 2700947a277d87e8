/* Builds the JSON of activity entries. All functions need c->db.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "model/activity.h"
#include "requests/requests.h"

/* Returns a new entry with the members that every entry has. */
json_t *entry_json_new(const char *event_id, int64_t at_ms, enum cs_activity_type type,
                       const char *action);
/* Adds "by" and "with". 'credential' is "session", the id of an API token, or "". */
void entry_json_set_actor(struct call *c, json_t *entry, const char *user_id,
                          const char *credential);
/* Like entry_json_set_actor, for the principal of an event, which may be NULL. */
void entry_json_set_principal(struct call *c, json_t *entry, const Cs__Common__Principal *actor);
/* Adds "request", which describes a request that the scheduler has recorded. */
void entry_json_set_request(struct call *c, json_t *entry, const struct found_request *f);
