/* The status document, its short form with long polling, a row of the list.
 * SPDX-License-Identifier: Apache-2.0 */
#include "status.h"
#include "base/clock.h"
#include "base/hex.h"
#include "core/authorize.h"
#include "core/query.h"
#include "crypto/certificate.h"
#include "crypto/hash.h"
#include "handlers.h"
#include "http/answer.h"
#include "items_json.h"
#include "keys/freeze.h"
#include "manifest.h"
#include "model/assurance.h"
#include "queue_position.h"
#include "requests.h"
#include "storage/retention.h"
#include "submit/hash_payload.h"
#include "submit/quota.h"
#include "users/settings.h"
#include "users/user_names.h"

#include "codec/message.h"

#include "proto/evidence.pb-c.h"

#include <string.h>

enum { MAX_WAIT_S = 25 };

static void put_entity(struct call *c, json_t *j, Cs__Config__EntityKind kind, const char *id,
                       const char *prefix)
{
    struct view_entity e;
    char key[64];
    const char *name = "";
    if (id == NULL || id[0] == '\0' ||
        view_get(c->g->view, kind, id, true, c->a, &e, NULL) != CS_OK)
        return;
    if (kind == CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT)
        name = ((const Cs__Config__Project *)e.message)->name;
    else if (kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY)
        name = ((const Cs__Config__SigningPolicy *)e.message)->name;
    else
        name = ((const Cs__Config__ArtifactConfiguration *)e.message)->name;
    snprintf(key, sizeof(key), "%sId", prefix);
    answer_set(j, key, id);
    snprintf(key, sizeof(key), "%sSlug", prefix);
    answer_set(j, key, e.slug);
    snprintf(key, sizeof(key), "%sName", prefix);
    answer_set(j, key, name);
}

static const char *pair(const Cs__Commands__RequestSubmitted *s, const char *key)
{
    for (size_t i = 0; i < s->n_origin; i++) {
        if (strcasecmp(s->origin[i]->key, key) == 0)
            return s->origin[i]->value;
    }
    return "";
}

json_t *status_origin(const Cs__Commands__RequestSubmitted *s)
{
    json_t *build = json_object();
    json_t *repository = json_object();
    answer_set(build, "url", pair(s, "BuildData.Url"));
    answer_set(repository, "url", pair(s, "RepositoryData.Url"));
    answer_set(repository, "branchName", pair(s, "RepositoryData.BranchName"));
    answer_set(repository, "commitId", pair(s, "RepositoryData.CommitId"));
    answer_set(repository, "sourceControlManagementType",
               pair(s, "RepositoryData.SourceControlManagementType"));
    answer_set(build, "environment", pair(s, "BuildData.Environment"));
    json_t *origin = json_pack("{s:o,s:o}", "buildData", build, "repositoryData", repository);
    answer_set(origin, "verifiedBy", s->origin_verified_by);
    return origin;
}

/* The decision page has no link: who reads it has no token to follow it with. */
static json_t *origin_with_settings(struct call *c, const Cs__Commands__RequestSubmitted *s)
{
    json_t *origin = status_origin(s);
    const Cs__Common__Artifact *file = s->build_settings;
    if (file != NULL)
        json_object_set_new(json_object_get(origin, "buildData"), "buildSettingsFile",
                            json_pack("{s:s,s:s}", "downloadLink",
                                      request_link(c, s->request_id, "/BuildSettingsFile"),
                                      "fileName", file->file_name));
    return origin;
}

json_t *status_parameters(const Cs__Commands__RequestSubmitted *s)
{
    json_t *j = json_object();
    for (size_t i = 0; i < s->n_parameters; i++)
        json_object_set_new(j, s->parameters[i]->key, json_string(s->parameters[i]->value));
    return j;
}

/* Who has an open invitation. */
static json_t *asked(struct call *c, const Cs__Store__RequestRecord *r)
{
    json_t *list = json_array();
    for (size_t i = 0; i < r->n_invitations; i++) {
        if (r->invitations[i]->open)
            json_array_append_new(list, user_names_json(c, r->invitations[i]->approver_id));
    }
    return list;
}

static json_t *approvals(struct call *c, const Cs__Store__RequestRecord *r)
{
    json_t *given = json_array();
    bool denied = false;
    for (size_t i = 0; i < r->n_votes; i++) {
        const bool no = r->votes[i]->decision == CS__COMMANDS__DECISION__DECISION_DENY;
        denied = denied || no;
        json_t *v = json_pack("{s:s,s:s,s:o}", "approverId", r->votes[i]->approver_id, "decision",
                              no ? "deny" : "approve", "at", answer_time(r->votes[i]->at_ms));
        answer_set(v, "comment", user_names_decrypt(c, r->votes[i]->comment));
        json_array_append_new(given, user_names_add(c, v, r->votes[i]->approver_id));
    }
    return json_pack("{s:i,s:o,s:b,s:o}", "required", (int)r->quorum, "given", given, "denied",
                     denied, "asked", asked(c, r));
}

