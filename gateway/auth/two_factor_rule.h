/* Enforces an organization's requirement of two-factor authentication. The requirement applies to
 * sessions only. A session meets it if it is strong (model/factors.h), which includes single
 * sign-on.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Returns whether the caller's organization requires two-factor authentication. */
bool two_factor_required(const struct call *c);
/* Returns whether the caller has a session that does not meet the requirement. */
bool two_factor_missing(const struct call *c);
/* Returns true if the caller meets the requirement, or the route is needed to enroll a second
 * factor or to sign out. Otherwise it answers 403. */
bool two_factor_admit(struct call *c);
/* Returns why the caller may not save 'organization', or NULL. It keeps administrators from locking
 * themselves out. */
const char *two_factor_check_change(const struct call *c,
                                    const Cs__Config__Organization *organization);
