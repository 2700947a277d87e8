/* Decides whose signing requests a caller may read.
 * SPDX-License-Identifier: Apache-2.0 */
#include "visibility.h"

#include "auth/authenticate.h"
#include "core/authorize.h"

bool may_read_requests_of(struct call *c, const struct view_entity *policy)
{
    struct view_entity project;
    struct subject s = {.policy = (const Cs__Config__SigningPolicy *)policy->message};
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, policy->parent, true, c->a,
                 &project, NULL) == CS_OK)
        s.project = (const Cs__Config__Project *)project.message;
    authenticate_for_policy(c, policy->id);
    return authenticate_covers_policy(c, policy->id) && authorize(c->who.user, ACTION_READ, &s);
}
