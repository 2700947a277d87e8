/* Builds that call with the identity token of their CI system: which issuers are believed, and
 * which signing policies trust the build. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/build.h"
#include "gateway.h"

struct issuers;

/* Those of builds.issuers. None is asked anything yet. */
enum cs_rc builds_open(const struct cs_options *o, struct issuers **out,
                       struct cs_err *err) CS_MUST_CHECK;
void builds_close(struct issuers *all);

/* In the call's arena. Under policy_ids[i] it is the CI user users[i]; n is at least 1. */
struct trusted_build {
    struct build build;
    char **policy_ids;
    const Cs__Config__User **users;
    size_t n;
    int64_t expires_at_ms; /* of its token; 0: it cannot be told */
};

/* Whether what follows "Bearer " has the form of an identity token; no API token has. */
bool builds_is_token(const char *token);
/* NULL after it answered the call: 401 for a token that does not count, 403 for a build that no
 * policy trusts, 503 while its issuer cannot be asked. */
const struct trusted_build *builds_identify(struct call *c, const char *token);
/* Answers 403 with the rule part that failed and the rule that would trust the build. 'where' is
 * the subject of the message. Only rules of 'policy_id' are explained; NULL means all policies. */
void builds_refuse(struct call *c, const struct build *b, const char *where, const char *policy_id);
