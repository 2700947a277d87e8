/* Resolves user ids to names and decrypts users' personal texts. Each user is read from the
 * database once per call. All functions need c->db. Strings are in the call's arena, and the
 * caller releases JSON values.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

/* Returns the user's name, or else their slug, or else "". */
const char *user_names_get(struct call *c, const char *user_id);
/* Adds the user's "name", "slug" and "isCi" to the object 'j', and returns 'j'. Users choose their
 * own names, so a name is never sent without the slug. */
json_t *user_names_add(struct call *c, json_t *j, const char *user_id);
/* Returns {"userId", "name", "slug", "isCi"}. */
json_t *user_names_json(struct call *c, const char *user_id);
/* Like user_names_json, but "isCi" is what the user was when they submitted the request. */
json_t *user_names_submitter(struct call *c, const Cs__Common__Principal *submitter);
/* Returns "Name (slug)", for messages. */
const char *user_names_label(struct call *c, const char *user_id);
/* Decrypts a personal text. Returns "" if 't' is NULL or its author's key was deleted. */
const char *user_names_decrypt(struct call *c, const Cs__Common__SealedText *t);
