/* Converts entity definitions (the structs of organization.h) to configuration revisions, and back.
 * The command line builds a whole organization, and the gateway builds one entity at a time.
 * SPDX-License-Identifier: Apache-2.0
 *
 * The caller supplies the head, that is the newest revision, of every existing entity. The builder
 * validates each definition, encodes it as a protobuf body and compares it with the head. It passes
 * a new revision to the caller only if something changed. All I/O goes through struct
 * cs_build_port. */
#pragma once
#include "base/arena.h"
#include "config/fields.h"
#include "config/organization.h"

enum { CS_BUILD_MAX = 2048 }; /* maximum number of entities in an organization */

/* The newest existing revision of one entity. */
struct cs_build_head {
    int kind; /* cs.config.EntityKind */
    const char *id;
    const char *slug;
    uint64_t revision;
    bool deleted;
    struct cs_bytes body;
    bool named;   /* set by the builder if the definitions include this entity */
    bool unbound; /* a policy that needs more administrators' signatures to take effect */
    /* A policy's last revision that administrators signed, and its body. 0 if there is none or
     * it is unknown. */
    uint64_t signed_revision;
    struct cs_bytes signed_body;
};

/* A new revision. It is allocated in the arena. */
struct cs_build_revision {
    int kind;
    const char *id;
    const char *slug;
    uint64_t revision;
    struct cs_bytes body;
};

/* The callbacks through which the builder delivers results and requests data. Strings are
 * borrowed. */
struct cs_build_port {
    void *self;
    /* Receives a new revision to send or store. */
    enum cs_rc (*revision)(void *self, const struct cs_build_revision *r, struct cs_err *err);
    /* Receives a user's name and e-mail address, which revisions do not contain. */
    enum cs_rc (*person)(void *self, const char *user_id, const char *name, const char *email,
                         struct cs_err *err);
    /* Looks up the name and address of a user that the definitions do not include. The results
     * are allocated in the arena, and are "" if unknown. May be NULL if the definitions include
     * all users. */
    enum cs_rc (*known)(void *self, const char *user_id, const char **name, const char **email,
                        struct cs_err *err);
    /* Receives a webhook's secrets, which revisions do not contain either. A NULL argument means
     * that the secret is unchanged. */
    enum cs_rc (*webhook)(void *self, const char *webhook_id, const char *authorization,
                          const char *secret, struct cs_err *err);
    /* Receives the new secret of an API token. It cannot be retrieved later. */
    enum cs_rc (*secret)(void *self, const char *token, const char *secret, struct cs_err *err);
    /* Receives a validation error, after which the builder continues. 'at' points to the
     * offending value in the definition, or is NULL if that is unknown. If this callback is
     * NULL, the first error ends the build. */
    void (*wrong)(void *self, const void *at, const struct cs_err *err);
    /* Reads a file that a definition names into *out. Sets *path, in the arena, to the file's
     * path. */
    enum cs_rc (*read)(void *self, const char *name, struct cs_buf *out, const char **path,
                       struct cs_err *err);
    /* Reports progress. 'change' is "new", "changed" or "warning". 'detail' may be NULL, and
     * 'revision' is 0 if no revision applies. */
    void (*tell)(void *self, const char *change, const char *what, uint64_t revision,
                 const char *detail);
};

/* The input and state of one build. */
struct cs_build {
    struct cs_arena *a;
    const char *environment;
    const char *organization_id;
    const struct cs_build_port *port;
    struct cs_build_head *heads;
    size_t n_heads;
    bool renew_policies; /* create policy revisions even if unchanged, to sign them again */
    bool signs;          /* an administrator's key is available, so rebuild 'unbound' policies */
    bool alone;          /* building one entity; all others come from 'heads' */
    /* If not 0, rotate the token's secret; the old one works until this time. */
    int64_t renews_token_until_ms;
    const void *at; /* location of the last error; see cs_build_port.wrong */
    size_t n_wrong;
};

/* Builds every entity that 'o' defines. Returns CS_INVALID with the entity and its problem. If
 * the port has a 'wrong' callback, each error is reported there, and the result is only a
 * summary ("config.invalid"). */
enum cs_rc cs_build_organization(struct cs_build *b, const struct cs_organization *o,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Builds one entity from 'definition', which is the struct for kind 'k'. 'parent' is the ID of
 * the enclosing project, and is ignored for kinds that are not part of a project. Entities that
 * embed data of this one (an approver's address, a group's members, a certificate) get new
 * revisions too. After CS_INVALID, b->at points to the offending value or is NULL. */
enum cs_rc cs_build_entity(struct cs_build *b, const struct cs_kind *k, const char *parent,
                           const void *definition, struct cs_err *err) CS_MUST_CHECK;

/* Fills 'definition' with the values that would produce the revision 'h'. It must be a zeroed
 * struct of the revision's kind. Its strings point into the arena and the heads. */
enum cs_rc cs_build_export(struct cs_build *b, const struct cs_build_head *h, void *definition,
                           struct cs_err *err) CS_MUST_CHECK;
/* Returns the slug of the project that contains 'h', or of the user who owns the token 'h'.
 * Returns "" for other kinds. */
const char *cs_build_parent(struct cs_build *b, const struct cs_build_head *h);
/* Returns the most recent slug of the entity 'id', or "" if it is unknown. */
const char *cs_build_slug(const struct cs_build *b, const char *id);
