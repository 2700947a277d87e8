/* Declares what the revision builders share. Only lib/config uses this header.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config/build.h"
#include "crypto/certificate.h"

#include "proto/config.pb-c.h"

/* The builder keeps each built entity for the entities that refer to it. For example, a signing
 * policy embeds the address hashes of its approvers. */
struct built_user {
    const char *slug;
    const char *email;
    Cs__Config__User m;
};
struct built_group {
    const char *slug;
    Cs__Config__Group m;
};
struct built_project {
    const char *slug;
    char *id;
    /* The definition; NULL for a project loaded from the heads. */
    const struct cs_org_project *words;
};
struct built_certificate {
    const char *slug;
    Cs__Config__Certificate m;
    struct cs_certificate_facts facts;
    bool known; /* this certificate is already configured for this key */
};
/* All entities built or loaded so far. An entity with an error stays in its list, so that the
 * entities that refer to it can still be checked. Its contents are not used. */
struct built {
    struct built_user *users;
    size_t n_users;
    struct built_group *groups;
    size_t n_groups;
    struct built_project *projects;
    size_t n_projects;
    struct built_certificate *certificates;
    size_t n_certificates;
};

/* Returns 's' as a protobuf string field, with NULL converted to "". */
char *build_text(const char *s);

/* Sets *err to CS_NOMEM and returns that. */
enum cs_rc build_nomem(struct cs_err *err) CS_MUST_CHECK;
/* Returns CS_INVALID for an unknown 'slug' of the kind 'what', with a suggestion: "WHERE: there
 * is no user 'alcie', did you mean 'alice'?". */
enum cs_rc build_unknown_slug(struct cs_build *b, const struct built *w, const char *where,
                              const char *what, const char *slug, struct cs_err *err) CS_MUST_CHECK;
/* Returns 'rc'. If it is an error and no location is set yet, records 'at' as its location:
 * CS_TRY(build_error_at(b, &u->email, ...)). */
enum cs_rc build_error_at(struct cs_build *b, const void *at, enum cs_rc rc) CS_MUST_CHECK;
/* Allocates the lists of 'w', with room for the entities of 'o' and, when building one entity,
 * for the heads. */
enum cs_rc build_allocate_lists(struct cs_build *b, const struct cs_organization *o,
                                struct built *w, struct cs_err *err) CS_MUST_CHECK;
/* A generic view of one list in struct built. Each element has 'size' bytes and begins with its
 * slug. */
struct build_list {
    void *all;
    size_t size;
    size_t *n;
};
#define BUILD_LIST(w, member)                                                                      \
    &(const struct build_list)                                                                     \
    {                                                                                              \
        (w)->member, sizeof(*(w)->member), &(w)->n_##member                                        \
    }
/* Sets *out to the list element for 'slug', and appends one if the slug is new. A duplicate slug
 * is CS_INVALID, except when building one entity, where it selects the existing element. */
enum cs_rc build_find_slot(struct cs_build *b, const struct build_list *list, const char *slug,
                           const char *what, void **out, struct cs_err *err) CS_MUST_CHECK;

/* Sets *out to the ID derived from the environment, 'kind', 'parent' and 'slug', in the arena. */
enum cs_rc build_derive_id(struct cs_build *b, const char *kind, const char *parent,
                           const char *slug, const char **out, struct cs_err *err) CS_MUST_CHECK;
/* Sets *out to the name with which messages about an entity begin, such as "user ada". */
enum cs_rc build_display_name(struct cs_build *b, const char *kind, const char *slug,
                              const char **out, struct cs_err *err) CS_MUST_CHECK;
/* Returns the parsed body of the head of 'id', or NULL if there is none or it is deleted. */
const ProtobufCMessage *build_previous_body(struct cs_build *b, const char *id,
                                            const ProtobufCMessageDescriptor *d);
/* Identifies the entity for build_emit_revision. */
struct build_entity_ref {
    int kind;
    const char *id;
    const char *what; /* from build_display_name */
};

/* Passes 'm' to the port as a new revision, unless the head already has the same body.
 * b->renew_policies and b->signs can force a revision of a signing policy. */
enum cs_rc build_emit_revision(struct cs_build *b, const struct build_entity_ref *e,
                               ProtobufCMessage *m, struct cs_err *err) CS_MUST_CHECK;

/* Reports a warning about the entity 'what' to the port. */
void build_warn(struct cs_build *b, const char *what, const char *fmt, ...) CS_PRINTF(3, 4);

