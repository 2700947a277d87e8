/* Handles GET Projects and GET SigningPolicies, limited to what the caller may see.
 * SPDX-License-Identifier: Apache-2.0 */
#include "auth/authenticate.h"
#include "config/artifact/artifact.h"
#include "core/authorize.h"
#include "handlers.h"
#include "http/answer.h"
#include "keys/freeze.h"
#include "requests/status.h"
#include "submit/quota.h"
#include "users/user_names.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

static const char *name_of(const struct view_entity *e)
{
    if (e->kind == CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT)
        return ((const Cs__Config__Project *)e->message)->name;
    if (e->kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY)
        return ((const Cs__Config__SigningPolicy *)e->message)->name;
    return e->slug;
}

static int by_name(const void *a, const void *b)
{
    return strcasecmp(name_of(a), name_of(b));
}

/* Returns all entities of one kind, sorted by name. Returns NULL after it answered the call. */
static struct view_entity *list_of(struct call *c, Cs__Config__EntityKind kind, size_t *n)
{
    struct cs_err err = {0};
    struct view_entity *all = NULL;
    err.rc = view_list(c->g->view, c->route.organization, kind, c->a, &all, n, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return NULL;
    }
    qsort(all, *n, sizeof(*all), by_name);
    return all;
}

static bool matches_filter(struct call *c, const char *filter, const char *slug)
{
    const char *value = http_query(c->http, filter);
    return value == NULL || strcasecmp(value, slug) == 0;
}

/* --- signing policies ---------------------------------------------------------------------------
 */

static json_t *approvers_of(struct call *c, const Cs__Config__SigningPolicy *p)
{
    json_t *list = json_array();
    for (size_t i = 0; i < p->n_approvers; i++)
        json_array_append_new(list, user_names_json(c, p->approvers[i]->user_id));
    return list;
}

static json_t *submitters_of(struct call *c, const Cs__Config__SigningPolicy *p)
{
    json_t *list = json_array();
    for (size_t i = 0; i < p->n_submitter_ids; i++) {
        struct view_entity user;
        if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, p->submitter_ids[i], true,
                     c->a, &user, NULL) != CS_OK)
            continue;
        json_array_append_new(list, user_names_json(c, p->submitter_ids[i]));
    }
    return list;
}

static json_t *describe_policy(struct call *c, const Cs__Config__SigningPolicy *p,
                               const struct view_entity *project)
{
    struct view_entity certificate;
    const struct subject s = {.policy = p,
                              .project = (const Cs__Config__Project *)project->message};
    const bool covered = authenticate_covers_policy(c, p->id);
    json_t *j = json_pack("{s:s,s:s,s:s,s:s,s:i,s:o,s:o,s:s,s:b,s:b,s:b,s:I}", "signingPolicyId",
                          p->id, "signingPolicySlug", p->slug, "signingPolicyName", p->name,
                          "projectSlug", project->slug, "quorum", (int)p->quorum, "approvers",
                          approvers_of(c, p), "submitters", submitters_of(c, p), "assurance",
                          status_assurance(p), "hashesAllowed", p->hash_signing_allowed,
                          "maySubmit", covered && authorize(c->who.user, ACTION_SUBMIT, &s),
                          "mayDecide", covered && authorize(c->who.user, ACTION_DECIDE, &s),
                          "approvalSeconds", (json_int_t)p->approval_ttl_s);
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, p->certificate_id, true,
                 c->a, &certificate, NULL) == CS_OK) {
        const Cs__Config__Certificate *m = (const Cs__Config__Certificate *)certificate.message;
        json_object_set_new(
            j, "certificate",
            json_pack("{s:s,s:s,s:s}", "slug", m->slug, "name", m->name, "purpose", m->purpose));
        if (m->revoked_ms != 0)
            json_object_set_new(json_object_get(j, "certificate"), "revoked",
                                answer_time(m->revoked_ms));
    }
    json_t *freeze = freeze_covering(c, p, NULL);
    if (freeze != NULL)
        json_object_set_new(j, "frozen", freeze);
    return j;
}

static bool may_see_policy(struct call *c, const struct view_entity *policy,
                           const struct view_entity *project)
{
    const struct subject s = {.policy = (const Cs__Config__SigningPolicy *)policy->message,
                              .project = (const Cs__Config__Project *)project->message};
    authenticate_for_policy(c, policy->id);
    return (c->who.build == NULL || authenticate_covers_policy(c, policy->id)) &&
           authorize(c->who.user, ACTION_READ_PROJECT, &s);
}

