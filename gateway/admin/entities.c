/* Handles the routes for the organization, groups, certificates, projects, artifact
 * configurations, signing policies and webhooks, all driven by the table in config/fields.h.
 * Users and tokens need more, and are in users.c and tokens.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/hex.h"
#include "change_apply.h"
#include "change_diff.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "config/certificate.h"
#include "crypto/certificate.h"
#include "entity_build.h"
#include "entity_json.h"
#include "handlers.h"
#include "http/answer.h"
#include "keys/certificate_facts.h"
#include "keys/key_ownership.h"
#include "keys/protection.h"
#include "revision_check.h"
#include "webhook_urls.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* The entity that a call edits, and a builder that knows all entities it may refer to. */
struct entity {
    struct call *c;
    const struct cs_kind *kind;
    struct entity_build b;
    struct changes *changes;
    void *words;
};

static const struct cs_kind *kind_of(const struct call *c)
{
    return c->route.kind != NULL ? c->route.kind
                                 : cs_kind_of(CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION);
}

/* Returns false after it answered the call. After success, the caller must call close_entity. */
static bool open_entity(struct call *c, struct entity *e)
{
    struct cs_err err = {0};
    *e = (struct entity){.c = c, .kind = kind_of(c), .changes = changes_new(c)};
    if (e->changes == NULL)
        return false;
    e->changes->may_wait = true;
    e->words = cs_arena_alloc(c->a, e->kind->size);
    err.rc = e->words == NULL ? CS_NOMEM : entity_build_begin(c, e->changes, &e->b, &err);
    if (err.rc == CS_OK)
        return true;
    answer_error(c, &err);
    json_decref(e->changes->errors);
    return false;
}

static void close_entity(struct entity *e)
{
    json_decref(e->changes->errors);
}

/* --- showing ------------------------------------------------------------------------------------
 */

static json_t *uses_of(struct call *c, const char *certificate_id)
{
    struct view_entity *all = NULL;
    size_t n = 0;
    json_t *list = json_array();
    if (view_list(c->g->view, c->route.organization, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY,
                  c->a, &all, &n, NULL) != CS_OK)
        return list;
    for (size_t i = 0; i < n; i++) {
        const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)all[i].message;
        const char *project = entity_project(c, &all[i]);
        if (!all[i].deleted && strcmp(p->certificate_id, certificate_id) == 0 && project != NULL)
            json_array_append_new(
                list, json_pack("{s:s,s:s}", "project", project, "signingPolicy", p->slug));
    }
    return list;
}

static void put_hex(json_t *j, const char *name, const uint8_t *bytes, size_t n)
{
    char text[2 * 32 + 1];
    cs_hex_encode(bytes, n, text);
    json_object_set_new(j, name, json_string(text));
}

/* Adds the details from the X.509 certificate, and any problem that prevents its use. */
static void put_details(struct call *c, json_t *j, const Cs__Config__Certificate *m,
                        const struct protection *minimums)
{
    struct cs_certificate_facts facts;
    struct cs_err err = {0};
    if (m->n_chain == 0 ||
        cs_certificate_describe(cs_field_bytes(&m->chain[0]), &facts, NULL) != CS_OK)
        return;
    json_t *d = json_pack(
        "{s:s,s:s,s:s,s:o,s:o,s:s,s:o}", "subject", facts.subject, "issuer", facts.issuer,
        "serialNumber", facts.serial, "notBefore", answer_time(facts.not_before_ms), "notAfter",
        answer_time(facts.not_after_ms), "keyType", facts.key_type, "usedBy", uses_of(c, m->id));
    put_hex(d, "sha256", facts.sha256, sizeof(facts.sha256));
    put_hex(d, "sha1", facts.sha1, sizeof(facts.sha1));
    const char *alert = NULL;
    if (cs_certificate_check(m, cs_now_ms(), NULL, &err) != CS_OK ||
        key_ownership_check_certificate(c, m, &alert, &err) != CS_OK)
        answer_set(d, "problem", err.msg);
    if (alert != NULL)
        answer_set(d, "keyAlert", alert);
    json_t *protection = protection_describe(c, minimums, m->id);
    if (protection != NULL)
        json_object_set_new(d, "protection", protection);
    certificate_facts_add(c, m, d);
    json_object_set_new(j, "details", d);
}

/* Returns NULL unless the call is about certificates. */
static const struct protection *load_minimums(const struct entity *e)
{
    return e->kind->kind == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE ? protection_load(e->c)
                                                                        : NULL;
}

