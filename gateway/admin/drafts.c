/* Lists, signs, applies and discards drafts. draft_store.h describes what a draft is.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/guard.h"
#include "base/log.h"
#include "change_apply.h"
#include "change_diff.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "config/fields.h"
#include "configuration.h"
#include "core/authorize.h"
#include "handlers.h"
#include "http/answer.h"
#include "users/user_names.h"

#include <stdlib.h>
#include <string.h>

enum { SIGNATURES = 8 };

struct draft {
    const char *id;
    const char *user_id; /* the author */
    int64_t version;
    int64_t at_ms;
    json_t *document;
};

/* --- showing ------------------------------------------------------------------------------------
 */

static bool read_row(const struct cs_rows *rows, size_t i, struct draft *out)
{
    const struct cs_bytes text = cs_cell(rows, i, 3);
    *out = (struct draft){.id = cs_cell_text(rows, i, 0),
                          .user_id = cs_cell_text(rows, i, 1),
                          .version = cs_cell_int(rows, i, 2),
                          .at_ms = cs_cell_int(rows, i, 4),
                          .document = json_loadb((const char *)text.ptr, text.len, 0, NULL)};
    return out->document != NULL;
}

/* Parses the draft's changes; those that are no longer valid are listed in 'errors'. Returns
 * NULL after it answered the call. */
static struct changes *changes_of(struct call *c, const struct draft *d)
{
    struct changes *ch = changes_new(c);
    if (ch != NULL)
        configuration_read(c, d->document, ch);
    return ch;
}

/* A draft is outdated if its deadline has passed, or if a later change has used one of its
 * revision numbers. */
static bool is_outdated(struct call *c, const struct changes *ch)
{
    if (changes_expired(c, ch))
        return true;
    for (size_t i = 0; i < ch->n; i++) {
        const uint64_t known = view_known(c->g->view, ch->list[i]->entity_id);
        if (known != UINT64_MAX && known >= ch->list[i]->revision)
            return true;
    }
    return false;
}

static json_t *entities_of(struct call *c, const struct changes *ch)
{
    json_t *list = json_array();
    for (size_t i = 0; i < ch->n; i++) {
        const struct cs_kind *k = cs_kind_of((int)ch->list[i]->kind);
        struct view_entity e = {.kind = ch->list[i]->kind};
        ProtobufCMessage *body = NULL;
        if (k == NULL ||
            cs_message_unpack(view_descriptor(e.kind), cs_field_bytes(&ch->list[i]->body), c->a,
                              &body, NULL) != CS_OK)
            continue;
        e.message = body;
        json_t *j = json_pack("{s:s,s:s,s:s,s:I}", "kind", k->path, "id", ch->list[i]->entity_id,
                              "slug", view_slug(&e), "revision", (json_int_t)ch->list[i]->revision);
        json_array_append_new(list, j);
        cs_ignore(change_diff_preview(c, ch->list[i], j, NULL),
                  "the entity is listed without its fields");
    }
    return list;
}

static json_t *describe(struct call *c, const struct draft *d)
{
    struct changes *ch = changes_of(c, d);
    if (ch == NULL)
        return NULL;
    json_t *j = json_pack("{s:s,s:o,s:o,s:i,s:o,s:b}", "draftId", d->id, "preparedBy",
                          user_names_json(c, d->user_id), "preparedAt", answer_time(d->at_ms),
                          "signaturesMissing", (int)changes_missing_signatures(c, ch), "entities",
                          entities_of(c, ch), "outdated",
                          is_outdated(c, ch) || json_object_size(ch->errors) > 0);
    json_decref(ch->errors);
    return j;
}

static enum cs_rc query_drafts(struct call *c, struct cs_rows *rows, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(c->route.organization), CS_VT(c->route.request)};
    const bool one = c->route.request[0] != '\0';
    return cs_db_query(
        c->db,
        one ? "SELECT draft_id, user_id, version, changes, created_at_ms FROM drafts "
              "WHERE organization_id=? AND draft_id=?"
            : "SELECT draft_id, user_id, version, changes, created_at_ms FROM drafts "
              "WHERE organization_id=? ORDER BY created_at_ms DESC LIMIT 100",
        v, one ? 2 : 1, c->a, rows, err);
}

static void list(struct call *c, const struct cs_rows *rows)
{
    json_t *all = json_array();
    for (size_t i = 0; i < rows->rows; i++) {
        struct draft d;
        json_t *one = read_row(rows, i, &d) ? describe(c, &d) : NULL;
        if (one != NULL)
            json_array_append_new(all, one);
        json_decref(d.document);
    }
    answer_json(c, 200, json_pack("{s:o}", "drafts", all));
}

/* --- signing ------------------------------------------------------------------------------------
 */

/* Adds an administrator's signature to one change. It replaces an earlier signature by the same
 * key. */
static bool add_signature(json_t *document, const json_t *s)
{
    const char *id = cs_json_string(s, "id");
    const char *key = cs_json_string(s, "keyId");
    const char *sig = cs_json_string(s, "sig");
    json_t *change = NULL;
    size_t i = 0;
    if (id == NULL || key == NULL || sig == NULL)
        return false;
    json_array_foreach(json_object_get(document, "changes"), i, change)
    {
        json_t *list = json_object_get(change, "signatures");
        if (strcmp(cs_json_string(change, "id"), id) != 0)
            continue;
        for (size_t k = json_array_size(list); k > 0; k--) {
            const json_t *have = json_array_get(list, k - 1);
            if (strcmp(cs_json_string(have, "keyId"), key) == 0)
                json_array_remove(list, k - 1);
        }
        return json_array_size(list) < SIGNATURES &&
               json_array_append_new(list, json_pack("{s:s,s:s}", "keyId", key, "sig", sig)) == 0;
    }
    return false;
}