void handle_signing_policies(struct call *c)
{
    size_t n = 0;
    struct view_entity *all = list_of(c, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, &n);
    json_t *list = json_array();
    if (all == NULL) {
        json_decref(list);
        return;
    }
    for (size_t i = 0; i < n; i++) {
        struct view_entity project;
        if (!all[i].deleted &&
            view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, all[i].parent, false,
                     c->a, &project, NULL) == CS_OK &&
            matches_filter(c, "projectSlug", project.slug) && may_see_policy(c, &all[i], &project))
            json_array_append_new(
                list,
                describe_policy(c, (const Cs__Config__SigningPolicy *)all[i].message, &project));
    }
    answer_json(c, 200,
                json_pack("{s:o,s:s}", "signingPolicies", list, "publicUrl", c->g->public_url));
}

/* --- projects -----------------------------------------------------------------------------------
 */

/* Adds the expected file type and the parameters, so that clients know them before an upload. */
static void put_contents(struct call *c, json_t *j, const Cs__Config__ArtifactConfiguration *m)
{
    struct cs_artifact *x = cs_arena_alloc(c->a, sizeof(*x));
    if (x == NULL || cs_artifact_parse(cs_field_bytes(&m->xml), c->a, x, NULL) != CS_OK)
        return;
    json_t *parameters = json_array();
    for (size_t i = 0; i < x->n_parameters; i++) {
        json_t *one = json_pack("{s:s,s:b}", "name", x->parameters[i].name, "required",
                                x->parameters[i].required && x->parameters[i].value == NULL);
        answer_set(one, "defaultValue", x->parameters[i].value);
        json_array_append_new(parameters, one);
    }
    json_object_set_new(j, "element", json_string(x->root.name));
    json_object_set_new(j, "parameters", parameters);
    answer_set(j, "fileName", x->root.includes[0].path);
    if (x->multifile_upload)
        json_object_set_new(j, "multifileUpload", json_true());
}

static json_t *configurations_of(struct call *c, const struct view_entity *all, size_t n,
                                 const char *project_id)
{
    json_t *list = json_array();
    for (size_t i = 0; i < n; i++) {
        const Cs__Config__ArtifactConfiguration *m =
            (const Cs__Config__ArtifactConfiguration *)all[i].message;
        if (all[i].deleted || strcmp(m->project_id, project_id) != 0)
            continue;
        json_t *j = json_pack("{s:s,s:s,s:s,s:b}", "artifactConfigurationId", m->id,
                              "artifactConfigurationSlug", m->slug, "artifactConfigurationName",
                              m->name, "isDefault", m->is_default);
        put_contents(c, j, m);
        json_array_append_new(list, j);
    }
    return list;
}

/* A user who may see one of a project's signing policies may also see the project. */
static bool may_see_project(struct call *c, const struct view_entity *project,
                            const struct view_entity *policies, size_t n)
{
    const struct subject s = {.project = (const Cs__Config__Project *)project->message};
    if (authorize(c->who.user, ACTION_READ_PROJECT, &s))
        return true;
    for (size_t i = 0; i < n; i++) {
        if (!policies[i].deleted && strcmp(policies[i].parent, project->id) == 0 &&
            may_see_policy(c, &policies[i], project))
            return true;
    }
    return false;
}

void handle_projects(struct call *c)
{
    size_t n = 0;
    size_t n_policies = 0;
    size_t n_configurations = 0;
    struct view_entity *all = list_of(c, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, &n);
    struct view_entity *policies =
        all == NULL ? NULL
                    : list_of(c, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, &n_policies);
    struct view_entity *configurations =
        policies == NULL
            ? NULL
            : list_of(c, CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION, &n_configurations);
    if (configurations == NULL)
        return;
    json_t *list = json_array();
    for (size_t i = 0; i < n; i++) {
        const Cs__Config__Project *m = (const Cs__Config__Project *)all[i].message;
        if (all[i].deleted || !may_see_project(c, &all[i], policies, n_policies))
            continue;
        const struct subject s = {.project = m};
        json_t *j = json_pack("{s:s,s:s,s:s,s:b,s:o}", "projectId", m->id, "projectSlug", m->slug,
                              "projectName", m->name, "mayConfigure",
                              authorize(c->who.user, ACTION_CHANGE_ARTIFACT_CONFIGURATIONS, &s),
                              "artifactConfigurations",
                              configurations_of(c, configurations, n_configurations, m->id));
        answer_set(j, "description", m->description);
        answer_set(j, "repository", m->repository_url);
        json_array_append_new(list, j);
    }
    answer_json(c, 200,
                json_pack("{s:o,s:I}", "projects", list, "largestFile",
                          (json_int_t)quota_max_file_size(c)));
}
