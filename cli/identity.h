/* The identity token (OpenID Connect) that a CI system gives its job in place of a stored secret.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdbool.h>
#include <stdint.h>

enum { IDENTITY_TOKEN = 16384 };

struct identity {
    const char *audience; /* NULL: the job has no identity */
    const char *url;      /* where GitHub hands tokens out; NULL: the one that came is all */
    const char *secret;   /* what it wants to see for that */
    int64_t renew_ms;     /* by the monotonic clock */
    int64_t over_ms;
    char token[IDENTITY_TOKEN];
};

/* COUNTERSIGN_ID_TOKEN, else GitHub's two variables; nobody is asked yet. 'audience' is borrowed.
 * CS_NOT_FOUND: neither is there. CS_INVALID, usage: they are not what they should be. */
enum cs_rc identity_find(const char *audience, struct identity *out,
                         struct cs_err *err) CS_MUST_CHECK;

/* Afterwards i->token is good for a call: GitHub is asked, for 'limit_ms' at most, when half of the
 * last one's time is over. CS_RETRY: it did not answer; CS_DENIED: it said no. */
enum cs_rc identity_renew(struct identity *i, int64_t limit_ms, struct cs_err *err) CS_MUST_CHECK;

/* The gateway did not take the token. True when the next identity_renew() gets another one. */
bool identity_drop(struct identity *i);

/* How the job that runs would get an identity token; NULL in systems that give none. Static. */
const char *identity_advice(void);
