/* What people say of an organisation, as plain structs; references are slugs. organization.yaml has
 * all of them, the API one at a time; fields.h has the names. Mistakes are found all at once.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include <stdbool.h>

struct cs_kind;
struct cs_yaml;

enum { CS_ORG_MAX = 256 }; /* entries of a list */

struct cs_org_texts {
    const char *list[CS_ORG_MAX];
    size_t n;
};

struct cs_org_user {
    const char *slug;
    const char *name;
    const char *email;
    bool ci;
    const char *responsible; /* CI users: a user's slug */
    struct cs_org_texts roles;
    bool disabled;
    bool forgotten; /* no name and address then */
};
struct cs_org_group {
    const char *slug;
    const char *name;
    struct cs_org_texts members;
};
struct cs_org_token {
    const char *user;
    const char *name;
    const char *expires; /* RFC 3339; NULL: never */
    bool revoked;
    struct cs_org_texts policies; /* "project/policy" */
    struct cs_org_texts networks;
};
struct cs_org_certificate {
    const char *slug;
    const char *name;
    const char *pool;
    const char *key;        /* label in the pool's token */
    const char *chain;      /* a file's path, or PEM text */
    const char *purpose;    /* test, release */
    const char *successor;  /* a certificate's slug */
    const char *takes_over; /* RFC 3339: when */
    const char *revoked;    /* RFC 3339: since when; NULL: it is not */
    const char *revocation_reason;
    int64_t minimum_approvals;
};
struct cs_org_configuration {
    const char *slug;
    const char *name;
    const char *xml;  /* inline, or */
    const char *file; /* a file's path */
    bool is_default;
};
struct cs_org_policy {
    const char *slug;
    const char *name;
    const char *certificate;
    int64_t quorum;
    struct cs_org_texts approvers;
    struct cs_org_texts submitters;
    struct cs_org_texts trusted_builds; /* "user=ci issuer=... repository=... branch=..." */
    struct cs_org_texts build_systems;
    const char *assurance; /* none, session, email-token, ... */
    bool hashes;
    int64_t approval_ttl_s;
    int64_t signing_ttl_s;
    int64_t retention_days;
    int64_t signatures_per_hour; /* 0: no limit */
    bool revokes_older;
};
struct cs_org_project {
    const char *slug;
    const char *name;
    const char *description;
    const char *repository;
    struct cs_org_texts readers;
    struct cs_org_texts configurators;
    struct cs_org_configuration *configurations;
    size_t n_configurations;
    struct cs_org_policy *policies;
    size_t n_policies;
};
struct cs_org_webhook {
    const char *slug;
    const char *name;
    const char *url;
    const char *authorization; /* this and the next: NULL: as it was */
    const char *secret;
    struct cs_org_texts statuses;
    struct cs_org_texts projects;
    bool disabled;
};
struct cs_organization {
    const char *slug;
    const char *name;
    const char *contact; /* a user's slug */
    const char *time_zone;
    bool require_two_factor;
    int64_t largest_file; /* bytes; this and the next: 0 where nothing is said */
    int64_t requests_per_day;
    int64_t retention_days;
    struct cs_org_user *users;
    size_t n_users;
    struct cs_org_group *groups;
    size_t n_groups;
    struct cs_org_token *tokens;
    size_t n_tokens;
    struct cs_org_certificate *certificates;
    size_t n_certificates;
    struct cs_org_project *projects;
    size_t n_projects;
    struct cs_org_webhook *webhooks;
    size_t n_webhooks;
    const struct cs_place *places; /* of everything that was read from a file */
};

/* Where a value was read: mistakes that are found later are told there, too. */
struct cs_place {
    const struct cs_place *next;
    const void *at; /* the value in its struct */
    size_t line;
    size_t column;
};
/* NULL: nobody knows. */
const struct cs_place *cs_place_of(const struct cs_place *places, const void *at);

/* One entity as an API gives it. */
struct cs_words_reader {
    struct cs_arena *a;
    /* One mistake: at this field ("" where it is none in particular). */
    void (*tell)(void *ctx, const char *field, const char *what);
    void *ctx;
    bool changes; /* what is not said stays as it is; else it is absent */
};
/* Reads a tree of the kind's names and values into its struct, which begins as zeros or as what is
 * changed. The entities below it are others' affair. CS_INVALID: mistakes were told. */
enum cs_rc cs_words_read(const struct cs_kind *kind, const struct cs_yaml *tree,
                         const struct cs_words_reader *how, void *words) CS_MUST_CHECK;

/* "${NAME}" in a text is replaced by what 'lookup' answers (NULL: an error). Everything in the
 * arena. CS_INVALID: 'problems' has a line for each ("line 12, column 5: ..."). */
enum cs_rc cs_organization_parse(struct cs_bytes yaml, const char *(*lookup)(const char *name),
                                 struct cs_arena *a, struct cs_organization *out,
                                 struct cs_buf *problems) CS_MUST_CHECK;
