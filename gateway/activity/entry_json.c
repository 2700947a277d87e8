/* Writes the members that several kinds of entries share; see entry_json.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "entry_json.h"

#include "http/answer.h"
#include "users/user_names.h"

#include <string.h>

/* Returns NULL for an unknown entity. */
static const char *slug_of(struct call *c, Cs__Config__EntityKind kind, const char *id)
{
    struct view_entity e;
    return view_get(c->g->view, kind, id, true, c->a, &e, NULL) == CS_OK
               ? cs_arena_strdup(c->a, e.slug)
               : NULL;
}

json_t *entry_json_new(const char *event_id, int64_t at_ms, enum cs_activity_type type,
                       const char *action)
{
    return json_pack("{s:s,s:o,s:s,s:s,s:i}", "eventId", event_id, "at", answer_time(at_ms), "type",
                     cs_activity_type_name(type), "action", action, "count", 1);
}

void entry_json_set_actor(struct call *c, json_t *entry, const char *user_id,
                          const char *credential)
{
    if (user_id[0] != '\0')
        json_object_set_new(entry, "by", user_names_json(c, user_id));
    if (strcmp(credential, "session") == 0)
        answer_set(entry, "with", credential);
    else if (credential[0] != '\0')
        answer_set(entry, "with", slug_of(c, CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN, credential));
}

void entry_json_set_principal(struct call *c, json_t *entry, const Cs__Common__Principal *actor)
{
    if (actor != NULL)
        entry_json_set_actor(c, entry, actor->user_id,
                             actor->session_id[0] != '\0' ? "session" : actor->token_id);
}

void entry_json_set_request(struct call *c, json_t *entry, const struct found_request *f)
{
    json_t *j = json_pack("{s:s,s:s}", "signingRequestId", f->r->request_id, "status",
                          request_status(request_state(f)));
    if (f->request->artifact != NULL)
        answer_set(j, "fileName", f->request->artifact->file_name);
    answer_set(j, "project", slug_of(c, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, f->r->project_id));
    answer_set(j, "signingPolicy",
               slug_of(c, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, f->r->policy_id));
    json_object_set_new(entry, "request", j);
}
