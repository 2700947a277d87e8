/* Builds the revisions of users, groups and API tokens; see build.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/build_internal.h"

#include "base/clock.h"
#include "base/nearest.h"
#include "base/network.h"
#include "codec/field.h"
#include "config/api_token.h"
#include "crypto/hash.h"
#include "crypto/mail_identity.h"
#include "model/address.h"
#include "model/roles.h"

#include <string.h>

enum { SALT = 16 };

/* Keeps the salt while the address is unchanged, so that an unchanged user gets no new revision. */
static enum cs_rc set_address(struct cs_build *b, const char *id, const char *email,
                              Cs__Config__User *m, struct cs_err *err)
{
    uint8_t hash[CS_SHA256_SIZE];
    uint8_t salt[SALT];
    const Cs__Config__User *old =
        (const Cs__Config__User *)build_previous_body(b, id, &cs__config__user__descriptor);
    if (old != NULL && old->address_salt.len > 0) {
        if (cs_address_hash(cs_field_bytes(&old->address_salt), email, hash) &&
            cs_bytes_eq(cs_bytes(hash, sizeof(hash)),
                        cs_bytes(old->address_hash.data, old->address_hash.len))) {
            m->address_hash = old->address_hash;
            m->address_salt = old->address_salt;
            return CS_OK;
        }
    }
    cs_random(salt, sizeof(salt));
    if (!cs_address_hash(cs_bytes(salt, sizeof(salt)), email, hash))
        return cs_err_set(err, CS_INVALID, "the e-mail address is too long (%zu bytes)",
                          strlen(email));
    m->address_hash.data = cs_arena_memdup(b->a, hash, sizeof(hash));
    m->address_hash.len = sizeof(hash);
    m->address_salt.data = cs_arena_memdup(b->a, salt, sizeof(salt));
    m->address_salt.len = sizeof(salt);
    return m->address_hash.data == NULL || m->address_salt.data == NULL ? build_nomem(err) : CS_OK;
}

struct built_user *build_find_user_by_id(const struct built *w, const char *id)
{
    for (size_t i = 0; i < w->n_users; i++) {
        if (w->users[i].m.id != NULL && strcmp(w->users[i].m.id, id) == 0)
            return &w->users[i];
    }
    return NULL;
}

struct built_user *build_find_user(const struct built *w, const char *slug)
{
    for (size_t i = 0; i < w->n_users; i++) {
        if (strcmp(w->users[i].slug, slug) == 0)
            return &w->users[i];
    }
    return NULL;
}

/* Rejects an undeliverable address now. Otherwise the user would wait forever for mail. */
static enum cs_rc check_email(const char *what, const char *email, struct cs_err *err)
{
    char address[CS_MAIL_ADDRESS];
    return cs_mail_address(email, address, err) == CS_OK ? CS_OK
                                                         : cs_err_wrap(err, "%s: email", what);
}

enum cs_rc build_check_not_erased(const struct built_user *u, const char *what, const char *as,
                                  struct cs_err *err)
{
    return u->m.forgotten
               ? cs_err_set(err, CS_INVALID,
                            "%s: the personal data of '%s' was erased; name another user in %s",
                            what, u->slug, as)
               : CS_OK;
}

static bool had_role(const Cs__Config__User *before, const char *role)
{
    for (size_t i = 0; before != NULL && i < before->n_roles; i++) {
        if (strcmp(before->roles[i], role) == 0)
            return true;
    }
    return false;
}

/* A misspelled role would silently grant nothing, so it is rejected. An unknown role that the
 * user already had is kept, with a warning. */
static enum cs_rc check_role(struct cs_build *b, const char *id, const char *what, const char *role,
                             struct cs_err *err)
{
    struct cs_nearest near = {.typed = role};
    if (cs_user_role_known(role))
        return CS_OK;
    for (size_t i = 0; cs_user_role(i) != NULL; i++)
        cs_nearest_try(&near, cs_user_role(i));
    if (had_role(
            (const Cs__Config__User *)build_previous_body(b, id, &cs__config__user__descriptor),
            role)) {
        build_warn(b, what, "the role '%s' is unknown and grants no permissions", role);
        return CS_OK;
    }
    return cs_err_code(err, CS_INVALID, "user.role", "%s: unknown role '%.60s'%s%s%s", what, role,
                       near.name == NULL ? "" : "; did you mean '",
                       near.name == NULL ? "" : near.name, near.name == NULL ? "" : "'?");
}

