/* Lists the requests that wait for the caller's approval, and those that are blocked.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

/* Appends to 'items' up to 'limit' requests that the caller is asked to approve. Needs c->db. */
enum cs_rc pending_decisions(struct call *c, int64_t limit, json_t *items,
                             struct cs_err *err) CS_MUST_CHECK;
/* Appends the blocked requests that the caller may see, up to 'limit'. Each row has "waiting" or
 * "frozen" with the reason. Needs c->db. */
enum cs_rc pending_stuck(struct call *c, int64_t limit, json_t *items,
                         struct cs_err *err) CS_MUST_CHECK;
