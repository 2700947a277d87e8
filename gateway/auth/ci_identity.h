/* Authenticates builds that present an OIDC identity token of their CI system, and finds the
 * signing policies that trust them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/ci_claims.h"
#include "gateway.h"

struct issuers;

/* Creates the list of trusted issuers from the option builds.issuers, without contacting them. */
enum cs_rc ci_identity_open(const struct cs_options *o, struct issuers **out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Frees the list. Accepts NULL. */
void ci_identity_close(struct issuers *all);

/* An authenticated build, in the call's arena. Under policy_ids[i] it acts as the CI user
 * users[i]. n is at least 1. */
struct trusted_build {
    struct ci_build build;
    char **policy_ids;
    const Cs__Config__User **users;
    size_t n;
    int64_t expires_at_ms; /* expiry of its identity token; 0 if unknown */
};

/* Returns whether a bearer token has the form of an identity token. No API token has that form. */
bool ci_identity_is_token(const char *token);
/* Verifies the identity token and returns its build. On failure it answers the call and returns
 * NULL: 401 for an invalid token, 403 if no policy trusts the build, and 503 while the issuer's
 * keys cannot be fetched. */
const struct trusted_build *ci_identity_authenticate(struct call *c, const char *token);
/* Answers 403 with the rule part that failed and the rule that would trust the build. 'where' is
 * the subject of the message. Only rules of 'policy_id' are explained; NULL means all policies. */
void ci_identity_reject(struct call *c, const struct ci_build *b, const char *where,
                        const char *policy_id);
