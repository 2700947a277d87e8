/* POST Decisions/Preview: what would be decided, for the page. Changes nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "handlers.h"
#include "http/answer.h"
#include "invitation.h"
#include "passkey_factor.h"
#include "requests/contents.h"
#include "requests/status.h"
#include "users/user_names.h"
#include "verdict.h"

#include <string.h>

static void put_policy(json_t *j, const Cs__Config__SigningPolicy *p, unsigned quorum)
{
    json_object_set_new(j, "signingPolicy",
                        json_pack("{s:s,s:s,s:i,s:s}", "slug", p->slug, "name", p->name, "quorum",
                                  (int)quorum, "assurance", status_assurance(p)));
}

static void put_names(struct call *c, json_t *j, const struct invitation *i)
{
    struct view_entity e;
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION, i->r->organization_id,
                 true, c->a, &e, NULL) == CS_OK)
        json_object_set_new(
            j, "organization",
            json_pack("{s:s}", "name", ((const Cs__Config__Organization *)e.message)->name));
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, i->r->project_id, true, c->a,
                 &e, NULL) == CS_OK)
        json_object_set_new(j, "project",
                            json_pack("{s:s,s:s}", "slug", e.slug, "name",
                                      ((const Cs__Config__Project *)e.message)->name));
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, i->r->policy_id, true,
                 c->a, &e, NULL) == CS_OK)
        put_policy(j, (const Cs__Config__SigningPolicy *)e.message, i->r->quorum);
}

static json_t *decisions_of(struct call *c, const struct invitation *i)
{
    json_t *list = json_array();
    for (size_t k = 0; k < i->r->n_votes; k++) {
        const Cs__Store__Vote *v = i->r->votes[k];
        json_t *j =
            json_pack("{s:s,s:o}", "decision",
                      v->decision == CS__COMMANDS__DECISION__DECISION_DENY ? "deny" : "approve",
                      "at", answer_time(v->at_ms));
        answer_set(j, "comment", user_names_decrypt(c, v->comment));
        json_array_append_new(list, user_names_add(c, j, v->approver_id));
    }
    return list;
}

/* The newest mail helps only while somebody is asked. */
static const char *state_of(const struct invitation *i)
{
    if (invitation_expired(i))
        return "expired";
    if ((strcmp(i->state, "voided") == 0 || strcmp(i->state, "superseded") == 0) &&
        i->r->state != CS__EVENTS__STATE__STATE_AWAITING_APPROVAL)
        return "decided";
    return i->state;
}

/* The release before it is the one that the approver would see with an account. */
static bool put_contents(struct call *c, json_t *j, const struct invitation *i,
                         const struct contents_filter *w)
{
    struct view_entity e;
    const struct found_request f = {.r = i->r, .request = i->request};
    const bool known = view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, i->approver_id,
                                false, c->a, &e, NULL) == CS_OK;
    return contents_add_json(c, j, &f, known ? (const Cs__Config__User *)e.message : NULL, w);
}

static json_t *document(struct call *c, const struct invitation *i)
{
    const Cs__Commands__RequestSubmitted *s = i->request;
    json_t *j = json_pack(
        "{s:s,s:s,s:s,s:o,s:o,s:o,s:o,s:o,s:{s:s},s:o}", "signingRequestId", i->request_id,
        "invitation", state_of(i), "state", request_status(i->r->state), "requester",
        user_names_submitter(c, s->submitter), "origin", status_origin(s), "parameters",
        status_parameters(s), "submittedAt", answer_time(i->r->submitted_at_ms), "expiresAt",
        answer_time(i->expires_at_ms), "approver", "name", user_names_get(c, i->approver_id),
        "decisions", decisions_of(c, i));
    if (s->artifact != NULL)
        json_object_set_new(j, "artifact",
                            json_pack("{s:s,s:I,s:o}", "fileName", s->artifact->file_name, "size",
                                      (json_int_t)s->artifact->size, "sha256",
                                      answer_hex(&s->artifact->sha256)));
    answer_set(j, "description", user_names_decrypt(c, s->description));
    answer_set(j, "webLink", request_page(c, i->r->organization_id, i->request_id));
    answer_set(j, "passkeyStatus", passkey_factor_status(c, i));
    put_names(c, j, i);
    return j;
}

void handle_decision_preview(struct call *c)
{
    struct invitation i;
    struct contents_filter w;
    if (!contents_json_read_filter(c, &w) || !invitation_load(c, &i))
        return;
    if (strcmp(state_of(&i), "expired") == 0) {
        verdict_refusal(c, "decision.expired");
        return;
    }
    json_t *j = document(c, &i);
    if (put_contents(c, j, &i, &w))
        answer_json(c, 200, j);
    else
        json_decref(j);
}
