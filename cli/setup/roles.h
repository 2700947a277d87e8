/* Describes the roles of an installation. Each role has one bundle, one configuration file and one
 * directory of secrets.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "context.h"

/* The kinds, in the order in which an upgrade restarts them. The readers of an event come before
 * its writers, so that no daemon has to hold an event of a newer version. */
enum role_kind {
    ROLE_AUDITOR,
    ROLE_KEYD,
    ROLE_SIGNER,
    ROLE_SCHEDULER,
    ROLE_NOTIFIER,
    ROLE_GATEWAY,
    ROLE_OPERATOR,
    ROLE_KINDS
};

enum { ROLES_MAX_POOLS = 32, ROLES_MAX = 5 + 2 * ROLES_MAX_POOLS };

/* One role. The strings are static or in the arena. */
struct role {
    enum role_kind kind;
    const char *name; /* "gateway" or "signer-default" */
    const char *pool; /* "" unless it is a signer or a key daemon */
};

/* A list of roles, ordered by kind. */
struct roles {
    struct role items[ROLES_MAX];
    size_t n;
};

/* Returns the name of a kind, such as "signer". */
const char *role_kind_name(enum role_kind kind);
/* Returns whether each pool has its own role of this kind. */
bool role_kind_has_pool(enum role_kind kind);
/* Returns whether 'name' is valid in the names of topics, units and Kubernetes objects. */
bool role_pool_is_valid(const char *name);
/* Parses a role's name, which *out borrows. Returns false if it names no role. */
bool role_parse(const char *name, struct role *out);
/* Returns whether the role has an account in MariaDB. The operator uses the administrator's. */
bool role_has_database_account(const struct role *role);
/* Returns the name of a daemon's program, which is also the name of its user and group. */
const char *role_program(struct setup *s, const struct role *role);
/* Returns the name of a daemon's systemd unit. */
const char *role_unit(struct setup *s, const struct role *role);

/* Inserts a role after the others of its kind. Returns CS_LIMIT if the list is full. */
enum cs_rc roles_add(struct roles *roles, const struct role *role,
                     struct cs_err *err) CS_MUST_CHECK;
/* Returns the role with this name, or NULL. */
const struct role *roles_find(const struct roles *roles, const char *name);
/* Lists the roles that have a file ROLE.yaml in 'directory'. */
enum cs_rc roles_in_directory(struct setup *s, const char *directory, struct roles *out,
                              struct cs_err *err) CS_MUST_CHECK;
