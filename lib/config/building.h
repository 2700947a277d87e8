/* What the files that build revisions share. Inside lib/config only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config/build.h"
#include "crypto/certificate.h"

#include "proto/config.pb-c.h"

/* Built bodies are kept for what names them: policies freeze the addresses of their approvers. */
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
    const struct cs_org_project *words; /* NULL: it was there */
};
struct built_certificate {
    const char *slug;
    Cs__Config__Certificate m;
    struct cs_certificate_facts facts;
    bool known; /* it is there already, for this key */
};
/* A mistake in one of them does not keep the others from being looked at: it is there, and what
 * stands in it is not used. */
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

/* A text as a field; NULL is "". */
char *building_text(const char *s);
enum cs_rc building_nomem(struct cs_err *err) CS_MUST_CHECK;
/* "there is no user 'alcie', did you mean 'alice'?" */
enum cs_rc building_unknown(struct cs_build *b, const struct built *w, const char *where,
                            const char *what, const char *slug, struct cs_err *err) CS_MUST_CHECK;
/* Notes where a mistake is, and passes it on: CS_TRY(building_at(b, &u->email, ...)). */
enum cs_rc building_at(struct cs_build *b, const void *at, enum cs_rc rc) CS_MUST_CHECK;
/* Has room for the words' entities and those of the heads. */
enum cs_rc building_room(struct cs_build *b, const struct cs_organization *o, struct built *w,
                         struct cs_err *err) CS_MUST_CHECK;
/* Built entities of one kind, 'size' bytes each, which begin with their slug. */
struct building_list {
    void *all;
    size_t size;
    size_t *n;
};
#define BUILDING_LIST(w, member)                                                                   \
    &(const struct building_list)                                                                  \
    {                                                                                              \
        (w)->member, sizeof(*(w)->member), &(w)->n_##member                                        \
    }
/* Where the one of that slug goes: it stands once. */
enum cs_rc building_slot(struct cs_build *b, const struct building_list *list, const char *slug,
                         const char *what, void **out, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc building_id(struct cs_build *b, const char *kind, const char *parent, const char *slug,
                       const char **out, struct cs_err *err) CS_MUST_CHECK;
/* "user ada": what messages begin with. */
enum cs_rc building_name(struct cs_build *b, const char *kind, const char *slug, const char **out,
                         struct cs_err *err) CS_MUST_CHECK;
/* The body that there is, parsed; NULL: none, or deleted. */
const ProtobufCMessage *building_before(struct cs_build *b, const char *id,
                                        const ProtobufCMessageDescriptor *d);
/* A new revision, unless there is the very same body. */
struct building_entity {
    int kind;
    const char *id;
    const char *what; /* building_name */
};
enum cs_rc building_put(struct cs_build *b, const struct building_entity *e, ProtobufCMessage *m,
                        struct cs_err *err) CS_MUST_CHECK;
void building_warn(struct cs_build *b, const char *what, const char *fmt, ...) CS_PRINTF(3, 4);

/* People as somebody named them: users, and groups, which stand for their members. */
struct building_named {
    char **ids; /* of users */
    size_t n;
    char **named; /* as they were named; none where no group is among them */
    size_t n_named;
};
enum cs_rc building_named(struct cs_build *b, const struct built *w,
                          const struct cs_org_texts *slugs, const char *where,
                          struct building_named *out, struct cs_err *err) CS_MUST_CHECK;

/* build_people.c */
struct built_user *building_find_user(const struct built *w, const char *slug);
struct built_user *building_user_of(const struct built *w, const char *id);
enum cs_rc building_group(struct cs_build *b, const struct cs_org_group *g, struct built *w,
                          struct cs_err *err) CS_MUST_CHECK;
enum cs_rc building_user(struct cs_build *b, const struct cs_org_user *u, struct built *w,
                         struct cs_err *err) CS_MUST_CHECK;
enum cs_rc building_token(struct cs_build *b, const struct cs_organization *o,
                          const struct cs_org_token *t, const struct built *w,
                          struct cs_err *err) CS_MUST_CHECK;
/* Somebody has to answer, and nobody can write to them any more. */
enum cs_rc building_still_there(const struct built_user *u, const char *what, const char *as,
                                struct cs_err *err) CS_MUST_CHECK;
/* build_certificates.c */
enum cs_rc building_certificate(struct cs_build *b, const struct cs_organization *o,
                                const struct cs_org_certificate *c, struct built *w,
                                struct cs_err *err) CS_MUST_CHECK;
/* build_projects.c: a project, unless it is built alone with its artifact configurations and
 * signing policies. */
enum cs_rc building_project(struct cs_build *b, struct built *w, const struct cs_org_project *p,
                            struct cs_err *err) CS_MUST_CHECK;
enum cs_rc building_configuration(struct cs_build *b, const char *project_id,
                                  const struct cs_org_configuration *c,
                                  struct cs_err *err) CS_MUST_CHECK;
enum cs_rc building_policy(struct cs_build *b, const struct built *w, const char *project_id,
                           const struct cs_org_policy *p, struct cs_err *err) CS_MUST_CHECK;
/* build_trust.c: trusted-builds and build-systems, once 'm' has its submitters. */
enum cs_rc building_trust(struct cs_build *b, const struct built *w, const struct cs_org_policy *p,
                          const char *what, Cs__Config__SigningPolicy *m,
                          struct cs_err *err) CS_MUST_CHECK;
/* The line that makes this rule; NULL: no memory. */
const char *building_trust_words(const struct cs_build *b, const Cs__Config__TrustedBuild *rule);
/* build_webhooks.c */
enum cs_rc building_webhook(struct cs_build *b, const struct cs_org_webhook *h,
                            const struct built *w, struct cs_err *err) CS_MUST_CHECK;
/* build.c */
enum cs_rc building_organization(struct cs_build *b, const struct cs_organization *o,
                                 const struct built *w, struct cs_err *err) CS_MUST_CHECK;
/* A mistake is told, and the others go on (CS_OK); everything else is passed on. */
enum cs_rc building_go_on(struct cs_build *b, enum cs_rc rc, struct cs_err *err) CS_MUST_CHECK;
