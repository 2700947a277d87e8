/* Handles GET SigningRequests/Repeat, which lets a client check an Idempotency-Key before it
 * uploads the artifact.
 * SPDX-License-Identifier: Apache-2.0 */
#include "auth/authenticate.h"
#include "base/guard.h"
#include "codec/envelope.h"
#include "handlers.h"
#include "http/answer.h"
#include "idempotency.h"
#include "requests/requests.h"

#include <string.h>

static bool signed_file_is_there(struct call *c, const Cs__Store__RequestRecord *r)
{
    if (r->signed_artifact == NULL)
        return r->signature.len > 0;
    return cs_blob_stat(c->g->blobs, r->signed_artifact->blob, NULL, NULL) != CS_NOT_FOUND;
}

/* Returns 0 if the revision cannot be read, so that it compares as changed. */
static uint64_t certificate_revision(struct call *c, const Cs__Store__RequestRecord *r)
{
    ProtobufCMessage *m = NULL;
    if (r->certificate_revision != 0)
        return r->certificate_revision;
    if (cs_envelope_stored(cs_field_bytes(&r->certificate_envelope),
                           &cs__config__config_changed__descriptor, c->a, &m, NULL) != CS_OK)
        return 0;
    return ((const Cs__Config__ConfigChanged *)m)->revision;
}

bool idempotency_is_current(struct call *c, const struct found_request *f,
                            const struct resolved *now)
{
    const Cs__Events__State state = f->r->state;
    if (state > CS__EVENTS__STATE__STATE_COMPLETED ||
        (f->request->hash == NULL &&
         (strcmp(f->request->configuration_id, now->configuration.id) != 0 ||
          f->request->configuration_revision != now->configuration.revision)))
        return false;
    if (state <= CS__EVENTS__STATE__STATE_AWAITING_APPROVAL)
        return true;
    return f->r->policy_revision == now->policy.revision &&
           strcmp(f->r->certificate_id, now->certificate.id) == 0 &&
           certificate_revision(c, f->r) == now->certificate.revision &&
           (state != CS__EVENTS__STATE__STATE_COMPLETED || signed_file_is_there(c, f->r));
}

/* 'f' stays empty until the scheduler has applied the submission. A submission that Kafka may
 * lack is reported as unknown, so that the client submits it again and it is published. */
static enum cs_rc find_submission(struct call *c, struct cs_db *db, const char *request_id,
                                  bool *known, struct found_request *f, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(request_id), CS_VT(c->route.organization)};
    const enum cs_rc rc = request_read(db, request_id, c->route.organization, c->a, f, err);
    *known = rc == CS_OK;
    if (rc != CS_NOT_FOUND)
        return rc;
    CS_TRY(cs_db_query(db,
                       "SELECT 1 FROM submissions WHERE request_id=? AND organization_id=? AND "
                       "acknowledged",
                       v, 2, c->a, &rows, err));
    *known = rows.rows == 1 && !submission_is_lost(c->g, db, request_id, c->a);
    return CS_OK;
}

static void answer_found(struct call *c, const char *request_id, const struct found_request *f,
                         const struct resolved *now)
{
    const Cs__Events__State state =
        f->r == NULL ? CS__EVENTS__STATE__STATE_RECEIVED : request_state(f);
    answer_json(c, 200,
                json_pack("{s:b,s:b,s:s,s:s,s:s,s:b,s:s}", "found", 1, "current",
                          f->r == NULL || idempotency_is_current(c, f, now), "signingRequestId",
                          request_id, "status", request_status(state), "workflowStatus",
                          request_workflow_status(state), "isFinalStatus", request_final(state),
                          "webLink", request_page(c, NULL, request_id)));
}

void handle_idempotency_lookup(struct call *c)
{
    const struct submission s = {
        .project_slug = http_query(c->http, "projectSlug"),
        .policy_slug = http_query(c->http, "signingPolicySlug"),
        .configuration_slug = http_query(c->http, "artifactConfigurationSlug"),
        .policy_id = http_query(c->http, "signingPolicyId"),
        .configuration_id = http_query(c->http, "artifactConfigurationId")};
    struct idempotency r = {.organization = c->route.organization,
                            .idempotency_key = http_header(c->http, "Idempotency-Key")};
    struct resolved now = {0};
    struct found_request f = {0};
    struct cs_err err = {0};
    struct cs_db *db = NULL;
    bool known = false;
    if (r.idempotency_key == NULL) {
        answer_problem(
            c, 400, "idempotency.no_key", NULL,
            "the Idempotency-Key header is required; send the key of the submission to look up");
        return;
    }
    if (!submission_resolve(c, &s, &now))
        return;
    r.user_id = c->who.user->id;
    idempotency_assign_id(&r);
    err.rc = dbpool_take(c->g->db, &db, &err);
    if (err.rc == CS_OK)
        err.rc = find_submission(c, db, r.request_id, &known, &f, &err);
    dbpool_give(c->g->db, db);
    /* Submissions are accepted without the database, so this lookup must not stop them. */
    if (err.rc == CS_RETRY && CS_GUARD("gateway-repeat-without-database"))
        answer_json(c, 200, json_pack("{s:b,s:b}", "found", 0, "unknown", 1));
    else if (err.rc != CS_OK)
        answer_error(c, &err);
    else if (known && (f.r == NULL || authenticate_covers_policy(c, f.r->policy_id)))
        answer_found(c, r.request_id, &f, &now);
    else
        answer_json(c, 200, json_pack("{s:b}", "found", 0));
}