static json_t *describe(const struct entity *e, const struct view_entity *is,
                        const struct protection *minimums)
{
    struct call *c = e->c;
    const struct cs_build_head head = {
        .kind = e->kind->kind, .id = is->id, .body = webhook_urls_visible_body(c, is)};
    const char *project = entity_project(c, is);
    void *words = cs_arena_alloc(c->a, e->kind->size);
    struct entity_build b = e->b;
    b.b.port = &b.port;
    if (words == NULL || cs_build_export(&b.b, &head, words, NULL) != CS_OK)
        return NULL;
    json_t *j = entity_json(c, e->kind, words);
    json_object_set_new(j, "id", json_string(is->id));
    json_object_set_new(j, "revision", json_integer((json_int_t)is->revision));
    answer_set(j, "project", project);
    if (is->unsigned_by > 0)
        json_object_set_new(j, "signaturesMissing", json_integer((json_int_t)is->unsigned_by));
    if (is->kind == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE)
        put_details(c, j, (const Cs__Config__Certificate *)is->message, minimums);
    return j;
}

static void answer_entity(const struct entity *e, unsigned status, const struct view_entity *is)
{
    json_t *j = describe(e, is, load_minimums(e));
    if (j == NULL) {
        answer_later(e->c, "out of memory");
        return;
    }
    change_diff_set_etag(e->c, is);
    answer_json(e->c, status, j);
}

static int by_slug(const void *a, const void *b)
{
    const struct view_entity *x = a;
    const struct view_entity *y = b;
    return strcmp(x->slug, y->slug);
}

