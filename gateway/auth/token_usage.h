/* Tracks when each API token was last used, to about a minute. Uses are collected in memory and
 * written to MariaDB periodically.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

struct uses;

/* Returns an empty tracker, or NULL without memory. */
struct uses *uses_new(void);
/* Frees the tracker. Accepts NULL. */
void uses_free(struct uses *u);
/* Records that the token was used now. Any thread may call it. */
void uses_note(struct uses *u, const char *token_id);
/* Writes the collected uses. This is a periodic.h callback; it returns the milliseconds until the
 * next call. */
int64_t uses_write(void *gateway);
/* Returns a JSON object that maps the id of each of the organization's API tokens that was used to
 * the time of its last use, or NULL if the query fails. It needs c->db. The caller releases it. */
json_t *uses_last(struct call *c);
