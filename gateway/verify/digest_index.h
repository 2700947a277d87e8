/* Fills the table request_digests: for new requests within seconds, and for requests from before
 * the migration in the background. Hash requests are not indexed.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Indexes new requests, and then a part of the backlog. This is a periodic.h callback; it returns
 * the milliseconds until the next call. */
int64_t digest_index_tick(void *gateway);

/* Indexes the newest requests of the call's organization, so that a search sees a request that has
 * just finished. Sets *complete to whether all requests are indexed now. Needs c->db. Returns
 * CS_INVALID "db.not_migrated" without the table. */
enum cs_rc digest_index_catch_up(struct call *c, bool *complete, struct cs_err *err) CS_MUST_CHECK;
