/* When each API token was used last, to the minute: noted in memory, written down now and again.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

struct uses;

struct uses *uses_new(void);
void uses_free(struct uses *u);
/* Any thread. */
void uses_note(struct uses *u, const char *token_id);
/* Writes what was noted. With ticker.h; ctx: the gateway. */
int64_t uses_write(void *gateway);
/* Returns a JSON object that maps the id of each of the organization's API tokens that was used to
 * the time of its last use, or NULL if the query fails. It needs c->db. The caller releases it. */
json_t *uses_last(struct call *c);