/* Since when it does not go on. */
static json_t *waits_since(const Cs__Store__RequestRecord *r)
{
    return answer_time(r->queued_at_ms != 0     ? r->queued_at_ms
                       : r->waits_since_ms != 0 ? r->waits_since_ms
                                                : r->submitted_at_ms);
}

static void put_failure(json_t *j, const Cs__Store__RequestRecord *r)
{
    const Cs__Common__Failure *f = r->failure;
    if (f != NULL) {
        json_t *details = json_array();
        for (size_t i = 0; i < f->n_details; i++)
            json_array_append_new(details, json_string(f->details[i]));
        json_object_set_new(
            j, "failure",
            json_pack("{s:s,s:s,s:o}", "code", f->code, "message", f->message, "details", details));
    }
    if (r->waiting_code != NULL && r->waiting_code[0] != '\0')
        json_object_set_new(j, "waiting",
                            json_pack("{s:s,s:s,s:o}", "code", r->waiting_code, "message",
                                      r->waiting_message, "since", waits_since(r)));
}

/* While it waits for approvers: whom no mail reaches, and what to do. One line says all of them. */
static void put_undelivered(struct call *c, json_t *j, const Cs__Store__RequestRecord *r)
{
    const char *all = "";
    if (r->state != CS__EVENTS__STATE__STATE_AWAITING_APPROVAL)
        return;
    for (size_t i = 0; i < r->n_invitations && all != NULL; i++) {
        const Cs__Store__Invitation *inv = r->invitations[i];
        if (inv->open && inv->undelivered[0] != '\0')
            all = cs_arena_printf(c->a, "%sthe e-mail to %s was rejected: %s; ", all,
                                  user_names_label(c, inv->approver_id), inv->undelivered);
    }
    if (all == NULL || all[0] == '\0')
        return;
    const char *message = cs_arena_printf(
        c->a, "%sfix the cause, then run 'countersign requests resend %s'", all, r->request_id);
    json_object_set_new(j, "waiting",
                        json_pack("{s:s,s:s,s:o}", "code", "mail.refused", "message",
                                  message == NULL ? all : message, "since", waits_since(r)));
}

static json_t *short_status(struct call *c, const struct found_request *f)
{
    const Cs__Events__State state = request_state(f);
    return json_pack("{s:s,s:s,s:b,s:s,s:b}", "status", request_status(state), "workflowStatus",
                     request_workflow_status(state), "isFinalStatus", request_final(state),
                     "webLink", request_page(c, NULL, c->route.request),
                     "hasArtifactBeenDownloadedBySignPathInCaseOfArtifactRetrieval", 1);
}

/* Whoever waits reads who stopped it and why, whatever state it waits in. */
static void put_freeze(struct call *c, json_t *j, const struct found_request *f)
{
    json_t *freeze = freeze_of_request(c, f);
    if (freeze != NULL)
        json_object_set_new(j, "frozen", freeze);
}

/* Adds the existing signers and the warnings. A hash request has no manifest to read. */
static void put_inspection(struct call *c, json_t *j, const Cs__Store__RequestRecord *r)
{
    const Cs__Evidence__ManifestItem *file = manifest_file(c, &r->manifest_sha256);
    if (file == NULL)
        return;
    items_json_add_warnings(j, file);
    if (file->n_signers > 0)
        json_object_set_new(j, "existingSigners", items_json_signers(file));
}

static void put_lost(json_t *j, bool late)
{
    json_object_set_new(
        j, "failure",
        json_pack("{s:s,s:s,s:[]}", "code", late ? "upload.expired" : "request.lost", "message",
                  late ? "the artifact was not uploaded in time; submit the request again"
                       : "Kafka lost the request before it was processed; submit it again",
                  "details"));
}

/* Whether the certificate was still that one: another one may have taken its place and name. */
static bool signed_by(struct call *c, const Cs__Store__RequestRecord *r,
                      const Cs__Config__Certificate *m)
{
    uint8_t sha256[CS_SHA256_SIZE];
    ProtobufCMessage *body = NULL;
    if (m->n_chain == 0 || r->authorization_body.len == 0 ||
        cs_message_unpack(&cs__evidence__authorization_body__descriptor,
                          cs_field_bytes(&r->authorization_body), c->a, &body, NULL) != CS_OK)
        return true;
    cs_sha256(m->chain[0].data, m->chain[0].len, sha256);
    return cs_bytes_eq(
        cs_field_bytes(&((const Cs__Evidence__AuthorizationBody *)body)->certificate_sha256),
        cs_bytes(sha256, sizeof(sha256)));
}