static void list(const struct entity *e)
{
    struct call *c = e->c;
    struct cs_err err = {0};
    struct view_entity *all = NULL;
    size_t n = 0;
    char name[ENTITY_NAME];
    const char *project = http_query(c->http, "project");
    err.rc = view_list(c->g->view, c->route.organization, (Cs__Config__EntityKind)e->kind->kind,
                       c->a, &all, &n, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    qsort(all, n, sizeof(*all), by_slug);
    const struct protection *minimums = load_minimums(e);
    json_t *list = json_array();
    for (size_t i = 0; i < n; i++) {
        const char *in = project == NULL ? NULL : entity_project(c, &all[i]);
        if (all[i].deleted || !entity_visible(c, &all[i]) ||
            (project != NULL && (in == NULL || strcasecmp(in, project) != 0)))
            continue;
        json_t *j = describe(e, &all[i], minimums);
        if (j != NULL)
            json_array_append_new(list, j);
    }
    entity_name(e->kind->list, name);
    json_t *answer = json_object();
    json_object_set_new(answer, name, list);
    answer_json(c, 200, answer);
}

/* --- changing -----------------------------------------------------------------------------------
 */

/* Runs the checks that the field table cannot express, such as the XML schema and a
 * certificate's usage. An error names the field to correct. */
static bool check_bodies(struct entity *e)
{
    static const struct {
        int kind;
        const char *field;
    } fields[] = {{CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION, "xml"},
                  {CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, "chain"},
                  {CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, "quorum"}};
    for (size_t i = 0; i < e->changes->n; i++) {
        const Cs__Config__ConfigChanged *m = e->changes->list[i];
        struct view_entity is = {.kind = m->kind, .revision = m->revision};
        struct cs_err err = {0};
        ProtobufCMessage *body = NULL;
        const char *field = "entity";
        if (cs_message_unpack(view_descriptor(m->kind), cs_field_bytes(&m->body), e->c->a, &body,
                              &err) != CS_OK)
            continue;
        is.message = body;
        const char *why = revision_check(e->c, &is, &err);
        for (size_t k = 0; k < sizeof(fields) / sizeof(fields[0]); k++)
            field = fields[k].kind == (int)m->kind ? fields[k].field : field;
        if (why == NULL)
            continue;
        answer_problem_with(e->c, 400, err.code[0] == '\0' ? "fields.invalid" : err.code, "errors",
                            json_pack("{s:[s]}", field, why), why);
        return false;
    }
    return true;
}

/* Builds and applies the definition. It always answers the call. */
static void apply_definition(struct entity *e, const char *parent, const char *id, unsigned status)
{
    struct call *c = e->c;
    struct cs_err err = {0};
    struct view_entity is;
    bool sent = false;
    err.rc = cs_build_entity(&e->b.b, e->kind, parent, e->words, &err);
    if (err.rc != CS_OK) {
        entity_answer_error(c, e->kind, e->words, e->b.b.at, &err);
        return;
    }
    if (id == NULL)
        id = e->changes->n > 0 ? e->changes->list[0]->entity_id : "";
    if (!check_bodies(e) || !changes_apply(c, e->changes, &sent))
        return;
    if (sent && view_get(c->g->view, (Cs__Config__EntityKind)e->kind->kind, id, false, c->a, &is,
                         NULL) == CS_OK)
        answer_entity(e, status, &is);
    else
        answer_json(c, 202, json_pack("{s:b}", "pending", 1)); /* Kafka is unavailable */
}

/* Returns the id of a new entity's project, and removes that member from the body. Returns NULL
 * after it answered the call. */
static const char *extract_project(struct entity *e)
{
    struct view_entity project;
    struct call *c = e->c;
    const char *slug = cs_json_string(c->json, "project");
    const bool there =
        slug != NULL && view_find(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT,
                                  c->route.organization, slug, c->a, &project, NULL) == CS_OK;
    if (!there) {
        answer_problem_with(
            c, 400, "fields.invalid", "errors",
            json_pack("{s:[s]}", "project", slug == NULL ? "is required" : "project not found"),
            "nothing was changed: some fields are invalid (see 'errors')");
        return NULL;
    }
    json_object_del(c->json, "project");
    return cs_arena_strdup(c->a, project.id);
}

static void create_entity(struct entity *e)
{
    struct call *c = e->c;
    struct view_entity is;
    const char *const *slug = e->words;
    const bool in_project = e->kind->parent == CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT;
    const char *parent = in_project ? extract_project(e) : c->route.organization;
    if (parent == NULL || !entity_read(c, e->kind, c->json, false, e->words))
        return;
    if (view_find(c->g->view, (Cs__Config__EntityKind)e->kind->kind, parent, *slug, c->a, &is,
                  NULL) == CS_OK) {
        const char *why = cs_arena_printf(c->a, "%s '%s' already exists", e->kind->word, *slug);
        answer_problem_with(c, 409, "entity.exists", "errors", json_pack("{s:[s*]}", "slug", why),
                            why == NULL ? "an item with this slug already exists" : why);
        return;
    }
    apply_definition(e, parent, NULL, 201);
}

/* The slug and the project cannot change, because the id is derived from them. */
static bool keeps_name(struct entity *e, const struct view_entity *is)
{
    const char *project = entity_project(e->c, is);
    const char *slug = cs_json_string(e->c->json, "slug");
    const char *in = cs_json_string(e->c->json, "project");
    const bool other = in != NULL && (project == NULL || strcmp(in, project) != 0);
    if (!other && (slug == NULL || strcmp(slug, is->slug) == 0)) {
        json_object_del(e->c->json, "project");
        return true;
    }
    answer_problem_with(e->c, 400, "fields.invalid", "errors",
                        json_pack("{s:[s]}", other ? "project" : "slug",
                                  "cannot be changed; create a new item and delete this one"),
                        "nothing was changed: some fields are invalid (see 'errors')");
    return false;
}

static void update_entity(struct entity *e, const struct view_entity *is)
{
    struct cs_err err = {0};
    const struct cs_build_head head = {
        .kind = e->kind->kind, .id = is->id, .body = webhook_urls_visible_body(e->c, is)};
    if (!change_diff_check_if_match(e->c, is) || !keeps_name(e, is))
        return;
    /* The builder compares with this body to see whether anything changes. */
    for (size_t i = 0; i < e->b.b.n_heads; i++) {
        if (strcmp(e->b.b.heads[i].id, is->id) == 0)
            e->b.b.heads[i].body = head.body;
    }
    err.rc = cs_build_export(&e->b.b, &head, e->words, &err);
    if (err.rc != CS_OK)
        answer_error(e->c, &err);
    else if (entity_read(e->c, e->kind, e->c->json, true, e->words))
        apply_definition(e, is->parent, is->id, 200);
}

/* --- deleting --------------------------------------------------------------------------------- */

static bool in(char *const *ids, size_t n, const char *id)
{
    size_t i = 0;
    while (i < n && strcmp(ids[i], id) != 0)
        i++;
    return i < n;
}

/* Returns whether a policy, project or webhook refers to 'id'. */
static bool refers_to(const struct view_entity *e, const char *id)
{
    const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)e->message;
    const Cs__Config__Project *j = (const Cs__Config__Project *)e->message;
    const Cs__Config__Webhook *h = (const Cs__Config__Webhook *)e->message;
    switch ((int)e->kind) {
    case CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY:
        return strcmp(p->certificate_id, id) == 0 ||
               in(p->named_approver_ids, p->n_named_approver_ids, id) ||
               in(p->named_submitter_ids, p->n_named_submitter_ids, id);
    case CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT:
        return in(j->named_reader_ids, j->n_named_reader_ids, id) ||
               in(j->named_configurator_ids, j->n_named_configurator_ids, id);
    case CS__CONFIG__ENTITY_KIND__ENTITY_WEBHOOK:
        return in(h->project_ids, h->n_project_ids, id);
    default:
        return false;
    }
}

