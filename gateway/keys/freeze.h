/* Finds the freeze that covers a signing policy, request or token. The functions are defined in
 * freeze_check.c.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"
#include "requests/requests.h"

#include <jansson.h>

/* Returns the active freeze of exactly this target in the call's arena, or NULL. */
const Cs__Config__Freeze *freeze_of(struct call *c, const char *kind, const char *target);
/* Returns a new JSON object {by, reason, kind} for a freeze that covers the policy, its project,
 * its key, the organization or the token. Returns NULL if there is none. 'token_id' may be NULL. */
json_t *freeze_covering(struct call *c, const Cs__Config__SigningPolicy *policy,
                        const char *token_id);
/* Like freeze_covering, for a request. An authorized request is checked against the key that it
 * was authorized for. Returns NULL for a finished request. */
json_t *freeze_of_request(struct call *c, const struct found_request *f);
/* Returns CS_OK if the policy accepts new submissions. Otherwise it returns CS_DENIED
 * "signing.frozen", with the same "frozen by WHO: WHY" that running requests show, and advice.
 * Duplicates of accepted submissions skip this check. */
enum cs_rc freeze_check_submission(struct call *c, const Cs__Config__SigningPolicy *policy,
                                   struct cs_err *err) CS_MUST_CHECK;
/* Like freeze_check_submission, for an upload in progress whose names have arrived. It also
 * returns CS_OK while the submission could be a duplicate. */
enum cs_rc freeze_check_early(struct call *c, const struct submission *s,
                              struct cs_err *err) CS_MUST_CHECK;
