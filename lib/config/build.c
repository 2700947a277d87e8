/* Builds an organization's entities in dependency order, and compares each with its previous
 * revision; see build.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/build_internal.h"

#include "base/nearest.h"
#include "codec/field.h"
#include "codec/message.h"
#include "config/revision_order.h"
#include "crypto/hash.h"
#include "model/ids.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

char *build_text(const char *s)
{
    return cs_field_text(s == NULL ? "" : s);
}

enum cs_rc build_nomem(struct cs_err *err)
{
    return cs_err_set(err, CS_NOMEM, "out of memory");
}

enum cs_rc build_unknown_slug(struct cs_build *b, const struct built *w, const char *where,
                              const char *what, const char *slug, struct cs_err *err)
{
    struct cs_nearest near = {.typed = slug};
    const bool people = strcmp(what, "user") == 0;
    for (size_t i = 0; people && i < w->n_users; i++)
        cs_nearest_try(&near, w->users[i].slug);
    for (size_t i = 0; people && i < w->n_groups; i++)
        cs_nearest_try(&near, w->groups[i].slug);
    for (size_t i = 0; strcmp(what, "certificate") == 0 && i < w->n_certificates; i++)
        cs_nearest_try(&near, w->certificates[i].slug);
    for (size_t i = 0; strcmp(what, "project") == 0 && i < w->n_projects; i++)
        cs_nearest_try(&near, w->projects[i].slug);
    return cs_err_set(err, CS_INVALID, "%s: there is no %s '%.60s'%s%s%s%s", where, what, slug,
                      b->alone ? "" : " in the file", near.name == NULL ? "" : "; did you mean '",
                      near.name == NULL ? "" : near.name, near.name == NULL ? "" : "'?");
}

enum cs_rc build_error_at(struct cs_build *b, const void *at, enum cs_rc rc)
{
    if (rc != CS_OK && b->at == NULL)
        b->at = at;
    return rc;
}

enum cs_rc build_report_and_continue(struct cs_build *b, enum cs_rc rc, struct cs_err *err)
{
    if (rc == CS_OK || b->port->wrong == NULL || rc == CS_NOMEM || rc == CS_RETRY || rc == CS_FATAL)
        return rc;
    b->port->wrong(b->port->self, b->at, err);
    b->at = NULL;
    b->n_wrong++;
    return CS_OK;
}

enum cs_rc build_find_slot(struct cs_build *b, const struct build_list *list, const char *slug,
                           const char *what, void **out, struct cs_err *err)
{
    uint8_t *all = list->all;
    for (size_t i = 0; i < *list->n; i++) {
        const char *const *have = (const char *const *)(const void *)(all + i * list->size);
        if (strcmp(*have, slug) != 0)
            continue;
        if (!b->alone)
            return cs_err_set(err, CS_INVALID, "%s appears twice in the file; remove one of them",
                              what);
        *out = all + i * list->size;
        return CS_OK;
    }
    *out = all + (*list->n)++ * list->size;
    return CS_OK;
}

enum cs_rc build_allocate_lists(struct cs_build *b, const struct cs_organization *o,
                                struct built *w, struct cs_err *err)
{
    const size_t more = (b->alone ? b->n_heads : 0) + 1;
    w->users = cs_arena_alloc(b->a, (o->n_users + more) * sizeof(*w->users));
    w->groups = cs_arena_alloc(b->a, (o->n_groups + more) * sizeof(*w->groups));
    w->projects = cs_arena_alloc(b->a, (o->n_projects + more) * sizeof(*w->projects));
    w->certificates = cs_arena_alloc(b->a, (o->n_certificates + more) * sizeof(*w->certificates));
    return w->users == NULL || w->groups == NULL || w->projects == NULL || w->certificates == NULL
               ? build_nomem(err)
               : CS_OK;
}

void build_warn(struct cs_build *b, const char *what, const char *fmt, ...)
{
    char why[600];
    va_list ap;
    va_start(ap, fmt);
    const int n = vsnprintf(why, sizeof(why), fmt, ap);
    va_end(ap);
    if (n > 0)
        b->port->tell(b->port->self, "warning", what, 0, why);
}

enum cs_rc build_derive_id(struct cs_build *b, const char *kind, const char *parent,
                           const char *slug, const char **out, struct cs_err *err)
{
    char *id = cs_arena_alloc(b->a, CS_UUID_TEXT);
    if (id == NULL)
        return build_nomem(err);
    cs_entity_id(b->environment, kind, parent, slug, id);
    *out = id;
    return CS_OK;
}

static struct cs_build_head *find_head(struct cs_build *b, const char *id)
{
    for (size_t i = 0; i < b->n_heads; i++) {
        if (strcmp(b->heads[i].id, id) == 0)
            return &b->heads[i];
    }
    return NULL;
}

const ProtobufCMessage *build_previous_body(struct cs_build *b, const char *id,
                                            const ProtobufCMessageDescriptor *d)
{
    ProtobufCMessage *m = NULL;
    const struct cs_build_head *h = find_head(b, id);
    if (h == NULL || h->deleted || cs_message_unpack(d, h->body, b->a, &m, NULL) != CS_OK)
        return NULL;
    return m;
}

/* Sets *out if 'm' equals the head's body. Ignores a signing policy's revision order fields. */
static enum cs_rc is_unchanged(struct cs_build *b, const struct cs_build_head *h,
                               const ProtobufCMessage *m, bool *out, struct cs_err *err)
{
    struct cs_bytes bytes;
    *out = false;
    if (h == NULL || h->deleted)
        return CS_OK;
    if (m->descriptor == &cs__config__signing_policy__descriptor) {
        const ProtobufCMessage *before = build_previous_body(b, h->id, m->descriptor);
        return before == NULL
                   ? CS_OK
                   : cs_revision_order_same((const Cs__Config__SigningPolicy *)before,
                                            (const Cs__Config__SigningPolicy *)m, b->a, out, err);
    }
    CS_TRY(cs_message_pack(m, b->a, &bytes, err));
    *out = cs_bytes_eq(bytes, h->body);
    return CS_OK;
}

