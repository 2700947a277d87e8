/* Validates the bodies of configuration revisions; see revision_check.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "revision_check.h"

#include "auth/two_factor_rule.h"
#include "config/artifact/artifact.h"
#include "config/artifact/schema.h"
#include "core/authorize.h"
#include "model/roles.h"
#include "submit/certificate_check.h"

static const char *check_configuration(struct call *c, const Cs__Config__ArtifactConfiguration *m,
                                       struct cs_err *err)
{
    struct cs_artifact parsed = {0};
    /* The parser runs first because its messages are more helpful than the schema validator's. */
    return cs_artifact_parse(cs_field_bytes(&m->xml), c->a, &parsed, err) != CS_OK ||
                   cs_artifact_validate(cs_field_bytes(&m->xml), err) != CS_OK
               ? err->msg
               : NULL;
}

static const char *check_policy(const Cs__Config__SigningPolicy *p, uint64_t revision)
{
    if (p->quorum > p->n_approvers)
        return "the number of required approvals (quorum) is larger than the number of approvers";
    if (p->revision != revision)
        return "the revision in the body does not match the revision of the change";
    if (p->signing_ttl_s == 0 || (p->quorum > 0 && p->approval_ttl_s == 0))
        return "the approval and signing time limits must be longer than 0 seconds";
    return NULL;
}

static const char *check_user(struct call *c, const Cs__Config__User *u)
{
    struct view_entity e;
    const Cs__Config__User *before = view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER,
                                              u->id, true, c->a, &e, NULL) == CS_OK
                                         ? (const Cs__Config__User *)e.message
                                         : NULL;
    for (size_t i = 0; i < u->n_roles; i++) {
        if (!cs_user_role_known(u->roles[i]) &&
            (before == NULL || !authorize_has_role(before, u->roles[i])))
            return cs_arena_printf(c->a, "unknown role '%.60s'", u->roles[i]);
    }
    return u->forgotten && !u->disabled
               ? "a user whose personal data is erased must also be disabled"
               : NULL;
}

const char *revision_check(struct call *c, const struct view_entity *e, struct cs_err *err)
{
    const void *body = e->message;
    if (view_slug(e)[0] == '\0')
        return "the slug is required";
    if (e->kind == CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION)
        return two_factor_check_change(c, body);
    if (e->kind == CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION)
        return check_configuration(c, body, err);
    if (e->kind == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE)
        return certificate_check_change(c, body, err);
    if (e->kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY)
        return check_policy(body, e->revision);
    return e->kind == CS__CONFIG__ENTITY_KIND__ENTITY_USER ? check_user(c, body) : NULL;
}