static bool add_removal(struct entity *e, const struct view_entity *is)
{
    Cs__Config__ConfigChanged *m = cs_arena_alloc(e->c->a, sizeof(*m));
    if (m == NULL || e->changes->n == CHANGES_MAX)
        return false;
    cs__config__config_changed__init(m);
    m->organization_id = e->c->route.organization;
    m->kind = is->kind;
    m->entity_id = cs_arena_strdup(e->c->a, is->id);
    m->revision = view_known(e->c->g->view, is->id) + 1;
    m->body = cs_field_data(is->body);
    m->deleted = true;
    m->changed_by = &e->c->who.id;
    e->changes->list[e->changes->n++] = m;
    return m->entity_id != NULL;
}

/* Adds deletions for the entity and its children. If another entity still refers to it, answers
 * the call and returns false. */
static bool remove_all(struct entity *e, const struct view_entity *is)
{
    struct call *c = e->c;
    struct cs_err err = {0};
    struct view_entity *all = NULL;
    size_t n = 0;
    err.rc = view_list(c->g->view, c->route.organization,
                       CS__CONFIG__ENTITY_KIND__ENTITY_UNSPECIFIED, c->a, &all, &n, &err);
    if (err.rc == CS_OK && !add_removal(e, is))
        err.rc = cs_err_set(&err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n && err.rc == CS_OK; i++) {
        const char *project = entity_project(c, &all[i]);
        if (all[i].deleted)
            continue;
        if (strcmp(all[i].parent, is->id) == 0 && !add_removal(e, &all[i]))
            err.rc = cs_err_set(&err, CS_NOMEM, "out of memory");
        else if (refers_to(&all[i], is->id))
            err.rc = cs_err_code(&err, CS_CONFLICT, "entity.used",
                                 "this item is still used by %s %s%s%s; change that first",
                                 cs_kind_of((int)all[i].kind)->word, project == NULL ? "" : project,
                                 project == NULL ? "" : "/", all[i].slug);
    }
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}

static void delete_entity(struct entity *e, const struct view_entity *is)
{
    bool sent = false;
    if (is->kind == CS__CONFIG__ENTITY_KIND__ENTITY_USER) {
        answer_problem(e->c, 409, "user.stays", NULL,
                       "users cannot be deleted, because their history must be kept; disable the "
                       "user or erase their personal data instead");
        return;
    }
    if (!change_diff_check_if_match(e->c, is) || !remove_all(e, is) ||
        !changes_apply(e->c, e->changes, &sent))
        return;
    answer_json(e->c, sent ? 200 : 202, sent ? json_object() : json_pack("{s:b}", "pending", 1));
}

void handle_entity_list(struct call *c)
{
    struct entity e;
    if (!open_entity(c, &e))
        return;
    list(&e);
    close_entity(&e);
}

void handle_entity_create(struct call *c)
{
    struct entity e;
    if (!open_entity(c, &e))
        return;
    create_entity(&e);
    close_entity(&e);
}

void handle_entity_get(struct call *c)
{
    struct entity e;
    struct view_entity is;
    if (!entity_find(c, &is) || !open_entity(c, &e))
        return;
    answer_entity(&e, 200, &is);
    close_entity(&e);
}

void handle_entity_update(struct call *c)
{
    struct entity e;
    struct view_entity is;
    if (!entity_find(c, &is) || !open_entity(c, &e))
        return;
    update_entity(&e, &is);
    close_entity(&e);
}

void handle_entity_delete(struct call *c)
{
    struct entity e;
    struct view_entity is;
    if (!entity_find(c, &is) || !open_entity(c, &e))
        return;
    delete_entity(&e, &is);
    close_entity(&e);
}