enum cs_rc build_emit_revision(struct cs_build *b, const struct build_entity_ref *e,
                               ProtobufCMessage *m, struct cs_err *err)
{
    struct cs_bytes bytes;
    struct cs_build_head *h = find_head(b, e->id);
    const uint64_t have = h == NULL ? 0 : h->revision;
    const bool policy = e->kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY;
    bool same = false;
    if (h != NULL)
        h->named = true;
    CS_TRY(is_unchanged(b, h, m, &same, err));
    if (same && !(policy && b->renew_policies) && !(b->signs && h->unbound))
        return CS_OK;
    if (policy) {
        Cs__Config__SigningPolicy *p = (Cs__Config__SigningPolicy *)m;
        const struct cs_bytes before = h == NULL ? cs_bytes(NULL, 0) : h->body;
        p->revision = have + 1;
        CS_TRY(cs_revision_order_set(p, before, b->a, err));
    }
    CS_TRY(cs_message_pack(m, b->a, &bytes, err));
    /* As in "signing policy release"; slugs have no spaces. */
    const char *slug = strrchr(e->what, ' ');
    const struct cs_build_revision r = {.kind = e->kind,
                                        .id = e->id,
                                        .slug = slug == NULL ? e->what : slug + 1,
                                        .revision = have + 1,
                                        .body = bytes};
    CS_TRY(b->port->revision(b->port->self, &r, err));
    b->port->tell(b->port->self, have == 0 ? "new" : "changed", e->what, have + 1, NULL);
    return CS_OK;
}

enum cs_rc build_display_name(struct cs_build *b, const char *kind, const char *slug,
                              const char **out, struct cs_err *err)
{
    *out = cs_arena_printf(b->a, "%s %s", kind, slug);
    return *out == NULL ? build_nomem(err) : CS_OK;
}

/* Returns true if 'slug' is a user in these definitions or an existing user. */
static bool is_user(const struct cs_organization *o, const struct built *w, const char *slug)
{
    for (size_t i = 0; i < o->n_users; i++) {
        if (strcmp(o->users[i].slug, slug) == 0)
            return true;
    }
    return build_find_user(w, slug) != NULL;
}

enum cs_rc build_organization(struct cs_build *b, const struct cs_organization *o,
                              const struct built *w, struct cs_err *err)
{
    Cs__Config__Organization m = CS__CONFIG__ORGANIZATION__INIT;
    const char *what = NULL;
    const char *contact = NULL;
    CS_TRY(build_display_name(b, "organization", o->slug, &what, err));
    if (o->contact != NULL && !is_user(o, w, o->contact))
        return build_error_at(
            b, &o->contact,
            cs_err_set(err, CS_INVALID, "%s: the contact '%s' is not a user", what, o->contact));
    if (o->contact != NULL)
        CS_TRY(build_derive_id(b, "user", b->organization_id, o->contact, &contact, err));
    m.id = build_text(b->organization_id);
    m.slug = build_text(o->slug);
    m.name = build_text(o->name);
    m.contact_id = build_text(contact);
    m.time_zone = build_text(o->time_zone);
    m.require_two_factor = o->require_two_factor;
    m.largest_file = (uint64_t)o->largest_file;
    m.requests_per_day = (uint32_t)o->requests_per_day;
    m.retention_days = (uint32_t)o->retention_days;
    const struct build_entity_ref e = {.kind = CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION,
                                       .id = b->organization_id,
                                       .what = what};
    return build_emit_revision(b, &e, &m.base, err);
}

static enum cs_rc build_all_entities(struct cs_build *b, const struct cs_organization *o,
                                     struct built *w, struct cs_err *err)
{
    for (size_t i = 0; i < o->n_users; i++)
        CS_TRY(build_report_and_continue(b, build_user(b, &o->users[i], w, err), err));
    for (size_t i = 0; i < o->n_groups; i++)
        CS_TRY(build_report_and_continue(b, build_group(b, &o->groups[i], w, err), err));
    for (size_t i = 0; i < o->n_tokens; i++)
        CS_TRY(build_report_and_continue(b, build_token(b, o, &o->tokens[i], w, err), err));
    for (size_t i = 0; i < o->n_certificates; i++)
        CS_TRY(build_report_and_continue(b, build_certificate(b, o, &o->certificates[i], w, err),
                                         err));
    build_check_successors(b, w);
    for (size_t i = 0; i < o->n_projects; i++)
        CS_TRY(build_report_and_continue(b, build_project(b, w, &o->projects[i], err), err));
    for (size_t i = 0; i < o->n_webhooks; i++)
        CS_TRY(build_report_and_continue(b, build_webhook(b, &o->webhooks[i], w, err), err));
    return CS_OK;
}

enum cs_rc cs_build_organization(struct cs_build *b, const struct cs_organization *o,
                                 struct cs_err *err)
{
    struct built w = {0};
    CS_TRY(build_allocate_lists(b, o, &w, err));
    CS_TRY(build_report_and_continue(b, build_organization(b, o, &w, err), err));
    CS_TRY(build_all_entities(b, o, &w, err));
    return b->n_wrong == 0 ? CS_OK
                           : cs_err_code(err, CS_INVALID, "config.invalid",
                                         "%zu errors: nothing was changed", b->n_wrong);
}
