/* Builds and stores a new organization; see new_organization.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "new_organization.h"

#include "admin/relay.h"
#include "base/log.h"
#include "base/str.h"
#include "codec/message.h"
#include "config/build.h"
#include "http/access_log.h"
#include "http/answer.h"
#include "model/address.h"
#include "model/ids.h"
#include "model/roles.h"
#include "storage/instance_queries.h"

#include <string.h>

enum { NAME = 200, SLUG = 100, ADDRESS = 254, WAIT_MS = 15000 };

static const char *read_slug(struct json_fields *f, const char *name)
{
    const char *slug = json_fields_text(f, name, SLUG, true);
    if (slug != NULL && !cs_slug_valid(slug))
        json_fields_error(f, name, "must be 1 to 100 characters from a-z 0-9 . _ -");
    return slug;
}

void new_organization_read(struct json_fields *f, struct new_organization *o)
{
    struct cs_err err = {0};
    char ascii[CS_MAIL_ADDRESS];
    o->name = json_fields_text(f, "organizationName", NAME, true);
    o->slug = read_slug(f, "organizationSlug");
    o->user_name = json_fields_text(f, "name", NAME, true);
    o->user_slug = read_slug(f, "slug");
    if (o->user_email != NULL)
        return;
    o->user_email = json_fields_text(f, "email", ADDRESS, true);
    if (o->user_email != NULL && cs_mail_address(o->user_email, ascii, &err) != CS_OK)
        json_fields_error(f, "email", "%s", err.msg);
}

/* The context of the builder's callbacks. */
struct collector {
    struct cs_arena *a;
    struct new_organization *o;
};

static enum cs_rc collect_revision(void *self, const struct cs_build_revision *r,
                                   struct cs_err *err)
{
    const struct collector *to = self;
    ProtobufCMessage *user = NULL;
    Cs__Config__ConfigChanged *m = cs_arena_alloc(to->a, sizeof(*m));
    if (m == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs__config__config_changed__init(m);
    m->organization_id = cs_field_text(to->o->id);
    m->kind = (Cs__Config__EntityKind)r->kind;
    m->entity_id = cs_field_text(r->id);
    m->revision = r->revision;
    m->body = cs_field_data(r->body);
    to->o->changes[to->o->n_changes++] = m;
    if (m->kind != CS__CONFIG__ENTITY_KIND__ENTITY_USER)
        return CS_OK;
    CS_TRY(cs_message_unpack(&cs__config__user__descriptor, r->body, to->a, &user, err));
    to->o->user = (const Cs__Config__User *)user;
    return CS_OK;
}

static enum cs_rc collect_person(void *self, const char *user_id, const char *name,
                                 const char *email, struct cs_err *err)
{
    const struct collector *to = self;
    (void)user_id;
    to->o->user_name = cs_arena_strdup(to->a, name);
    to->o->user_email = cs_arena_strdup(to->a, email);
    return to->o->user_name != NULL && to->o->user_email != NULL
               ? CS_OK
               : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc collect_secret(void *self, const char *token, const char *secret,
                                 struct cs_err *err)
{
    const struct collector *to = self;
    (void)token;
    to->o->token = cs_arena_strdup(to->a, secret);
    return to->o->token != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static void ignore_progress(void *self, const char *change, const char *what, uint64_t revision,
                            const char *detail)
{
    (void)self;
    (void)change;
    (void)what;
    (void)revision;
    (void)detail;
}

enum cs_rc new_organization_build(struct call *c, struct new_organization *o, struct cs_err *err)
{
    char id[CS_UUID_TEXT];
    const char *environment = cs_reloader_environment(c->g->live);
    struct collector to = {.a = c->a, .o = o};
    struct cs_org_user user = {.slug = o->user_slug,
                               .name = o->user_name,
                               .email = o->user_email,
                               .roles = {.list = {CS_GLOBAL_ADMINISTRATOR}, .n = 1}};
    struct cs_org_token token = {.user = o->user_slug, .name = "bootstrap"};
    const struct cs_organization definition = {.slug = o->slug,
                                               .name = o->name,
                                               .users = &user,
                                               .n_users = 1,
                                               .tokens = &token,
                                               .n_tokens = o->with_token ? 1 : 0};
    const struct cs_build_port port = {.self = &to,
                                       .revision = collect_revision,
                                       .person = collect_person,
                                       .secret = collect_secret,
                                       .tell = ignore_progress};
    cs_entity_id(environment, "organization", "", o->slug, id);
    o->id = cs_arena_strdup(c->a, id);
    if (o->id == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    struct cs_build b = {
        .a = c->a, .environment = environment, .organization_id = o->id, .port = &port};
    return cs_build_organization(&b, &definition, err);
}

enum cs_rc new_organization_store(struct call *c, struct new_organization *o,
                                  Cs__Common__Principal *by, struct cs_err *err)
{
    char client[CALLER_ADDRESS] = "";
    char owner[CS_UUID_TEXT];
    const struct config_person person = {
        .user_id = o->user->id, .name = o->user_name, .email = o->user_email};
    const struct config_write write = {.changes = o->changes,
                                       .n = o->n_changes,
                                       .people = &person,
                                       .n_people = 1,
                                       .client = c->http == NULL ? NULL : client};
    if (c->http != NULL)
        access_client(c, client);
    for (size_t i = 0; i < o->n_changes; i++)
        o->changes[i]->changed_by = by;
    /* A restored database may lack an organization that cs.config has. */
    const enum cs_rc rc = view_organization_of(c->g->view, o->id, owner)
                              ? CS_CONFLICT
                              : config_writer_apply(c->g->admin.writer, c->db, &write, err);
    if (rc == CS_CONFLICT)
        return cs_err_code(err, rc, "organization.exists",
                           "organization '%s' already exists; choose a different slug", o->slug);
    if (rc == CS_OK && by != NULL)
        cs_log_info("organization.created", CS_KS("organization", o->slug),
                    CS_KS("by", by->user_id));
    return rc;
}

enum cs_rc new_organization_lock_and_store(struct call *c, struct new_organization *o,
                                           Cs__Common__Principal *by, struct cs_err *err)
{
    CS_TRY(instance_query_lock(c->db, c->a, err));
    const enum cs_rc rc = new_organization_store(c, o, by, err);
    instance_query_unlock(c->db, c->a);
    return rc;
}

bool new_organization_wait(struct call *c, const struct new_organization *o)
{
    call_release_db(c);
    return relay_flush(c->g->admin.relay, WAIT_MS) && view_wait(c->g->view, o->id, 1, WAIT_MS) &&
           view_wait(c->g->view, o->user->id, 1, WAIT_MS);
}

void new_organization_answer_error(struct call *c, const struct cs_err *err)
{
    if (strcmp(err->code, "organization.exists") == 0)
        answer_problem(c, 409, err->code, "organizationSlug", "%s", err->msg);
    else
        answer_error(c, err);
}