static enum cs_rc set_roles(struct cs_build *b, const struct cs_org_user *u, const char *what,
                            Cs__Config__User *m, struct cs_err *err)
{
    m->roles = cs_arena_alloc(b->a, (u->roles.n + 1) * sizeof(*m->roles));
    if (m->roles == NULL)
        return build_nomem(err);
    for (size_t i = 0; i < u->roles.n; i++) {
        CS_TRY(build_error_at(b, &u->roles, check_role(b, m->id, what, u->roles.list[i], err)));
        m->roles[m->n_roles++] = build_text(u->roles.list[i]);
    }
    return CS_OK;
}

static enum cs_rc set_responsible(struct cs_build *b, const struct cs_org_user *u,
                                  const struct built *w, const char *what, Cs__Config__User *m,
                                  struct cs_err *err)
{
    if (u->ci && u->responsible == NULL)
        return build_error_at(
            b, u, cs_err_set(err, CS_INVALID, "%s: 'responsible' is required for a CI user", what));
    if (u->responsible == NULL)
        return CS_OK;
    const struct built_user *r = build_find_user(w, u->responsible);
    if (r == NULL)
        return build_error_at(
            b, &u->responsible,
            cs_err_set(err, CS_INVALID,
                       b->alone
                           ? "%s: the responsible user '%s' does not exist"
                           : "%s: the responsible user '%s' must be listed before it in the file",
                       what, u->responsible));
    CS_TRY(
        build_error_at(b, &u->responsible, build_check_not_erased(r, what, "'responsible'", err)));
    m->responsible_user_id = r->m.id;
    return CS_OK;
}

/* Users and groups share one namespace, because a group can be named wherever a user can. */
static enum cs_rc check_no_group(struct cs_build *b, const struct built *w, const char *slug,
                                 const char *what, struct cs_err *err)
{
    size_t i = 0;
    while (i < w->n_groups && strcmp(w->groups[i].slug, slug) != 0)
        i++;
    if (i == w->n_groups)
        return CS_OK;
    return cs_err_set(err, CS_INVALID,
                      "%s: a group with the slug '%s'%s exists; choose another slug", what, slug,
                      b->alone ? " already" : "");
}

enum cs_rc build_user(struct cs_build *b, const struct cs_org_user *u, struct built *w,
                      struct cs_err *err)
{
    const char *id = NULL;
    const char *what = NULL;
    void *slot = NULL;
    CS_TRY(build_display_name(b, "user", u->slug, &what, err));
    CS_TRY(build_derive_id(b, "user", b->organization_id, u->slug, &id, err));
    CS_TRY(build_error_at(b, &u->slug,
                          build_find_slot(b, BUILD_LIST(w, users), u->slug, what, &slot, err)));
    struct built_user *out = slot;
    Cs__Config__User *m = &out->m;
    *out = (struct built_user){.slug = u->slug, .email = u->email == NULL ? "" : u->email};
    cs__config__user__init(m);
    m->id = build_text(id);
    m->organization_id = build_text(b->organization_id);
    m->slug = build_text(u->slug);
    m->is_ci = u->ci;
    m->disabled = u->disabled || u->forgotten;
    m->forgotten = u->forgotten;
    const Cs__Config__User *old =
        (const Cs__Config__User *)build_previous_body(b, id, &cs__config__user__descriptor);
    if (old != NULL && !u->forgotten && !u->ci) { /* only the user registers and deletes them */
        m->passkeys = old->passkeys;
        m->n_passkeys = old->n_passkeys;
    }
    CS_TRY(set_roles(b, u, what, m, err));
    CS_TRY(build_error_at(b, &u->slug, check_no_group(b, w, u->slug, what, err)));
    CS_TRY(set_responsible(b, u, w, what, m, err));
    if (!u->ci && u->email == NULL && !u->forgotten)
        return build_error_at(
            b, u, cs_err_set(err, CS_INVALID, "%s: 'email' is required for a person", what));
    if (u->email != NULL) {
        CS_TRY(build_error_at(b, &u->email, check_email(what, u->email, err)));
        CS_TRY(set_address(b, id, u->email, m, err));
    }
    if (!u->forgotten)
        CS_TRY(b->port->person(b->port->self, id, u->name, u->email == NULL ? "" : u->email, err));
    const struct build_entity_ref e = {
        .kind = CS__CONFIG__ENTITY_KIND__ENTITY_USER, .id = id, .what = what};
    return build_emit_revision(b, &e, &m->base, err);
}

/* --- groups -------------------------------------------------------------------------------------
 */

static enum cs_rc set_members(struct cs_build *b, const struct cs_org_group *g,
                              const struct built *w, const char *what, Cs__Config__Group *m,
                              struct cs_err *err)
{
    m->member_ids = cs_arena_alloc(b->a, (g->members.n + 1) * sizeof(*m->member_ids));
    if (m->member_ids == NULL)
        return build_nomem(err);
    for (size_t i = 0; i < g->members.n; i++) {
        const struct built_user *u = build_find_user(w, g->members.list[i]);
        if (u == NULL)
            return build_unknown_slug(b, w, what, "user", g->members.list[i], err);
        CS_TRY(build_check_not_erased(u, what, "'members'", err));
        m->member_ids[m->n_member_ids++] = u->m.id;
    }
    return CS_OK;
}

