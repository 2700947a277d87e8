/* Adds key creations and CSRs to a page of activity; see sources.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/envelope.h"
#include "entry_json.h"
#include "http/answer.h"
#include "sources.h"
#include "store/query.h"
#include "store/schema.h"

#include "proto/results.pb-c.h"

#include <string.h>

enum { ROWS = 200 };

/* Returns NULL if the envelope is empty or holds another message. */
static const void *open_stored(struct call *c, struct cs_bytes envelope,
                               const ProtobufCMessageDescriptor *d)
{
    ProtobufCMessage *m = NULL;
    return envelope.len > 0 && cs_envelope_stored(envelope, d, c->a, &m, NULL) == CS_OK ? m : NULL;
}

static bool matches(const struct activity_query *q, const Cs__Commands__KeyRequested *request,
                    const Cs__Results__KeyMade *made)
{
    const char *actor_id = request->principal == NULL ? "" : request->principal->user_id;
    if (q->actor_id[0] != '\0' && strcmp(actor_id, q->actor_id) != 0)
        return false;
    if (!activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE))
        return q->entity == NULL || strcmp(actor_id, q->entity->id) == 0;
    const Cs__Config__Certificate *certificate =
        (const Cs__Config__Certificate *)q->entity->message;
    return made != NULL && cs_bytes_eq(cs_field_bytes(&made->key_spki_sha256),
                                       cs_field_bytes(&certificate->spki_sha256));
}

static const char *action_of(const Cs__Commands__KeyRequested *request,
                             const Cs__Results__KeyMade *made, const char *state)
{
    if (made != NULL && made->imported)
        return "key.imported";
    if (strcmp(state, "made") == 0)
        return request->existing ? "csr.created" : "key.created";
    return strcmp(state, "failed") == 0 ? "key.failed" : "key.requested";
}

static void add_key(const struct activity_query *q, const struct cs_rows *rows, size_t i,
                    struct activity_page *page)
{
    struct activity_entry entry = {
        .position = activity_position(cs_cell_int(rows, i, 1), cs_cell_text(rows, i, 0)),
        .key = cs_cell_text(rows, i, 0)};
    if (!activity_page_wants(page, &entry.position))
        return;
    const Cs__Commands__KeyRequested *request =
        open_stored(q->c, cs_cell(rows, i, 4), &cs__commands__key_requested__descriptor);
    const Cs__Results__KeyMade *made =
        open_stored(q->c, cs_cell(rows, i, 5), &cs__results__key_made__descriptor);
    if (request == NULL || request->header == NULL || !matches(q, request, made))
        return;
    entry.event_id = request->header->event_id;
    entry.json = entry_json_new(entry.event_id, entry.position.at_ms, CS_ACTIVITY_KEYS,
                                action_of(request, made, cs_cell_text(rows, i, 2)));
    entry_json_set_principal(q->c, entry.json, request->principal);
    answer_set(entry.json, "detail", cs_cell_text(rows, i, 3));
    json_t *key = json_pack("{s:s,s:s}", "keyId", entry.key, "label", request->label);
    answer_set(key, "type", made != NULL ? made->type : request->type);
    answer_set(key, "subject", made != NULL ? made->subject : request->subject);
    json_object_set_new(entry.json, "key", key);
    activity_page_add(page, &entry);
}

enum cs_rc activity_add_keys(const struct activity_query *q, struct activity_page *page,
                             struct cs_err *err)
{
    const struct subject nothing = {0};
    struct call *c = q->c;
    struct cs_rows rows;
    bool available = false;
    const bool has_keys =
        q->entity == NULL ? q->request == NULL
                          : activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_USER) ||
                                activity_query_is(q, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE);
    if (!has_keys || !activity_query_wants(q, CS_ACTIVITY_KEYS) ||
        !authorize(c->who.user, ACTION_READ_CONFIGURATION, &nothing))
        return CS_OK;
    CS_TRY(cs_schema_has(c->db, CS_FEATURE_POOL_KEYS, c->a, &available, err));
    if (!available)
        return CS_OK;
    CS_TRY(cs_query_rows(
        c->db,
        CS_QUERY("SELECT key_id, asked_at_ms, state, code, request, made FROM pool_keys WHERE "
                 "organization_id=? AND asked_at_ms>=? AND asked_at_ms<=? AND (asked_at_ms<? OR "
                 "key_id<?) ORDER BY asked_at_ms DESC, key_id DESC LIMIT ?",
                 CS_VT(c->route.organization), CS_VI(q->from_ms), CS_VI(q->before.at_ms),
                 CS_VI(q->before.at_ms), CS_VT(q->before.id), CS_VI(ROWS)),
        c->a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++)
        add_key(q, &rows, i, page);
    if (rows.rows == ROWS) {
        const struct query_cursor last =
            activity_position(cs_cell_int(&rows, ROWS - 1, 1), cs_cell_text(&rows, ROWS - 1, 0));
        activity_page_end_at(page, &last);
    }
    return CS_OK;
}
