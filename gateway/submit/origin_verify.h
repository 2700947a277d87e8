/* Verifies a submission's origin, either by its CI identity token or by the token of a build
 * system that the signing policy lists.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests/requests.h"

/* Sets s->verified_by if the origin can be verified. An identity token's origin replaces the
 * stated one. Resubmissions and already verified submissions are unchanged. Answers the call and
 * returns false if a build system's token was sent but is not valid. */
bool origin_verify(struct call *c, const Cs__Config__SigningPolicy *policy, struct submission *s);
