/* Computes the set-up checklist from the configuration and the requests; see setup_steps.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "setup_steps.h"

#include "base/clock.h"
#include "storage/totals_queries.h"

#include <string.h>

struct entities {
    struct view_entity *of;
    size_t n;
};

static bool is_live(const struct view_entity *e, Cs__Config__EntityKind kind)
{
    return e->kind == kind && !e->deleted;
}

static bool has_any(const struct entities *all, Cs__Config__EntityKind kind)
{
    for (size_t i = 0; i < all->n; i++) {
        if (is_live(&all->of[i], kind))
            return true;
    }
    return false;
}

/* Returns the user if the entity is an enabled user, and otherwise NULL. */
static const Cs__Config__User *enabled_user(const struct view_entity *e)
{
    const Cs__Config__User *user = (const Cs__Config__User *)e->message;
    return is_live(e, CS__CONFIG__ENTITY_KIND__ENTITY_USER) && !user->disabled ? user : NULL;
}

/* Returns the policy if the entity is a signing policy in force, and otherwise NULL. */
static const Cs__Config__SigningPolicy *policy_in_force(const struct view_entity *e)
{
    return is_live(e, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY) && e->unsigned_by == 0
               ? (const Cs__Config__SigningPolicy *)e->message
               : NULL;
}

static bool has_valid_token(const struct entities *all, const char *user_id)
{
    const int64_t now_ms = cs_now_ms();
    for (size_t i = 0; i < all->n; i++) {
        const Cs__Config__Token *token = (const Cs__Config__Token *)all->of[i].message;
        if (is_live(&all->of[i], CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN) && !token->revoked &&
            strcmp(token->user_id, user_id) == 0 &&
            (token->expires_at_ms == 0 || token->expires_at_ms > now_ms))
            return true;
    }
    return false;
}

/* Returns whether a build can submit as this CI user, with an API token or as a trusted build. */
static bool build_can_submit(const struct entities *all, const char *user_id)
{
    const bool has_token = has_valid_token(all, user_id);
    for (size_t i = 0; i < all->n; i++) {
        const Cs__Config__SigningPolicy *p = policy_in_force(&all->of[i]);
        for (size_t k = 0; p != NULL && has_token && k < p->n_submitter_ids; k++) {
            if (strcmp(p->submitter_ids[k], user_id) == 0)
                return true;
        }
        for (size_t k = 0; p != NULL && k < p->n_trusted_builds; k++) {
            if (strcmp(p->trusted_builds[k]->user_id, user_id) == 0)
                return true;
        }
    }
    return false;
}

enum cs_rc setup_steps_add(struct call *c, json_t *dashboard, struct cs_err *err)
{
    struct entities all = {0};
    size_t people = 0;
    bool policy = false;
    bool ci = false;
    bool signature = false;
    CS_TRY(view_list_editable(c->g->view, c->route.organization, c->a, &all.of, &all.n, err));
    CS_TRY(totals_query_has_signed(c->db, c->route.organization, c->a, &signature, err));
    for (size_t i = 0; i < all.n; i++) {
        const Cs__Config__User *user = enabled_user(&all.of[i]);
        people += user != NULL && !user->is_ci;
        ci = ci || (user != NULL && user->is_ci && build_can_submit(&all, user->id));
        policy = policy || policy_in_force(&all.of[i]) != NULL;
    }
    json_object_set_new(dashboard, "setup",
                        json_pack("{s:b,s:b,s:b,s:b,s:b,s:b}", "certificate",
                                  has_any(&all, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE),
                                  "users", people > 1, "project",
                                  has_any(&all, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT),
                                  "signingPolicy", policy, "ci", ci, "signature", signature));
    return CS_OK;
}
