/* Limits sessions without a second factor to enrollment; see two_factor_rule.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "two_factor_rule.h"

#include "base/guard.h"
#include "http/answer.h"
#include "model/factors.h"

#include "proto/accounts.pb-c.h"

static bool has_weak_session(const struct call *c)
{
    const Cs__Accounts__Session *s = c->who.session;
    return s != NULL && !cs_factors_strong(s->opened_with, s->n_opened_with);
}

bool two_factor_required(const struct call *c)
{
    struct view_entity e;
    const enum cs_rc rc = view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION,
                                   c->who.user->organization_id, true, c->a, &e, NULL);
    if (rc != CS_OK) /* a lack of memory must not lift the requirement */
        return rc != CS_NOT_FOUND;
    return ((const Cs__Config__Organization *)e.message)->require_two_factor;
}

bool two_factor_missing(const struct call *c)
{
    return has_weak_session(c) && two_factor_required(c) && CS_GUARD("gateway-two-factor-required");
}

bool two_factor_admit(struct call *c)
{
    const enum route_id id = c->route.id;
    if (id == ROUTE_ME || id == ROUTE_SESSIONS || id == ROUTE_SECOND_FACTOR ||
        id == ROUTE_PASSKEYS || !two_factor_missing(c))
        return true;
    answer_problem(c, 403, "session.two_factor_required", NULL,
                   "your organization requires two-factor authentication; add a passkey or an "
                   "authenticator app at %s/profile, or sign in again with one",
                   c->g->public_url);
    return false;
}

const char *two_factor_check_change(const struct call *c,
                                    const Cs__Config__Organization *organization)
{
    return organization->require_two_factor && has_weak_session(c)
               ? "set up two-factor authentication for your own account before you require it for "
                 "the organization"
               : NULL;
}
