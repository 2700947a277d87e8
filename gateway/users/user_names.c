/* Caches users' names and keys for the duration of a call; see user_names.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "user_names.h"

#include "crypto/sealed.h"

#include <string.h>

enum { TEXT_MAX = 64 * 1024 };

struct user_name {
    const char *id;
    const char *name;
    const char *slug;
    bool is_ci;
    const uint8_t *key; /* CS_PERSON_KEY bytes, or NULL */
    struct user_name *next;
};

/* Returns the cached entry, and loads it on first use. Returns NULL without memory. */
static const struct user_name *load_user(struct call *c, const char *user_id)
{
    struct cs_rows rows;
    struct view_entity user;
    const struct cs_value v[] = {CS_VT(user_id)};
    for (const struct user_name *n = c->names; n != NULL; n = n->next) {
        if (strcmp(n->id, user_id) == 0)
            return n;
    }
    struct user_name *n = cs_arena_alloc(c->a, sizeof(*n));
    const char *id = cs_arena_strdup(c->a, user_id);
    if (n == NULL || id == NULL)
        return NULL;
    *n = (struct user_name){.id = id, .slug = "", .next = c->names};
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, user_id, true, c->a, &user,
                 NULL) == CS_OK) {
        n->slug = ((const Cs__Config__User *)user.message)->slug;
        n->is_ci = ((const Cs__Config__User *)user.message)->is_ci;
    }
    if (cs_db_query(c->db, "SELECT name, person_key FROM users_private WHERE user_id=?", v, 1, c->a,
                    &rows, NULL) == CS_OK &&
        rows.rows == 1) {
        n->name = cs_cell_text(&rows, 0, 0);
        n->key = cs_cell(&rows, 0, 1).len == CS_PERSON_KEY ? cs_cell(&rows, 0, 1).ptr : NULL;
    } else {
        n->name = n->slug;
    }
    c->names = n;
    return n;
}

const char *user_names_get(struct call *c, const char *user_id)
{
    const struct user_name *n = load_user(c, user_id);
    return n == NULL ? "" : n->name;
}

const char *user_names_label(struct call *c, const char *user_id)
{
    const struct user_name *n = load_user(c, user_id);
    const char *label = n == NULL ? NULL : cs_arena_printf(c->a, "%s (%s)", n->name, n->slug);
    return label == NULL ? "" : label;
}

json_t *user_names_add(struct call *c, json_t *j, const char *user_id)
{
    const struct user_name *n = load_user(c, user_id);
    json_object_set_new(j, "name", json_string(user_names_get(c, user_id)));
    json_object_set_new(j, "slug", json_string(n == NULL ? "" : n->slug));
    json_object_set_new(j, "isCi", json_boolean(n != NULL && n->is_ci));
    return j;
}

json_t *user_names_json(struct call *c, const char *user_id)
{
    return user_names_add(c, json_pack("{s:s}", "userId", user_id), user_id);
}

json_t *user_names_submitter(struct call *c, const Cs__Common__Principal *submitter)
{
    json_t *j = user_names_json(c, submitter->user_id);
    json_object_set_new(j, "isCi", json_boolean(submitter->is_ci));
    return j;
}

const char *user_names_decrypt(struct call *c, const Cs__Common__SealedText *t)
{
    const struct user_name *author = t == NULL ? NULL : load_user(c, t->person_id);
    CS_AUTO_BUF text = CS_BUF_INIT(TEXT_MAX);
    if (author == NULL || author->key == NULL ||
        cs_text_open(author->key, cs_field_bytes(&t->nonce), cs_field_bytes(&t->ciphertext), &text,
                     NULL) != CS_OK)
        return "";
    const char *copy = cs_arena_strndup(c->a, (const char *)text.ptr, text.len);
    return copy == NULL ? "" : copy;
}
