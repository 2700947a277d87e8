/* Tracks when each API token was last used, to about a minute. Uses are collected in memory and
 * written to MariaDB periodically.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

struct token_usage;

/* Returns an empty tracker, or NULL without memory. */
struct token_usage *token_usage_new(void);
/* Frees the tracker. Accepts NULL. */
void token_usage_free(struct token_usage *u);
/* Records that the token was used now. Any thread may call it. */
void token_usage_record(struct token_usage *u, const char *token_id);
/* Writes the collected uses. This is a periodic.h callback; it returns the milliseconds until the
 * next call. */
int64_t token_usage_flush(void *gateway);
/* Returns a JSON object that maps the id of each of the organization's API tokens that was used to
 * the time of its last use, or NULL if the query fails. It needs c->db. The caller releases it. */
json_t *token_usage_last(struct call *c);
