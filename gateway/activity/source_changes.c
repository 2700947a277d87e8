/* Adds configuration changes to a page of activity; see sources.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin/change_diff.h"
#include "admin/entity_build.h"
#include "admin/entity_json.h"
#include "base/hex.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "entry_json.h"
#include "sources.h"
#include "storage/revision_queries.h"

#include <string.h>

enum { SHA256_BYTES = 32 };

struct changes_source {
    const struct activity_query *q;
    struct entity_build build;
    char key[2 * SHA256_BYTES + 1]; /* how a freeze names the certificate's key; "" for others */
};

static bool freezes_entity(const struct changes_source *s, const struct history_row *row)
{
    ProtobufCMessage *m = NULL;
    if (row->kind != CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE ||
        cs_message_unpack(&cs__config__freeze__descriptor, row->body, s->q->c->a, &m, NULL) !=
            CS_OK)
        return false;
    const char *target = ((const Cs__Config__Freeze *)m)->target;
    return strcmp(target, s->q->entity->id) == 0 ||
           (s->key[0] != '\0' && strcmp(target, s->key) == 0);
}

/* An entity's activity includes its children, its freezes, and a user's own changes. */
static bool concerns_entity(const struct changes_source *s, const struct history_row *row,
                            const char *author_id)
{
    const struct view_entity *e = s->q->entity;
    return e == NULL || strcmp(row->entity_id, e->id) == 0 || strcmp(row->parent_id, e->id) == 0 ||
           strcmp(author_id, e->id) == 0 || freezes_entity(s, row);
}

static bool is_visible(const struct activity_query *q, const struct history_row *row)
{
    struct view_entity e;
    if (q->entity == NULL || strcmp(row->entity_id, q->entity->id) == 0)
        return true; /* the handler has checked these */
    return view_get(q->c->g->view, (Cs__Config__EntityKind)row->kind, row->entity_id, true, q->c->a,
                    &e, NULL) == CS_OK &&
           entity_visible(q->c, &e);
}

/* Moves the members that all entries have out of the change. */
static void move_origin(json_t *change, json_t *entry)
{
    static const char *const names[] = {"by", "with", "from"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (json_object_get(change, names[i]) != NULL)
            json_object_set(entry, names[i], json_object_get(change, names[i]));
        json_object_del(change, names[i]);
    }
}

static enum cs_rc add_change(struct changes_source *s, const struct history_row *row,
                             struct activity_page *page, struct cs_err *err)
{
    const struct activity_query *q = s->q;
    ProtobufCMessage *m = NULL;
    json_t *change = NULL;
    struct activity_entry entry = {.position = activity_position(row->created_at_ms, row->event_id),
                                   .key = row->entity_id,
                                   .event_id = row->event_id};
    /* Trust registries share the table, but are not changes. */
    if (!activity_page_wants(page, &entry.position) ||
        cs_envelope_stored(row->envelope, &cs__config__config_changed__descriptor, q->c->a, &m,
                           NULL) != CS_OK)
        return CS_OK;
    const Cs__Config__ConfigChanged *changed = (const Cs__Config__ConfigChanged *)m;
    const char *author_id = changed->changed_by == NULL ? "" : changed->changed_by->user_id;
    if ((q->actor_id[0] != '\0' && strcmp(author_id, q->actor_id) != 0) ||
        !concerns_entity(s, row, author_id) || !is_visible(q, row))
        return CS_OK;
    CS_TRY(change_diff_describe(q->c, &s->build.b, row, changed, &change, err));
    entry.json = entry_json_new(row->event_id, row->created_at_ms, CS_ACTIVITY_CHANGES,
                                "configuration.changed");
    move_origin(change, entry.json);
    json_object_set_new(entry.json, "change", change);
    activity_page_add(page, &entry);
    return CS_OK;
}

enum cs_rc activity_add_changes(const struct activity_query *q, struct activity_page *page,
                                struct cs_err *err)
{
    struct changes_source s = {.q = q, .key = ""};
    struct history_rows rows;
    if (!activity_query_wants(q, CS_ACTIVITY_CHANGES) || q->request != NULL)
        return CS_OK;
    if (activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE)) {
        const Cs__Config__Certificate *c = (const Cs__Config__Certificate *)q->entity->message;
        if (c->spki_sha256.len == SHA256_BYTES)
            cs_hex_encode(c->spki_sha256.data, SHA256_BYTES, s.key);
    }
    const char *id = q->entity == NULL ? "" : q->entity->id;
    const struct mention_filter filter = {.organization_id = q->c->route.organization,
                                          .either = {id, s.key[0] != '\0' ? s.key : id},
                                          .also = q->actor_id,
                                          .kind = q->kind,
                                          .from_ms = q->from_ms,
                                          .before = &q->before};
    CS_TRY(revision_query_mentions(q->c->db, &filter, q->c->a, &rows, err));
    if (rows.n == 0)
        return CS_OK;
    CS_TRY(entity_build_begin(q->c, NULL, &s.build, err));
    s.build.port.known = NULL; /* current names and addresses are not part of a revision */
    for (size_t i = 0; i < rows.n; i++)
        CS_TRY(add_change(&s, &rows.of[i], page, err));
    if (rows.n == REVISION_HISTORY_ROWS) {
        const struct history_row *row = &rows.of[rows.n - 1];
        const struct query_cursor last = activity_position(row->created_at_ms, row->event_id);
        activity_page_end_at(page, &last);
    }
    return CS_OK;
}
