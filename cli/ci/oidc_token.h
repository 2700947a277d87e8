/* Obtains the OpenID Connect token that a CI system issues to a job in place of a stored secret.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdbool.h>
#include <stdint.h>

enum { OIDC_TOKEN_MAX = 16384 };

/* The job's current token and the means to renew it. It must start out zeroed. */
struct oidc_token {
    const char *audience; /* NULL if the job has no OIDC token */
    const char *url;      /* GitHub's token endpoint; NULL if the token cannot be renewed */
    const char *secret;   /* bearer token for that endpoint */
    int64_t renew_ms;     /* when to renew, on the monotonic clock */
    int64_t over_ms;
    char token[OIDC_TOKEN_MAX];
};

/* Reads COUNTERSIGN_ID_TOKEN, or else GitHub's two ACTIONS_ID_TOKEN_REQUEST_ variables, without
 * making a request. 'audience' is borrowed. Returns CS_NOT_FOUND if neither is set, and
 * CS_INVALID (a usage error) if a value is invalid. */
enum cs_rc oidc_token_find(const char *audience, struct oidc_token *out,
                           struct cs_err *err) CS_MUST_CHECK;

/* Makes i->token usable for a request. Once half of the token's lifetime has passed, asks GitHub
 * for a new one and waits at most 'limit_ms'. A failure is ignored while the old token is still
 * valid. Otherwise returns CS_RETRY if GitHub is unavailable, or CS_DENIED if it refuses. */
enum cs_rc oidc_token_renew(struct oidc_token *i, int64_t limit_ms,
                            struct cs_err *err) CS_MUST_CHECK;

/* Marks the token as expired after the gateway rejected it. Returns true if the next
 * oidc_token_renew can fetch another one. */
bool oidc_token_invalidate(struct oidc_token *i);

/* Returns a static hint on how to give the running job an OIDC token, or NULL if there is none
 * for this CI system. */
const char *oidc_token_advice(void);
