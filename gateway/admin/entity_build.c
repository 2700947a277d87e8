/* Implements the callbacks of lib/config's builder; see entity_build.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "entity_build.h"

static enum cs_rc add_revision(void *self, const struct cs_build_revision *r, struct cs_err *err)
{
    struct entity_build *b = self;
    Cs__Config__ConfigChanged *m = cs_arena_alloc(b->c->a, sizeof(*m));
    if (m == NULL || b->changes->n == CHANGES_MAX)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs__config__config_changed__init(m);
    m->organization_id = b->c->route.organization;
    m->kind = (Cs__Config__EntityKind)r->kind;
    m->entity_id = cs_field_text(r->id);
    m->revision = r->revision;
    m->body = cs_field_data(r->body);
    m->changed_by = &b->c->who.id;
    b->changes->list[b->changes->n++] = m;
    return CS_OK;
}

static enum cs_rc add_person(void *self, const char *user_id, const char *name, const char *email,
                             struct cs_err *err)
{
    struct entity_build *b = self;
    if (b->changes->n_people == CHANGES_MAX)
        return cs_err_set(err, CS_LIMIT, "too many users in one change");
    b->changes->people[b->changes->n_people++] =
        (struct config_person){.user_id = user_id, .name = name, .email = email};
    return CS_OK;
}

static enum cs_rc store_secret(void *self, const char *token, const char *secret,
                               struct cs_err *err)
{
    struct entity_build *b = self;
    (void)token;
    b->secret = secret;
    return secret != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc load_person(void *self, const char *user_id, const char **name,
                              const char **email, struct cs_err *err)
{
    const struct entity_build *b = self;
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(user_id)};
    CS_TRY(call_take_db(b->c, err));
    CS_TRY(cs_db_query(b->c->db, "SELECT name, email FROM users_private WHERE user_id=?", v, 1,
                       b->c->a, &rows, err));
    *name = rows.rows == 1 ? cs_cell_text(&rows, 0, 0) : "";
    *email = rows.rows == 1 ? cs_cell_text(&rows, 0, 1) : "";
    return CS_OK;
}

static enum cs_rc add_webhook(void *self, const char *webhook_id, const char *authorization,
                              const char *secret, struct cs_err *err)
{
    struct entity_build *b = self;
    if (b->changes->n_webhooks == CHANGES_WEBHOOKS)
        return cs_err_set(err, CS_LIMIT, "too many webhooks in one change");
    b->changes->webhooks[b->changes->n_webhooks++] = (struct config_webhook){
        .webhook_id = webhook_id, .authorization = authorization, .secret = secret};
    return CS_OK;
}

static enum cs_rc no_files(void *self, const char *name, struct cs_buf *out, const char **path,
                           struct cs_err *err)
{
    (void)self;
    (void)out;
    (void)path;
    return cs_err_set(
        err, CS_UNSUPPORTED,
        "'%s' refers to a file, which the API does not allow; send the file's contents instead",
        name);
}

static void note_change(void *self, const char *change, const char *what, uint64_t revision,
                        const char *detail)
{
    const struct entity_build *b = self;
    const struct change_note note = {.change = change,
                                     .what = what,
                                     .revision = revision,
                                     .detail = detail == NULL ? "" : detail};
    if (b->changes != NULL)
        changes_add_note(b->c, b->changes, &note);
}

enum cs_rc entity_build_begin(struct call *c, struct changes *ch, struct entity_build *out,
                              struct cs_err *err)
{
    struct view_entity *all = NULL;
    size_t n = 0;
    CS_TRY(view_list_editable(c->g->view, c->route.organization, c->a, &all, &n, err));
    *out =
        (struct entity_build){.c = c,
                              .changes = ch,
                              .b = {.a = c->a,
                                    .environment = cs_reloader_environment(c->g->live),
                                    .organization_id = c->route.organization,
                                    .heads = cs_arena_alloc(c->a, (n + 1) * sizeof(*out->b.heads))},
                              .port = {.self = out,
                                       .revision = add_revision,
                                       .person = add_person,
                                       .known = load_person,
                                       .webhook = add_webhook,
                                       .secret = store_secret,
                                       .read = no_files,
                                       .tell = note_change}};
    out->b.port = &out->port;
    if (out->b.heads == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n; i++)
        out->b.heads[out->b.n_heads++] =
            (struct cs_build_head){.kind = (int)all[i].kind,
                                   .id = all[i].id,
                                   .slug = all[i].slug,
                                   /* a revision that is not on cs.config yet still occupies its
                                    * number */
                                   .revision = view_known(c->g->view, all[i].id),
                                   .deleted = all[i].deleted,
                                   .body = all[i].body};
    return CS_OK;
}
