/* Checks the ids in client-built configuration changes; see isolation.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "isolation.h"

#include "base/guard.h"
#include "codec/field.h"
#include "codec/message.h"
#include "config/fields.h"
#include "model/ids.h"

#include <string.h>

struct check {
    struct call *c;
    const struct changes *changes;
    struct cs_bytes previous; /* the body of the entity's current revision; empty for a new one */
};

/* Countersign derives version 8 UUIDs from slugs. Anyone can compute the id that an entity of
 * another organization has, or will have when it is created. */
static bool is_derived(const char *id)
{
    return id[14] == '8';
}

static bool is_own(const struct call *c, const char *id)
{
    char organization[CS_UUID_TEXT];
    return view_organization_of(c->g->view, id, organization) &&
           strcmp(organization, c->route.organization) == 0;
}

/* Returns true for a random UUID that no organization uses. MariaDB ignores the case of ids. */
static bool is_unused_random_id(const struct call *c, const char *id)
{
    char lower[CS_UUID_TEXT];
    char organization[CS_UUID_TEXT];
    return cs_uuid_parse(id, lower, NULL) == CS_OK && !is_derived(lower) &&
           !view_organization_of(c->g->view, lower, organization);
}

static bool may_use_id(const struct call *c, const struct view_entity *e)
{
    char derived[CS_UUID_TEXT];
    const struct cs_kind *kind = cs_kind_of((int)e->kind);
    if (is_own(c, e->id) || is_unused_random_id(c, e->id))
        return true;
    if (kind == NULL)
        return false;
    cs_entity_id(cs_reloader_environment(c->g->live), kind->id, view_parent(e), view_slug(e),
                 derived);
    return strcmp(derived, e->id) == 0;
}

static bool was_stored(const struct check *k, struct cs_bytes value)
{
    /* Earlier versions did not check these values. Their entities must remain editable. */
    return k->previous.len > 0 &&
           memmem(k->previous.ptr, k->previous.len, value.ptr, value.len) != NULL;
}

static bool may_refer_to(const struct check *k, const char *id)
{
    if (id[0] == '\0' || is_own(k->c, id) || is_unused_random_id(k->c, id))
        return true;
    for (size_t i = 0; i < k->changes->n; i++) {
        if (strcmp(k->changes->list[i]->entity_id, id) == 0)
            return true;
    }
    return cs_uuid_valid(id) && was_stored(k, cs_bytes_str(id));
}

/* Fields are recognized by name, so a reference that is added to config.proto is checked too. */
static bool is_reference(const ProtobufCFieldDescriptor *f)
{
    const char *suffix = strrchr(f->name, '_');
    return f->type == PROTOBUF_C_TYPE_STRING && suffix != NULL &&
           (strcmp(suffix, "_id") == 0 || strcmp(suffix, "_ids") == 0) &&
           strcmp(f->name, "repository_id") != 0; /* the CI system's number */
}

/* Returns the values of a string or message field, and their number in *n. */
static const void *const *values_of(const ProtobufCMessage *m, const ProtobufCFieldDescriptor *f,
                                    size_t *n)
{
    const void *member = (const uint8_t *)m + f->offset;
    if (f->label != PROTOBUF_C_LABEL_REPEATED) {
        *n = *(const void *const *)member == NULL ? 0 : 1;
        return member;
    }
    memcpy(n, (const uint8_t *)m + f->quantifier_offset, sizeof(*n));
    return *(const void *const *const *)member;
}

/* Returns the error for the first forbidden reference in the message's own fields, or NULL. */
static const char *check_fields(const struct check *k, const ProtobufCMessage *m)
{
    for (unsigned i = 0; i < m->descriptor->n_fields; i++) {
        const ProtobufCFieldDescriptor *f = &m->descriptor->fields[i];
        size_t n = 0;
        const void *const *ids = is_reference(f) ? values_of(m, f, &n) : NULL;
        for (size_t j = 0; j < n; j++) {
            if (may_refer_to(k, ids[j]))
                continue;
            const char *why = cs_arena_printf(k->c->a,
                                              "%s refers to an entity that this organization does "
                                              "not have; create it first, or in the same call",
                                              f->name);
            return why != NULL ? why : "it refers to an entity of another organization";
        }
    }
    return NULL;
}

/* Bodies nest one level deep: a signing policy has approvers and trusted builds. */
static const char *check_references(const struct check *k, const ProtobufCMessage *body)
{
    const char *why = check_fields(k, body);
    for (unsigned i = 0; why == NULL && i < body->descriptor->n_fields; i++) {
        const ProtobufCFieldDescriptor *f = &body->descriptor->fields[i];
        size_t n = 0;
        const void *const *parts =
            f->type == PROTOBUF_C_TYPE_MESSAGE ? values_of(body, f, &n) : NULL;
        for (size_t j = 0; why == NULL && j < n; j++)
            why = check_fields(k, parts[j]);
    }
    return why;
}

static bool is_foreign_secret(const struct check *k, const ProtobufCBinaryData *sha256)
{
    struct view_entity token;
    struct call *c = k->c;
    return sha256->len > 0 && !was_stored(k, cs_field_bytes(sha256)) &&
           view_token(c->g->view, cs_field_bytes(sha256), c->a, &token, NULL) == CS_OK &&
           strcmp(token.organization, c->route.organization) != 0;
}

/* Callers are found by the hash of their secret alone, and the audit log contains these hashes. */
static bool copies_secret(const struct check *k, const struct view_entity *e)
{
    const Cs__Config__Token *t = (const Cs__Config__Token *)e->message;
    return e->kind == CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN &&
           (is_foreign_secret(k, &t->sha256) || is_foreign_secret(k, &t->former_sha256));
}

static const char *check_entity(struct call *c, const struct changes *ch,
                                const struct view_entity *e)
{
    struct view_entity current;
    struct check k = {.c = c, .changes = ch};
    if (CS_GUARD("gateway-isolation-id") && !may_use_id(c, e))
        return "this id is reserved; use a random (version 4) UUID, or the id that "
               "'countersign config apply' derives from the slug";
    if (view_get(c->g->view, e->kind, e->id, true, c->a, &current, NULL) == CS_OK)
        k.previous = current.body;
    const char *why = check_references(&k, e->message);
    if (CS_GUARD("gateway-isolation-reference") && why != NULL)
        return why;
    if (CS_GUARD("gateway-isolation-secret") && copies_secret(&k, e))
        return "another API token has this secret; generate a new one";
    return NULL;
}

void isolation_check(struct call *c, struct changes *ch)
{
    for (size_t i = 0; i < ch->n; i++) {
        const Cs__Config__ConfigChanged *m = ch->list[i];
        struct view_entity e = {.kind = m->kind};
        ProtobufCMessage *body = NULL;
        if (cs_message_unpack(view_descriptor(m->kind), cs_field_bytes(&m->body), c->a, &body,
                              NULL) != CS_OK) {
            changes_add_error(ch, m->entity_id, "the body cannot be parsed");
            continue;
        }
        e.message = body;
        memcpy(e.id, m->entity_id, sizeof(e.id));
        memcpy(e.organization, c->route.organization, sizeof(e.organization));
        const char *why = check_entity(c, ch, &e);
        if (why != NULL)
            changes_add_error(ch, view_slug(&e), why);
    }
}