/* A list of users and groups, with each group expanded to its members. */
struct build_user_list {
    char **ids; /* user IDs after expansion */
    size_t n;
    char **named; /* IDs as listed; empty if the list has no group */
    size_t n_named;
};

/* Resolves the users and groups in 'slugs' into *out. Returns CS_INVALID for an unknown slug,
 * with a message that begins with 'where'. */
enum cs_rc build_resolve_users(struct cs_build *b, const struct built *w,
                               const struct cs_org_texts *slugs, const char *where,
                               struct build_user_list *out, struct cs_err *err) CS_MUST_CHECK;

/* Returns the user with 'slug', or NULL. This and the next five functions are in build_people.c. */
struct built_user *build_find_user(const struct built *w, const char *slug);

/* Returns the user with 'id', or NULL. */
struct built_user *build_find_user_by_id(const struct built *w, const char *id);

/* Builds the group 'g' and adds it to 'w'. Its members must already be in 'w'. */
enum cs_rc build_group(struct cs_build *b, const struct cs_org_group *g, struct built *w,
                       struct cs_err *err) CS_MUST_CHECK;

/* Builds the user 'u' and adds it to 'w'. The responsible user, if any, must already be in 'w'. */
enum cs_rc build_user(struct cs_build *b, const struct cs_org_user *u, struct built *w,
                      struct cs_err *err) CS_MUST_CHECK;

/* Builds the API token 't'. Generates a secret if the token is new or is being rotated. */
enum cs_rc build_token(struct cs_build *b, const struct cs_organization *o,
                       const struct cs_org_token *t, const struct built *w,
                       struct cs_err *err) CS_MUST_CHECK;
/* Returns CS_INVALID if the personal data of 'u' has been erased. Such a user can no longer be
 * contacted, so cannot be named in the field 'as' of the entity 'what'. */
enum cs_rc build_check_not_erased(const struct built_user *u, const char *what, const char *as,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Builds the certificate 'c' and adds it to 'w' (build_certificates.c). */
enum cs_rc build_certificate(struct cs_build *b, const struct cs_organization *o,
                             const struct cs_org_certificate *c, struct built *w,
                             struct cs_err *err) CS_MUST_CHECK;
/* Warns about each successor in 'w' that has another subject and has not taken over yet. */
void build_check_successors(struct cs_build *b, const struct built *w);
/* Builds the project 'p' and adds it to 'w' (build_projects.c). Unless b->alone is set, also
 * builds its artifact configurations and signing policies. */
enum cs_rc build_project(struct cs_build *b, struct built *w, const struct cs_org_project *p,
                         struct cs_err *err) CS_MUST_CHECK;

/* Builds the artifact configuration 'c' of the project 'project_id'. */
enum cs_rc build_configuration(struct cs_build *b, const char *project_id,
                               const struct cs_org_configuration *c,
                               struct cs_err *err) CS_MUST_CHECK;

/* Builds the signing policy 'p' of the project 'project_id'. Its certificate, users and groups
 * must already be in 'w'. */
enum cs_rc build_policy(struct cs_build *b, const struct built *w, const char *project_id,
                        const struct cs_org_policy *p, struct cs_err *err) CS_MUST_CHECK;
/* Adds the trusted-builds and build-systems of 'p' to 'm', whose submitters must already be set
 * (build_trust.c). */
enum cs_rc build_trusted_builds(struct cs_build *b, const struct built *w,
                                const struct cs_org_policy *p, const char *what,
                                Cs__Config__SigningPolicy *m, struct cs_err *err) CS_MUST_CHECK;
/* Returns the trusted-builds line that produces 'rule', or NULL if out of memory. */
const char *build_format_trusted_build(const struct cs_build *b,
                                       const Cs__Config__TrustedBuild *rule);
/* Builds the webhook 'h', and passes its secrets to the port (build_webhooks.c). */
enum cs_rc build_webhook(struct cs_build *b, const struct cs_org_webhook *h, const struct built *w,
                         struct cs_err *err) CS_MUST_CHECK;
/* Builds the organization entity itself, without the entities in it (build.c). */
enum cs_rc build_organization(struct cs_build *b, const struct cs_organization *o,
                              const struct built *w, struct cs_err *err) CS_MUST_CHECK;
/* If 'rc' is a validation error and the port has a 'wrong' callback, reports the error and
 * returns CS_OK so that the build continues. Otherwise returns 'rc'. */
enum cs_rc build_report_and_continue(struct cs_build *b, enum cs_rc rc,
                                     struct cs_err *err) CS_MUST_CHECK;
