/* Who vouches for the origin of a submission: the identity token that it came with, or a build
 * system that its signing policy names. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests.h"

/* Sets s->verified_by; an identity token's origin replaces the one that was stated. A submission
 * that has one already, or repeats another, is left as it is. False after it answered: the token of
 * a build system was sent and does not count. */
bool vouch_origin(struct call *c, const Cs__Config__SigningPolicy *policy, struct submission *s);
