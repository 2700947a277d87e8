/* Detects authorizations that a newer revision of the signing policy has revoked.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Finds a later revision that revokes 'revision'. Sets at->change to NULL if there is none. */
enum cs_rc revoked_find_revision(struct batch *b, const char *policy_id, uint64_t revision,
                                 struct config_at *at, struct cs_err *err) CS_MUST_CHECK;
/* Fails an authorized but unsigned request with "keys.policy_revoked" if its authorization was
 * revoked. Sets *ended to whether it did. */
enum cs_rc revoked_end(struct batch *b, struct request *q, bool *ended,
                       struct cs_err *err) CS_MUST_CHECK;
