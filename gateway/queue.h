/* Where a request stands that waits for a signer, and for about how long.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "proto/store.pb-c.h"

#include <jansson.h>

/* {"position","etaSeconds"}, the caller's; NULL when it waits for no place, or nobody can say. */
json_t *queue_of(struct call *c, struct cs_db *db, const Cs__Store__RequestRecord *r);