enum cs_rc build_group(struct cs_build *b, const struct cs_org_group *g, struct built *w,
                       struct cs_err *err)
{
    const char *id = NULL;
    const char *what = NULL;
    void *slot = NULL;
    CS_TRY(build_display_name(b, "group", g->slug, &what, err));
    CS_TRY(build_derive_id(b, "group", b->organization_id, g->slug, &id, err));
    CS_TRY(build_error_at(b, &g->slug,
                          build_find_slot(b, BUILD_LIST(w, groups), g->slug, what, &slot, err)));
    struct built_group *out = slot;
    *out = (struct built_group){.slug = g->slug};
    cs__config__group__init(&out->m);
    out->m.id = build_text(id);
    out->m.organization_id = build_text(b->organization_id);
    out->m.slug = build_text(g->slug);
    out->m.name = build_text(g->name);
    if (build_find_user(w, g->slug) != NULL)
        return build_error_at(b, &g->slug,
                              cs_err_set(err, CS_INVALID,
                                         "%s: a user already has this slug; choose another slug",
                                         what));
    CS_TRY(build_error_at(b, &g->members, set_members(b, g, w, what, &out->m, err)));
    const struct build_entity_ref e = {
        .kind = CS__CONFIG__ENTITY_KIND__ENTITY_GROUP, .id = id, .what = what};
    return build_emit_revision(b, &e, &out->m.base, err);
}

/* 'once' skips duplicates, which occur when a user is in several groups. */
static void add_id(struct build_user_list *out, char *id, bool once)
{
    size_t i = 0;
    while (once && i < out->n && strcmp(out->ids[i], id) != 0)
        i++;
    if (!once || i == out->n)
        out->ids[out->n++] = id;
}

static const struct built_group *find_group(const struct built *w, const char *slug)
{
    size_t i = 0;
    while (i < w->n_groups && strcmp(w->groups[i].slug, slug) != 0)
        i++;
    return i < w->n_groups ? &w->groups[i] : NULL;
}

/* Allocates enough room for every member of every named group. */
static enum cs_rc allocate_user_list(struct cs_build *b, const struct built *w,
                                     const struct cs_org_texts *slugs, struct build_user_list *out,
                                     struct cs_err *err)
{
    size_t capacity = slugs->n + 1;
    for (size_t i = 0; i < slugs->n; i++) {
        const struct built_group *g = find_group(w, slugs->list[i]);
        capacity += g == NULL ? 0 : g->m.n_member_ids;
    }
    *out = (struct build_user_list){.ids = cs_arena_alloc(b->a, capacity * sizeof(*out->ids)),
                                    .named = cs_arena_alloc(b->a, capacity * sizeof(*out->named))};
    return out->ids == NULL || out->named == NULL ? build_nomem(err) : CS_OK;
}

enum cs_rc build_resolve_users(struct cs_build *b, const struct built *w,
                               const struct cs_org_texts *slugs, const char *where,
                               struct build_user_list *out, struct cs_err *err)
{
    bool grouped = false;
    CS_TRY(allocate_user_list(b, w, slugs, out, err));
    for (size_t i = 0; i < slugs->n; i++) {
        const struct built_user *u = build_find_user(w, slugs->list[i]);
        const struct built_group *g = u != NULL ? NULL : find_group(w, slugs->list[i]);
        if (u == NULL && g == NULL)
            return build_error_at(b, slugs,
                                  build_unknown_slug(b, w, where, "user", slugs->list[i], err));
        if (u != NULL) {
            out->named[out->n_named++] = u->m.id;
            add_id(out, u->m.id, grouped);
            continue;
        }
        grouped = true;
        out->named[out->n_named++] = g->m.id;
        for (size_t k = 0; k < g->m.n_member_ids; k++)
            add_id(out, g->m.member_ids[k], true);
    }
    out->n_named = grouped ? out->n_named : 0;
    return CS_OK;
}

/* --- tokens -------------------------------------------------------------------------------------
 */

static enum cs_rc new_secret(struct cs_build *b, const struct cs_org_token *t,
                             ProtobufCBinaryData *sha256, struct cs_err *err)
{
    char *full = cs_arena_alloc(b->a, CS_API_TOKEN_TEXT);
    uint8_t *hash = cs_arena_alloc(b->a, CS_SHA256_SIZE);
    if (full == NULL || hash == NULL || !cs_api_token_generate(full))
        return build_nomem(err);
    cs_sha256(full, strlen(full), hash);
    *sha256 = (ProtobufCBinaryData){.data = hash, .len = CS_SHA256_SIZE};
    return b->port->secret(b->port->self, t->name, full, err);
}

