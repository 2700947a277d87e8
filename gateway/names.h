/* People behind ids, and what they wrote. One call asks the database once for each of them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

/* Their name, else their slug, else "". In the call's arena, as everything here; needs c->db. */
const char *names_of(struct call *c, const char *user_id);
/* Adds the user's "name", "slug" and "isCi" to the object 'j', and returns 'j'. Users choose their
 * own names, so a name is never sent without the slug. */
json_t *names_add_user(struct call *c, json_t *j, const char *user_id);
/* Returns {"userId", "name", "slug", "isCi"}. */
json_t *names_person(struct call *c, const char *user_id);
/* Like names_person, but "isCi" is what the user was when they submitted the request. */
json_t *names_submitter(struct call *c, const Cs__Common__Principal *submitter);
/* Returns "Name (slug)", for messages. */
const char *names_label(struct call *c, const char *user_id);
/* Personal text in clear; "" for none, and when nobody can read it any more. */
const char *names_text(struct call *c, const Cs__Common__SealedText *t);
