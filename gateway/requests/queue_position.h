/* Reports a queued request's position and estimated waiting time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "proto/store.pb-c.h"

#include <jansson.h>

/* Returns {"position", "etaSeconds"}, which the caller releases. Returns NULL if the request is
 * not waiting for a signer, or if the query fails. */
json_t *queue_position_json(struct call *c, struct cs_db *db, const Cs__Store__RequestRecord *r);