/* Resolves "project/policy" to an ID. The policy is in the definitions or, when building one
 * entity, exists already. */
static enum cs_rc policy_id(struct cs_build *b, const struct cs_organization *o, const char *name,
                            const char **out, struct cs_err *err)
{
    const char *slash = strchr(name, '/');
    const char *project =
        slash == NULL ? NULL : cs_arena_strndup(b->a, name, (size_t)(slash - name));
    const char *project_id = NULL;
    bool known = false;
    if (project != NULL) {
        CS_TRY(build_derive_id(b, "project", b->organization_id, project, &project_id, err));
        CS_TRY(build_derive_id(b, "signing-policy", project_id, slash + 1, out, err));
        known = b->alone &&
                build_previous_body(b, *out, &cs__config__signing_policy__descriptor) != NULL;
    }
    for (size_t i = 0; project != NULL && i < o->n_projects; i++) {
        const struct cs_org_project *p = &o->projects[i];
        for (size_t k = 0; strcmp(p->slug, project) == 0 && k < p->n_policies; k++)
            known = known || strcmp(p->policies[k].slug, slash + 1) == 0;
    }
    return known ? CS_OK
                 : cs_err_set(err, CS_INVALID,
                              "there is no signing policy '%.100s'%s; use the form PROJECT/POLICY",
                              name, b->alone ? "" : " in the file");
}

static enum cs_rc set_restrictions(struct cs_build *b, const struct cs_organization *o,
                                   const struct cs_org_token *t, Cs__Config__Token *m,
                                   struct cs_err *err)
{
    m->policy_ids = cs_arena_alloc(b->a, (t->policies.n + 1) * sizeof(*m->policy_ids));
    m->networks = cs_arena_alloc(b->a, (t->networks.n + 1) * sizeof(*m->networks));
    if (m->policy_ids == NULL || m->networks == NULL)
        return build_nomem(err);
    for (size_t i = 0; i < t->policies.n; i++) {
        const char *id = NULL;
        CS_TRY(build_error_at(b, &t->policies, policy_id(b, o, t->policies.list[i], &id, err)));
        m->policy_ids[m->n_policy_ids++] = build_text(id);
    }
    for (size_t i = 0; i < t->networks.n; i++) {
        struct cs_network n;
        CS_TRY(build_error_at(b, &t->networks, cs_network_read(t->networks.list[i], &n, err)));
        m->networks[m->n_networks++] = build_text(t->networks.list[i]);
    }
    return CS_OK;
}

/* Sets the hashes of the token's current secret and of its previous one. */
static enum cs_rc set_secret(struct cs_build *b, const struct cs_org_token *t,
                             const Cs__Config__Token *old, Cs__Config__Token *m, struct cs_err *err)
{
    if (old == NULL)
        return build_error_at(b, &t->name, new_secret(b, t, &m->sha256, err));
    m->sha256 = old->sha256;
    m->former_sha256 = old->former_sha256;
    m->former_until_ms = old->former_until_ms;
    if (b->renews_token_until_ms == 0)
        return CS_OK;
    m->former_sha256 = old->sha256;
    m->former_until_ms = b->renews_token_until_ms;
    return new_secret(b, t, &m->sha256, err);
}

enum cs_rc build_token(struct cs_build *b, const struct cs_organization *o,
                       const struct cs_org_token *t, const struct built *w, struct cs_err *err)
{
    Cs__Config__Token m = CS__CONFIG__TOKEN__INIT;
    const char *id = NULL;
    const char *what = NULL;
    const struct built_user *u = build_find_user(w, t->user);
    CS_TRY(build_display_name(b, "token", t->name, &what, err));
    if (u == NULL)
        return build_error_at(b, &t->user, build_unknown_slug(b, w, what, "user", t->user, err));
    CS_TRY(build_derive_id(b, "token", u->m.id, t->name, &id, err));
    const Cs__Config__Token *old =
        (const Cs__Config__Token *)build_previous_body(b, id, &cs__config__token__descriptor);
    m.id = build_text(id);
    m.organization_id = build_text(b->organization_id);
    m.user_id = u->m.id;
    m.name = build_text(t->name);
    m.revoked = t->revoked;
    if (t->expires != NULL)
        CS_TRY(cs_time_parse(t->expires, &m.expires_at_ms, err));
    CS_TRY(set_restrictions(b, o, t, &m, err));
    CS_TRY(set_secret(b, t, old, &m, err));
    const struct build_entity_ref e = {
        .kind = CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN, .id = id, .what = what};
    return build_emit_revision(b, &e, &m.base, err);
}
