/* Names the roles, their users and their units; see roles.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "roles.h"

#include "base/str.h"

#include <string.h>

enum { MAX_POOL_NAME = 30 };

const char *role_kind_name(enum role_kind kind)
{
    static const char *const names[ROLE_KINDS] = {"auditor",  "keyd",    "signer",  "scheduler",
                                                  "notifier", "gateway", "operator"};
    return names[kind];
}

bool role_kind_has_pool(enum role_kind kind)
{
    return kind == ROLE_KEYD || kind == ROLE_SIGNER;
}

bool role_pool_is_valid(const char *name)
{
    const size_t n = strlen(name);
    return n > 0 && n <= MAX_POOL_NAME && name[0] != '-' && name[n - 1] != '-' &&
           strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-") == n;
}

bool role_parse(const char *name, struct role *out)
{
    for (enum role_kind kind = 0; kind < ROLE_KINDS; kind++) {
        if (!cs_str_starts(name, role_kind_name(kind)))
            continue;
        const char *rest = name + strlen(role_kind_name(kind));
        const bool pooled = role_kind_has_pool(kind);
        if (pooled ? *rest != '-' || !role_pool_is_valid(rest + 1) : *rest != '\0')
            return false;
        *out = (struct role){.kind = kind, .name = name, .pool = pooled ? rest + 1 : ""};
        return true;
    }
    return false;
}

bool role_has_database_account(const struct role *role)
{
    return role->kind == ROLE_GATEWAY || role->kind == ROLE_SCHEDULER ||
           role->kind == ROLE_NOTIFIER;
}

const char *role_program(struct setup *s, const struct role *role)
{
    return setup_text(s, "countersign-%s", role_kind_name(role->kind));
}

const char *role_unit(struct setup *s, const struct role *role)
{
    return setup_text(s, "%s%s%s.service", role_program(s, role), *role->pool == '\0' ? "" : "@",
                      role->pool);
}

enum cs_rc roles_add(struct roles *roles, const struct role *role, struct cs_err *err)
{
    if (roles->n == ROLES_MAX)
        return cs_err_set(err, CS_LIMIT, "setup supports at most %d signer pools", ROLES_MAX_POOLS);
    size_t i = roles->n++;
    for (; i > 0 && roles->items[i - 1].kind > role->kind; i--)
        roles->items[i] = roles->items[i - 1];
    roles->items[i] = *role;
    return CS_OK;
}

const struct role *roles_find(const struct roles *roles, const char *name)
{
    for (size_t i = 0; i < roles->n; i++) {
        if (strcmp(roles->items[i].name, name) == 0)
            return &roles->items[i];
    }
    return NULL;
}

enum cs_rc roles_in_directory(struct setup *s, const char *directory, struct roles *out,
                              struct cs_err *err)
{
    struct setup_names files;
    CS_TRY(setup_list(s, directory, &files, err));
    out->n = 0;
    for (size_t i = 0; i < files.n; i++) {
        struct role role;
        const char *dot = strrchr(files.items[i], '.');
        if (dot != NULL && strcmp(dot, ".yaml") == 0 &&
            role_parse(setup_text(s, "%.*s", (int)(dot - files.items[i]), files.items[i]), &role))
            CS_TRY(roles_add(out, &role, err));
    }
    return setup_check_memory(s, err);
}
