/* Who calls: an API token, a build with its identity token, or somebody who is signed in.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Fills c->who. Answers the call and returns false when nobody is known: 401, or 503 while a
 * session cannot be looked up. A session that changes something has to prove that its own page
 * asks. */
bool identify(struct call *c);
/* Returns whether the token or session that identified the call is still valid, and its user still
 * enabled. It does not answer the call, and allocates only in 'scratch'. */
bool identify_still_valid(const struct call *c, struct cs_arena *scratch);
/* False: the token that was sent is for other signing policies only. */
bool identify_covers(const struct call *c, const char *policy_id);
/* Before what the caller may do under a policy is asked: a build is the user that this policy's
 * rule names, from now on. Anybody else stays who they are. */
void identify_for(struct call *c, const char *policy_id);

/* "Bearer token:second". */
struct second_token {
    const Cs__Config__User *user; /* NULL: it does not count for this policy */
    const char *token_id;
};
/* False: none was sent. */
bool identify_second(struct call *c, const char *policy_id, struct second_token *out);