static enum cs_rc save(struct call *c, const struct draft *d, struct cs_err *err)
{
    uint64_t changed = 0;
    char *text = json_dumps(d->document, JSON_COMPACT);
    const struct cs_value v[] = {CS_VB(cs_bytes_str(text == NULL ? "" : text)), CS_VT(d->id),
                                 CS_VI(d->version)};
    const enum cs_rc rc =
        text == NULL
            ? CS_NOMEM
            : cs_db_exec(c->db,
                         "UPDATE drafts SET changes=?, version=version+1 WHERE draft_id=? AND "
                         "version=?",
                         v, 3, &changed, err);
    free(text);
    if (rc == CS_OK && changed == 0)
        return cs_err_code(err, CS_CONFLICT, "draft.changed",
                           "another administrator is signing this draft right now; try again");
    return rc;
}

static void discard(struct call *c, const char *id)
{
    struct cs_err err = {0};
    const struct cs_value v[] = {CS_VT(id)};
    if (call_take_db(c, &err) != CS_OK ||
        cs_db_exec(c->db, "DELETE FROM drafts WHERE draft_id=?", v, 1, NULL, &err) != CS_OK)
        cs_log_warn("draft.left", CS_KS("draft", id),
                    CS_KERR(&err)); /* an applied draft that remains shows as outdated */
}

/* Applies the draft with the last signer's permissions, but records its author as the user who
 * made the change. */
static void apply_draft(struct call *c, const struct draft *d, struct changes *ch)
{
    bool sent = false;
    Cs__Common__Principal *by = cs_arena_alloc(c->a, sizeof(*by));
    if (by == NULL) {
        answer_later(c, "out of memory");
        return;
    }
    cs__common__principal__init(by);
    by->user_id = cs_field_text(d->user_id);
    for (size_t i = 0; i < ch->n; i++)
        ch->list[i]->changed_by = by;
    if (!changes_apply(c, ch, &sent))
        return;
    discard(c, d->id);
    cs_log_info("draft.made", CS_KS("draft", d->id), CS_KS("signed_by", c->who.user->slug));
    answer_json(c, sent ? 200 : 202, json_pack("{s:b}", "pending", !sent));
}

static void sign_draft(struct call *c, const struct draft *d)
{
    struct cs_err err = {0};
    const json_t *s = NULL;
    size_t i = 0;
    const json_t *signatures = json_object_get(c->json, "signatures");
    json_array_foreach(signatures, i, s)
    {
        if (!add_signature(d->document, s)) {
            answer_problem(c, 400, "draft.signature", "signatures",
                           "every signature must have id, keyId and sig, and must belong to a "
                           "change in this draft");
            return;
        }
    }
    struct changes *ch = changes_of(c, d);
    if (ch == NULL)
        return;
    if (json_object_size(ch->errors) > 0 || is_outdated(c, ch))
        answer_problem(c, 409, "draft.outdated", NULL,
                       "this draft has expired, or the items in it were changed after it was "
                       "prepared; discard it and prepare a new one");
    else if ((err.rc = save(c, d, &err)) != CS_OK)
        answer_error(c, &err);
    else if (changes_missing_signatures(c, ch) > 0 && CS_GUARD("gateway-draft-signatures"))
        answer_json(c, 202,
                    json_pack("{s:b,s:s,s:i}", "pending", 1, "draftId", d->id, "signaturesMissing",
                              (int)changes_missing_signatures(c, ch)));
    else
        apply_draft(c, d, ch);
    json_decref(ch->errors);
}

/* Runs query_drafts if the caller may perform 'action'. Returns false after it answered the call.
 */
static bool query_if_allowed(struct call *c, enum action action, struct cs_rows *rows)
{
    const struct subject nothing = {0};
    struct cs_err err = {0};
    if (!authorize(c->who.user, action, &nothing)) {
        answer_forbidden(c);
        return false;
    }
    err.rc = query_drafts(c, rows, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}

/* Loads the draft in the path; the caller releases out->document. Returns false after it answered
 * the call. */
static bool load_draft(struct call *c, struct draft *out)
{
    struct cs_rows rows;
    if (!query_if_allowed(c, ACTION_CHANGE_POLICIES, &rows))
        return false;
    if (rows.rows == 0 || !read_row(&rows, 0, out)) {
        answer_forbidden(c);
        return false;
    }
    return true;
}

void handle_draft_list(struct call *c)
{
    struct cs_rows rows;
    if (query_if_allowed(c, ACTION_READ_CONFIGURATION, &rows))
        list(c, &rows);
}

void handle_draft_get(struct call *c)
{
    struct draft d;
    if (!load_draft(c, &d))
        return;
    answer_json(c, 200, json_incref(d.document));
    json_decref(d.document);
}

void handle_draft_sign(struct call *c)
{
    struct draft d;
    if (!load_draft(c, &d))
        return;
    sign_draft(c, &d);
    json_decref(d.document);
}

void handle_draft_discard(struct call *c)
{
    struct draft d;
    if (!load_draft(c, &d))
        return;
    discard(c, d.id);
    answer_json(c, 200, json_object());
    json_decref(d.document);
}
