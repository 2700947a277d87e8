/* Applies configuration changes. It checks permissions, administrators' signatures and that
 * approvers are distinct people, then writes the revisions to MariaDB and waits for Kafka.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "changes.h"

/* Returns how many more administrators must sign before all the changes can take effect. */
unsigned changes_missing_signatures(struct call *c, const struct changes *ch);
/* Returns whether the deadline for one of the changes to take effect has passed. */
bool changes_expired(struct call *c, const struct changes *ch);
/* Checks and applies all changes, or none. Returns false after it answered the call with an
 * error or with a new draft. On success, *sent is true if the changes are in force; otherwise
 * they take effect once Kafka acknowledges them. */
bool changes_apply(struct call *c, struct changes *ch, bool *sent);
/* Performs the last step of changes_apply, for changes that need no permission and no
 * signatures. Needs c->db, and releases it. */
bool changes_commit(struct call *c, struct changes *ch, bool *sent);