/* By what is known of the certificate now: a revocation is in force before anybody enters it. */
static void put_revocation(struct call *c, json_t *j, const Cs__Store__RequestRecord *r)
{
    struct view_entity e;
    if (r->state != CS__EVENTS__STATE__STATE_COMPLETED ||
        view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, r->certificate_id, true,
                 c->a, &e, NULL) != CS_OK)
        return;
    const Cs__Config__Certificate *m = (const Cs__Config__Certificate *)e.message;
    if (m->revoked_ms != 0 && r->finished_at_ms >= m->revoked_ms && signed_by(c, r, m))
        json_object_set_new(j, "afterRevocation", json_true());
}

/* Adds the certificate that signed the request, unless another one has replaced it since. */
static void put_certificate(struct call *c, json_t *j, const Cs__Store__RequestRecord *r)
{
    struct view_entity e;
    struct cs_certificate_facts facts;
    char sha1[2 * sizeof(facts.sha1) + 1];
    if (r->state != CS__EVENTS__STATE__STATE_COMPLETED ||
        view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, r->certificate_id, true,
                 c->a, &e, NULL) != CS_OK)
        return;
    const Cs__Config__Certificate *m = (const Cs__Config__Certificate *)e.message;
    if (m->n_chain == 0 || !signed_by(c, r, m) ||
        cs_certificate_describe(cs_field_bytes(&m->chain[0]), &facts, NULL) != CS_OK)
        return;
    cs_hex_encode(facts.sha1, sizeof(facts.sha1), sha1);
    json_object_set_new(j, "signingCertificate",
                        json_pack("{s:s,s:s}", "subject", facts.subject, "sha1", sha1));
}

/* Who sent what, who decides, and until when: the list says it, too. */
static void put_story(struct call *c, json_t *j, const struct found_request *f)
{
    const Cs__Store__RequestRecord *r = f->r;
    const Cs__Common__Principal *by = f->request->submitter;
    const Cs__Common__Artifact *file = f->request->artifact;
    json_object_set_new(j, "submittedAt", answer_time(r->submitted_at_ms));
    if (by != NULL)
        json_object_set_new(j, "submitter", user_names_submitter(c, by));
    if (file != NULL) {
        answer_set(j, "fileName", file->file_name);
        json_object_set_new(j, "size", json_integer((json_int_t)file->size));
        json_object_set_new(j, "sha256", answer_hex(&file->sha256));
    }
    json_object_set_new(j, "approvals", approvals(c, r));
    if (r->state == CS__EVENTS__STATE__STATE_AWAITING_APPROVAL)
        json_object_set_new(j, "decideUntil", answer_time(r->deadline_ms));
    if (r->finished_at_ms != 0)
        json_object_set_new(j, "finishedAt", answer_time(r->finished_at_ms));
    put_revocation(c, j, r);
    if (r->state == CS__EVENTS__STATE__STATE_CANCELED && r->by != NULL && r->by->user_id[0] != '\0')
        json_object_set_new(j, "canceledBy", user_names_json(c, r->by->user_id));
    put_failure(j, r);
    put_undelivered(c, j, r);
}

static void put_files(struct call *c, json_t *j, const struct found_request *f)
{
    const Cs__Store__RequestRecord *r = f->r;
    if (f->request->artifact != NULL || hash_payload_has(f, false))
        json_object_set_new(j, "unsignedArtifactLink",
                            json_string(request_link(c, r->request_id, "/UnsignedArtifact")));
    if (r->signed_artifact != NULL || hash_payload_has(f, true))
        json_object_set_new(j, "signedArtifactLink",
                            json_string(request_link(c, r->request_id, "/SignedArtifact")));
    if (r->signed_artifact != NULL)
        json_object_set_new(j, "signedFile",
                            json_pack("{s:I,s:o}", "size", (json_int_t)r->signed_artifact->size,
                                      "sha256", answer_hex(&r->signed_artifact->sha256)));
    if (r->finished_at_ms != 0)
        json_object_set_new(
            j, "keptUntil",
            answer_time(r->finished_at_ms + retention_of(r, quota_retention_ms(c), c->a)));
}

/* What the caller can do with it now. */
static json_t *actions(struct call *c, const struct found_request *f)
{
    json_t *list = json_array();
    struct subject s;
    request_subject(c, f, &s);
    const bool waits = f->r->state == CS__EVENTS__STATE__STATE_AWAITING_APPROVAL;
    for (size_t i = 0; waits && i < f->r->n_invitations; i++) {
        if (!f->r->invitations[i]->open ||
            strcmp(f->r->invitations[i]->approver_id, c->who.user->id) != 0)
            continue;
        json_array_append_new(list, json_string("approve"));
        json_array_append_new(list, json_string("deny"));
    }
    if (!request_final(f->r->state) && authorize(c->who.user, ACTION_CANCEL, &s))
        json_array_append_new(list, json_string("cancel"));
    if (waits && authorize(c->who.user, ACTION_RESEND, &s))
        json_array_append_new(list, json_string("resend"));
    return list;
}

