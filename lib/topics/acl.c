/* Parses acl.yaml and makes a cluster's rules match it; see acl.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "topics/acl.h"

#include "base/str.h"
#include "topics/nodes.h"

#include <string.h>

enum { MAX_RULES = 2000 };

static const char topic_prefix[] = "cs.";

struct reader {
    struct cs_arena *arena;
    struct cs_acls *out;
    const char *pools;
    /* The members below describe the role that is being read. */
    const char *principal;
    const char *pool; /* the principal's pool; NULL if it is not specific to a pool */
    size_t pool_len;
    const char *operation;
    const char *resource;
};

static enum cs_rc add(struct reader *r, const char *resource, const char *name, const char *pattern,
                      const char *operation, struct cs_err *err)
{
    if (name == NULL || r->principal == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (r->out->n == MAX_RULES)
        return cs_err_set(err, CS_LIMIT, "more than %d access rules", MAX_RULES);
    r->out->rules[r->out->n++] = (struct cs_kafka_acl){.resource = resource,
                                                       .name = name,
                                                       .pattern = pattern,
                                                       .principal = r->principal,
                                                       .host = "*",
                                                       .operation = operation,
                                                       .permission = "ALLOW"};
    return CS_OK;
}

static enum cs_rc add_name(void *ctx, const char *name, struct cs_err *err)
{
    struct reader *r = ctx;
    return add(r, r->resource, name, "LITERAL", r->operation, err);
}

/* Adds a rule for each name in the role's list 'member' (read, write or groups). A pool's
 * principal gets only that pool's names. */
static enum cs_rc add_list(struct reader *r, const struct cs_yaml *role, const char *member,
                           const char *resource, const char *operation, struct cs_err *err)
{
    const struct cs_yaml *list = cs_yaml_member(role, member);
    r->resource = resource;
    r->operation = operation;
    if (list == NULL)
        return CS_OK;
    if (list->kind != CS_YAML_LIST)
        return nodes_invalid(list, "expected a list of names", err);
    for (size_t i = 0; i < list->n; i++) {
        const char *name = cs_yaml_text(list->items[i]);
        if (*name == '\0')
            return nodes_invalid(list->items[i], "expected a name", err);
        if (r->pool != NULL)
            CS_TRY(add_name(r, nodes_for_pool(r->arena, name, r->pool, r->pool_len), err));
        else
            CS_TRY(nodes_expand(name, r->pools, r->arena, add_name, r, err));
    }
    return CS_OK;
}

static enum cs_rc add_common(struct reader *r, bool manage, struct cs_err *err)
{
    static const char *const manager[] = {"CREATE", "ALTER", "ALTER_CONFIGS"};
    CS_TRY(add(r, "TOPIC", topic_prefix, "PREFIXED", "DESCRIBE", err));
    CS_TRY(add(r, "TOPIC", topic_prefix, "PREFIXED", "DESCRIBE_CONFIGS", err));
    /* Consumers with explicit positions use "none" as the name of a group that they never join. */
    CS_TRY(add(r, "GROUP", "none", "LITERAL", "DESCRIBE", err));
    for (size_t i = 0; manage && i < sizeof(manager) / sizeof(manager[0]); i++)
        CS_TRY(add(r, "TOPIC", topic_prefix, "PREFIXED", manager[i], err));
    return manage ? add(r, "BROKER", "kafka-cluster", "LITERAL", "DESCRIBE", err) : CS_OK;
}

static enum cs_rc add_role(struct reader *r, const struct cs_yaml *role, struct cs_err *err)
{
    bool manages = false;
    const struct cs_yaml *manage = cs_yaml_member(role, "manage");
    if (manage != NULL && !cs_yaml_boolean(cs_yaml_text(manage), &manages))
        return nodes_invalid(manage, "'manage' must be true or false", err);
    CS_TRY(add_common(r, manages, err));
    CS_TRY(add_list(r, role, "read", "TOPIC", "READ", err));
    CS_TRY(add_list(r, role, "write", "TOPIC", "WRITE", err));
    return add_list(r, role, "groups", "GROUP", "READ", err);
}

static enum cs_rc read_role(struct reader *r, const struct cs_yaml *role, struct cs_err *err)
{
    if (role->kind != CS_YAML_MAP)
        return nodes_invalid(
            role, "each role must be a mapping: {name, principal, read, write, groups}", err);
    const char *principal = cs_yaml_text(cs_yaml_member(role, "principal"));
    if (!cs_str_starts(principal, "User:"))
        return nodes_invalid(role, "'principal' must have the form User:gateway", err);
    r->pool = NULL;
    if (strstr(principal, "POOL") == NULL) {
        r->principal = cs_arena_strdup(r->arena, principal);
        return add_role(r, role, err);
    }
    for (const char *p = r->pools; *p != '\0';) {
        r->pool = p;
        r->pool_len = strcspn(p, ",");
        r->principal = nodes_for_pool(r->arena, principal, p, r->pool_len);
        CS_TRY(add_role(r, role, err));
        p += r->pool_len + (p[r->pool_len] == ',' ? 1 : 0);
    }
    return CS_OK;
}

static enum cs_rc read_document(struct reader *r, const struct cs_yaml *root, struct cs_err *err)
{
    const struct cs_yaml *list = cs_yaml_member(root, "roles");
    if (list == NULL || list->kind != CS_YAML_LIST)
        return nodes_invalid(root, "the file must contain a list named 'roles'", err);
    for (size_t i = 0; i < list->n; i++)
        CS_TRY(read_role(r, list->items[i], err));
    return CS_OK;
}

enum cs_rc cs_acls_parse(struct cs_bytes text, const char *pools, struct cs_arena *a,
                         struct cs_acls *out, struct cs_err *err)
{
    const struct cs_yaml *root = NULL;
    struct cs_acls list = {.rules = cs_arena_alloc(a, MAX_RULES * sizeof(*list.rules))};
    struct reader r = {.arena = a, .out = &list, .pools = pools};
    if (list.rules == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(nodes_load(text, a, &root, err));
    CS_TRY(read_document(&r, root, err));
    *out = list;
    return CS_OK;
}

enum cs_rc cs_acls_format_principals(struct cs_acls *acls, const char *format, struct cs_arena *a,
                                     struct cs_err *err)
{
    static const char user[] = "User:";
    static const char placeholder[] = "NAME";
    const char *at = strstr(format, placeholder);
    if (!cs_str_starts(format, user) || at == NULL)
        return cs_err_set(err, CS_INVALID,
                          "invalid principal format '%.100s': it must start with User: and contain "
                          "NAME, as in User:CN=NAME",
                          format);
    for (size_t i = 0; i < acls->n; i++) {
        struct cs_kafka_acl *rule = &acls->rules[i];
        rule->principal = cs_arena_printf(a, "%.*s%s%s", (int)(at - format), format,
                                          rule->principal + strlen(user), at + strlen(placeholder));
        if (rule->principal == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    return CS_OK;
}

/* --- comparing with a cluster ----------------------------------------------------------------- */

struct found {
    struct cs_arena *arena;
    struct cs_acls list;
    bool full;
};

static void collect_rule(void *ctx, const struct cs_kafka_acl *a)
{
    struct found *f = ctx;
    struct cs_kafka_acl *copy = &f->list.rules[f->list.n];
    if (f->list.n == MAX_RULES) {
        f->full = true;
        return;
    }
    *copy = *a;
    copy->name = cs_arena_strdup(f->arena, a->name);
    copy->principal = cs_arena_strdup(f->arena, a->principal);
    copy->host = cs_arena_strdup(f->arena, a->host);
    f->full = f->full || copy->name == NULL || copy->principal == NULL || copy->host == NULL;
    f->list.n++;
}

static enum cs_rc list_all(const struct cs_kafka_options *o, struct cs_arena *a,
                           struct cs_acls *out, struct cs_err *err)
{
    struct found f = {.arena = a,
                      .list = {.rules = cs_arena_alloc(a, MAX_RULES * sizeof(*f.list.rules))}};
    if (f.list.rules == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_kafka_acl_list(o, collect_rule, &f, err));
    if (f.full)
        return cs_err_set(err, CS_LIMIT, "the cluster has more than %d access rules", MAX_RULES);
    *out = f.list;
    return CS_OK;
}

static bool rules_equal(const struct cs_kafka_acl *a, const struct cs_kafka_acl *b)
{
    return strcmp(a->resource, b->resource) == 0 && strcmp(a->name, b->name) == 0 &&
           strcmp(a->pattern, b->pattern) == 0 && strcmp(a->principal, b->principal) == 0 &&
           strcmp(a->host, b->host) == 0 && strcmp(a->operation, b->operation) == 0 &&
           strcmp(a->permission, b->permission) == 0;
}

static bool contains(const struct cs_acls *list, const struct cs_kafka_acl *a)
{
    for (size_t i = 0; i < list->n; i++) {
        if (rules_equal(&list->rules[i], a))
            return true;
    }
    return false;
}

static bool has_principal(const struct cs_acls *want, const char *principal)
{
    for (size_t i = 0; i < want->n; i++) {
        if (strcmp(want->rules[i].principal, principal) == 0)
            return true;
    }
    return false;
}

/* Returns true for a wildcard or short-prefix rule that grants access to the "cs." topics along
 * with others. */
static bool covers_all_topics(const struct cs_kafka_acl *a)
{
    if (strcmp(a->resource, "TOPIC") != 0 || strcmp(a->permission, "ALLOW") != 0)
        return false;
    return strcmp(a->name, "*") == 0 || (strcmp(a->pattern, "PREFIXED") == 0 &&
                                         strncmp(topic_prefix, a->name, strlen(a->name)) == 0);
}

static bool is_relevant(const struct cs_acls *want, const struct cs_kafka_acl *a)
{
    return (strcmp(a->resource, "TOPIC") == 0 && cs_str_starts(a->name, topic_prefix)) ||
           has_principal(want, a->principal) || covers_all_topics(a);
}

enum cs_rc cs_acls_compare(const struct cs_kafka_options *o, const struct cs_acls *want,
                           struct cs_arena *a, cs_acls_differ *differ, void *ctx,
                           struct cs_err *err)
{
    struct cs_acls have;
    CS_TRY(list_all(o, a, &have, err));
    for (size_t i = 0; i < want->n; i++) {
        if (!contains(&have, &want->rules[i]))
            differ(ctx, &want->rules[i], false);
    }
    for (size_t i = 0; i < have.n; i++) {
        if (is_relevant(want, &have.rules[i]) && !contains(want, &have.rules[i]))
            differ(ctx, &have.rules[i], true);
    }
    return CS_OK;
}

struct difference {
    const struct cs_acls *want;
    struct cs_acls missing;
    struct cs_acls extra;
    const struct cs_kafka_acl *foreign;
};

static void classify_difference(void *ctx, const struct cs_kafka_acl *a, bool extra)
{
    struct difference *d = ctx;
    if (extra && !cs_str_starts(a->name, topic_prefix) && !has_principal(d->want, a->principal))
        d->foreign = a;
    else if (extra)
        d->extra.rules[d->extra.n++] = *a;
    else
        d->missing.rules[d->missing.n++] = *a;
}

enum cs_rc cs_acls_apply(const struct cs_kafka_options *o, const struct cs_acls *want,
                         struct cs_arena *a, size_t *added, size_t *removed, struct cs_err *err)
{
    const size_t bytes = MAX_RULES * sizeof(struct cs_kafka_acl);
    struct difference d = {.want = want,
                           .missing = {.rules = cs_arena_alloc(a, bytes)},
                           .extra = {.rules = cs_arena_alloc(a, bytes)}};
    if (d.missing.rules == NULL || d.extra.rules == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_acls_compare(o, want, a, classify_difference, &d, err));
    CS_TRY(cs_kafka_acl_add(o, d.missing.rules, d.missing.n, err));
    CS_TRY(cs_kafka_acl_remove(o, d.extra.rules, d.extra.n, err));
    *added = d.missing.n;
    *removed = d.extra.n;
    if (d.foreign != NULL)
        return cs_err_code(err, CS_INVALID, "kafka.wide_acl",
                           "an access rule lets %s %s the topics '%s', which include "
                           "Countersign's; remove the rule or restrict it to other topics",
                           d.foreign->principal, d.foreign->operation, d.foreign->name);
    return CS_OK;
}
