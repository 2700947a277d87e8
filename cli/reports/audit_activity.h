/* Collects the activity of configured entities from an audit log: sign-ins, account changes and
 * downloads, and with a whole log also a user's submissions, decisions and key requests.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_config.h"

/* Selects the activity to collect. */
struct audit_activity_query {
    const struct audit_question *question;
    const struct audit_config *config;
    const char *what; /* an id or a name, as for audit_config_matches */
    bool whole;       /* read the whole log instead of its index */
};

/* Appends to the array 'out' one object for each event, in log order: {"at", "type", "action",
 * "count", "text", "leaf", "topic", "partition", "offset"}. "action" and "count" are only present
 * for ActivityRecorded events. Without a usable index, it reads the whole log. */
enum cs_rc audit_activity_read(const struct audit_activity_query *query,
                               struct audit_report *report, json_t *out,
                               struct cs_err *err) CS_MUST_CHECK;
/* Prints the objects that audit_activity_read collected to stdout. */
void audit_activity_print(const json_t *events);