/* Who is away, and is asked again when they are back. */
static void put_absences(struct call *c, json_t *j)
{
    size_t i = 0;
    json_t *one = NULL;
    json_array_foreach(json_object_get(json_object_get(j, "approvals"), "asked"), i, one)
    {
        const char *user_id = json_string_value(json_object_get(one, "userId"));
        const int64_t until = settings_away_until(settings_read(c, user_id));
        if (until != 0)
            json_object_set_new(one, "awayUntil", answer_time(until));
    }
}

static json_t *full_status(struct call *c, struct cs_db *db, const struct found_request *f)
{
    json_t *j = short_status(c, f);
    const Cs__Store__RequestRecord *r = f->r;
    json_object_set_new(j, "signingRequestId", json_string(c->route.request));
    if (f->lost)
        put_lost(j, f->late);
    if (r == NULL)
        return j;
    const Cs__Commands__RequestSubmitted *s = f->request;
    json_object_set_new(j, "description", json_string(user_names_decrypt(c, s->description)));
    put_entity(c, j, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, r->project_id, "project");
    put_entity(c, j, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, r->policy_id, "signingPolicy");
    put_entity(c, j, CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION, s->configuration_id,
               "artifactConfiguration");
    put_files(c, j, f);
    json_object_set_new(j, "origin", origin_with_settings(c, s));
    json_object_set_new(j, "parameters", status_parameters(s));
    json_object_set_new(j, "actions", actions(c, f));
    if (s->hash != NULL && s->hash->n_metadata > 0)
        answer_set(j, "tool", s->hash->metadata[0]->value);
    put_story(c, j, f);
    put_absences(c, j);
    put_inspection(c, j, r);
    put_certificate(c, j, r);
    json_t *queue = queue_position_json(c, db, r);
    if (queue != NULL)
        json_object_set_new(j, "queue", queue);
    put_freeze(c, j, f);
    return j;
}

/* One look; the connection is given back before anybody waits. */
static json_t *look(struct call *c, bool full, bool *final)
{
    struct cs_err err = {0};
    struct found_request f;
    json_t *j = NULL;
    err.rc = call_take_db(c, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return NULL;
    }
    if (request_load(c, &f)) {
        *final = request_final(request_state(&f));
        j = full ? full_status(c, c->db, &f) : short_status(c, &f);
    }
    call_release_db(c);
    return j;
}

/* What the caller saw last (?known=Submitted): an answer that differs from it needs no waiting. */
static bool is_news(const struct call *c, const json_t *j)
{
    const char *known = http_query(c->http, "known");
    const char *now = json_string_value(json_object_get(j, "workflowStatus"));
    return known != NULL && now != NULL && strcasecmp(known, now) != 0;
}

static void answer_status(struct call *c, bool full)
{
    const int64_t wait_s = query_wait(http_query(c->http, "waitSeconds"), MAX_WAIT_S);
    const int64_t until = cs_monotonic_ms() + wait_s * 1000;
    c->waits = wait_s > 0;
    struct waiter *me = waiter_new(c->g->requests.waiters, c->route.request);
    bool final = false;
    json_t *j = look(c, full, &final);
    json_t *first = json_deep_copy(j);
    while (j != NULL && !final && me != NULL && !is_news(c, j) && cs_monotonic_ms() < until) {
        const bool woken =
            waiter_wait(c->g->requests.waiters, me, (int)(until - cs_monotonic_ms()));
        json_decref(j);
        j = look(c, full, &final);
        if (!woken || (j != NULL && !json_equal(j, first)))
            break;
    }
    json_decref(first);
    waiter_free(c->g->requests.waiters, me);
    if (j != NULL)
        answer_json(c, 200, j);
}

void handle_request_get(struct call *c)
{
    answer_status(c, true);
}

void handle_status(struct call *c)
{
    answer_status(c, false);
}

const char *status_assurance(const Cs__Config__SigningPolicy *p)
{
    return cs_assurance_name(p->min_assurance, "none");
}

json_t *status_row(struct call *c, const struct found_request *f)
{
    const Cs__Store__RequestRecord *r = f->r;
    json_t *j = json_pack("{s:s,s:s,s:s,s:b,s:s}", "signingRequestId", r->request_id, "status",
                          request_status(r->state), "workflowStatus",
                          request_workflow_status(request_state(f)), "isFinalStatus",
                          request_final(r->state), "webLink", request_page(c, NULL, r->request_id));
    put_entity(c, j, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, r->project_id, "project");
    put_entity(c, j, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, r->policy_id, "signingPolicy");
    put_story(c, j, f);
    return j;
}
