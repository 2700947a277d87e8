/* Converts between the names and ids of freeze targets; see freeze_target.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "freeze_target.h"

#include "base/hex.h"
#include "base/str.h"
#include "codec/json_members.h"
#include "crypto/hash.h"
#include "http/answer.h"

#include <string.h>

enum { MAX_NAME = 220 };

struct target_kind {
    const char *kind;
    Cs__Config__EntityKind entity;
    Cs__Config__EntityKind parent; /* the PARENT in "PARENT/NAME", or ENTITY_UNSPECIFIED */
};

static const struct target_kind kinds[] = {
    {"key", CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE,
     CS__CONFIG__ENTITY_KIND__ENTITY_UNSPECIFIED},
    {"policy", CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY,
     CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT},
    {"project", CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT,
     CS__CONFIG__ENTITY_KIND__ENTITY_UNSPECIFIED},
    {"organization", CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION,
     CS__CONFIG__ENTITY_KIND__ENTITY_UNSPECIFIED},
    {"token", CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN, CS__CONFIG__ENTITY_KIND__ENTITY_USER}};

static const struct target_kind *find_kind(const char *kind)
{
    for (size_t i = 0; kind != NULL && i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        if (strcmp(kinds[i].kind, kind) == 0)
            return &kinds[i];
    }
    return NULL;
}

static bool by_name(struct call *c, const struct target_kind *k, const char *name,
                    struct view_entity *e)
{
    struct view_entity parent;
    char first[MAX_NAME];
    const char *slash = strchr(name, '/');
    const char *owner = c->route.organization;
    if (k->parent != CS__CONFIG__ENTITY_KIND__ENTITY_UNSPECIFIED) {
        if (slash == NULL || (size_t)(slash - name) >= sizeof(first))
            return false;
        memcpy(first, name, (size_t)(slash - name));
        first[slash - name] = '\0';
        if (view_find(c->g->view, k->parent, owner, first, c->a, &parent, NULL) != CS_OK)
            return false;
        owner = parent.id;
        name = slash + 1;
    }
    return view_find(c->g->view, k->entity, owner, name, c->a, e, NULL) == CS_OK;
}

static bool find(struct call *c, const struct target_kind *k, const char *name,
                 struct view_entity *e)
{
    char id[CS_UUID_TEXT];
    if (cs_uuid_parse(name, id, NULL) == CS_OK)
        return view_get(c->g->view, k->entity, id, true, c->a, e, NULL) == CS_OK &&
               strcmp(e->organization, c->route.organization) == 0;
    return by_name(c, k, name, e);
}

static bool parse_digest(const char *text, char out[65])
{
    uint8_t digest[CS_SHA256_SIZE];
    if (strlen(text) != 2 * (size_t)CS_SHA256_SIZE ||
        cs_hex_decode(text, digest, sizeof(digest), NULL) != CS_OK)
        return false;
    cs_hex_encode(digest, sizeof(digest), out);
    return true;
}

static bool target_of_entity(const struct view_entity *e, char out[65])
{
    if (e->kind != CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE)
        return cs_strf(out, 65, NULL, "%s", e->id) == CS_OK;
    const Cs__Config__Certificate *m = (const Cs__Config__Certificate *)e->message;
    if (m->spki_sha256.len != CS_SHA256_SIZE)
        return false;
    cs_hex_encode(m->spki_sha256.data, CS_SHA256_SIZE, out);
    return true;
}

bool freeze_target_read(struct call *c, json_t *body, struct freeze_target *out)
{
    struct view_entity e;
    const char *name = cs_json_string(body, "target");
    const struct target_kind *k = find_kind(cs_json_string(body, "kind"));
    if (k == NULL) {
        answer_problem(c, 400, "freeze.kind", "kind",
                       "the kind of freeze must be key, policy, project, organization or token");
        return false;
    }
    out->kind = k->kind;
    if (k->entity == CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION)
        return cs_strf(out->target, sizeof(out->target), NULL, "%s", c->route.organization) ==
               CS_OK;
    if (name == NULL)
        name = "";
    if (k->entity == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE && parse_digest(name, out->target))
        return true;
    if (find(c, k, name, &e) && target_of_entity(&e, out->target))
        return true;
    answer_problem(c, 400, "freeze.target", "target", "%s '%.100s' not found; specify an ID or %s",
                   k->kind, name,
                   k->entity == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY ? "PROJECT/POLICY"
                   : k->entity == CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN        ? "USER/NAME"
                   : k->entity == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE
                       ? "a certificate's slug or the key's digest"
                       : "a slug");
    return false;
}

json_t *freeze_certificates_by_key(struct call *c)
{
    struct view_entity *all = NULL;
    size_t n = 0;
    char spki[65];
    if (view_list(c->g->view, c->route.organization, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE,
                  c->a, &all, &n, NULL) != CS_OK)
        return NULL;
    json_t *by_key = json_object();
    for (size_t i = 0; i < n; i++) {
        if (!target_of_entity(&all[i], spki))
            continue;
        if (json_object_get(by_key, spki) == NULL)
            json_object_set_new(by_key, spki, json_array());
        json_array_append_new(json_object_get(by_key, spki), json_string(all[i].slug));
    }
    return by_key;
}

static const char *certificate_name(struct call *c, const char *digest)
{
    struct view_entity *all = NULL;
    size_t n = 0;
    char spki[65];
    if (view_list(c->g->view, c->route.organization, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE,
                  c->a, &all, &n, NULL) != CS_OK)
        return digest;
    for (size_t i = 0; i < n; i++) {
        if (target_of_entity(&all[i], spki) && strcmp(spki, digest) == 0)
            return cs_arena_strdup(c->a, all[i].slug);
    }
    return digest;
}

const char *freeze_target_name(struct call *c, const Cs__Config__Freeze *f)
{
    struct view_entity e;
    struct view_entity parent;
    const struct target_kind *k = find_kind(f->kind);
    if (k == NULL)
        return f->target;
    if (k->entity == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE)
        return certificate_name(c, f->target);
    if (view_get(c->g->view, k->entity, f->target, true, c->a, &e, NULL) != CS_OK)
        return f->target;
    if (k->parent == CS__CONFIG__ENTITY_KIND__ENTITY_UNSPECIFIED)
        return cs_arena_strdup(c->a, e.slug);
    if (view_get(c->g->view, k->parent, e.parent, true, c->a, &parent, NULL) != CS_OK)
        return f->target;
    return cs_arena_printf(c->a, "%s/%s", parent.slug, e.slug);
}
