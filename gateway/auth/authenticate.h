/* Authenticates a call by API token, CI identity token or session cookie.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Fills c->who. On failure it answers 401, or 503 while the session store is unavailable, and
 * returns false. A session must also send its CSRF token with any method but GET and HEAD, or
 * gets 403. */
bool authenticate(struct call *c);
/* Returns whether the token or session that identified the call is still valid, and its user still
 * enabled. It does not answer the call, and allocates only in 'scratch'. */
bool authenticate_still_valid(const struct call *c, struct cs_arena *scratch);
/* Returns false if the caller's token is restricted to other signing policies. */
bool authenticate_covers_policy(const struct call *c, const char *policy_id);
/* Makes a build act as the CI user that this policy's trust rule names, for the rest of the
 * call. Call it before checking permissions under a policy. It does not affect other callers. */
void authenticate_for_policy(struct call *c, const char *policy_id);

/* The build system's token in "Authorization: Bearer token:second". */
struct second_token {
    const Cs__Config__User *user; /* NULL if the token is not valid for this policy */
    const char *token_id;
};
/* Looks up the second token and fills *out. Returns false if none was sent. */
bool authenticate_second_token(struct call *c, const char *policy_id, struct second_token *out);
