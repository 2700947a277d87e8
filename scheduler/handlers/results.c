/* What signers found and made. The first result of a job wins; later ones change nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "results.h"

#include "approval.h"
#include "base/guard.h"
#include "base/log.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "deadline.h"
#include "deferred_jobs.h"
#include "keygen_jobs.h"
#include "model/file_format.h"
#include "transition.h"
#include "txn/store.h"

#include "proto/results.pb-c.h"

#include <string.h>

/* The request, if it still waits for exactly this job. */
static enum cs_rc waiting_for(struct batch *b, const char *request_id, const char *job_id,
                              Cs__Events__State state, struct request **out, struct cs_err *err)
{
    struct request *q = NULL;
    *out = NULL;
    CS_TRY(batch_request(b, request_id, &q, err));
    if (q != NULL && q->r->state == state &&
        (!CS_GUARD("scheduler-job-id") || strcmp(q->r->job_id, job_id) == 0))
        *out = q;
    else
        cs_log_info("result.late", CS_KS("request", request_id), CS_KS("job", job_id));
    return CS_OK;
}

static enum cs_rc inspected(struct batch *b, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Results__InspectionCompleted *m =
        (const Cs__Results__InspectionCompleted *)e->message;
    struct request *q = NULL;
    CS_TRY(waiting_for(b, m->request_id, m->job_id, CS__EVENTS__STATE__STATE_INSPECTING, &q, err));
    if (q == NULL)
        return CS_OK;
    const void *envelope = cs_arena_memdup(b->a, e->envelope.ptr, e->envelope.len);
    if (envelope == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(deferred_jobs_release_group(b, q, err));
    q->r->manifest_sha256 = m->manifest_sha256;
    q->r->manifest_rules = m->rules;
    /* An older signer reports only the number of files to be signed. */
    q->r->signatures = m->signatures != 0 ? m->signatures : m->to_be_signed;
    q->r->inspection_envelope = cs_field_data(cs_bytes(envelope, e->envelope.len));
    return approval_begin(b, q, err);
}

static enum cs_rc failed(struct batch *b, const char *request_id, const char *job_id,
                         Cs__Events__State state, const Cs__Common__Failure *f, struct cs_err *err)
{
    struct request *q = NULL;
    CS_TRY(waiting_for(b, request_id, job_id, state, &q, err));
    if (q == NULL)
        return CS_OK;
    CS_TRY(deferred_jobs_release_group(b, q, err));
    if (f != NULL)
        return batch_fail(b, q, f, err);
    return batch_end(b, q, EV_FAIL, "signer.failed",
                     "the signer reported a failure without a reason", err);
}

/* The audit expects no signing operation for a job that only verifies, so the result of such a job
 * must be the submitted artifact. */
static bool returns_submitted(const struct request *q, const Cs__Results__SigningCompleted *m)
{
    const Cs__Common__Artifact *in = q->submitted->artifact;
    const Cs__Common__Artifact *out = m->signed_artifact;
    return q->r->manifest_rules >= CS_RULES_SIGNATURE_COUNTS && in != NULL && out != NULL &&
           m->signature.len == 0 && strcmp(in->blob, out->blob) == 0 &&
           cs_bytes_eq(cs_field_bytes(&in->sha256), cs_field_bytes(&out->sha256));
}

static enum cs_rc signing_completed(struct batch *b, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Results__SigningCompleted *m = (const Cs__Results__SigningCompleted *)e->message;
    struct request *q = NULL;
    CS_TRY(waiting_for(b, m->request_id, m->job_id, CS__EVENTS__STATE__STATE_SIGNING, &q, err));
    if (q == NULL)
        return CS_OK;
    CS_TRY(deferred_jobs_release_group(b, q, err));
    if (m->verified_only && !returns_submitted(q, m))
        return batch_end(b, q, EV_FAIL, "signer.failed",
                         "the signer reported that it signed nothing, but its result is not the "
                         "submitted artifact",
                         err);
    q->r->signed_artifact = m->signed_artifact;
    q->r->signature = m->signature;
    return batch_transition(b, q, EV_SIGNED, err);
}

/* Nobody is asked to approve yet: it may wait for as long as a signature may. */
static enum cs_rc wait_longer(struct batch *b, struct request *q, struct cs_err *err)
{
    struct config_at at;
    if (q->r->waits_since_ms != 0)
        return CS_OK;
    CS_TRY(store_config_open(b, cs_field_bytes(&q->r->policy_envelope), &at, err));
    const int64_t ms =
        (int64_t)((const Cs__Config__SigningPolicy *)at.entity)->signing_ttl_s * 1000;
    q->r->waits_since_ms = b->now_ms;
    if (b->now_ms + ms > q->r->deadline_ms)
        q->r->deadline_ms = deadline_capped(q, b->now_ms + ms);
    return CS_OK;
}

/* Its place is free for others while it waits. An older try's word comes too late: the job is out
 * again. */
static enum cs_rc given_back(struct batch *b, struct request *q, const Cs__Results__JobDeferred *m,
                             struct cs_err *err)
{
    const bool signing = q->r->state == CS__EVENTS__STATE__STATE_SIGNING;
    if (signing && m->attempt < q->r->attempt && CS_GUARD("scheduler-job-attempt"))
        return CS_OK;
    CS_TRY(deferred_jobs_add(b, q, m->reason, err));
    if (!signing)
        CS_TRY(wait_longer(b, q, err));
    return batch_transition(b, q, signing ? EV_RETURN : EV_WAIT, err);
}

static enum cs_rc deferred(struct batch *b, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Results__JobDeferred *m = (const Cs__Results__JobDeferred *)e->message;
    struct request *q = NULL;
    CS_TRY(batch_request(b, m->request_id, &q, err));
    if (q == NULL)
        return keygen_jobs_deferred(b, e, err);
    if (strcmp(q->r->job_id, m->job_id) != 0 || m->reason == NULL ||
        machine_next(q->r->state, EV_WAIT) == CS__EVENTS__STATE__STATE_UNSPECIFIED)
        return CS_OK;
    if (m->given_back && deferred_jobs_enabled(b))
        return given_back(b, q, m, err);
    if (q->r->waits_for[0] != '\0')
        return CS_OK; /* a retry that is delayed at its signer: the request already shows a reason
                       */
    q->r->waiting_code = m->reason->code;
    q->r->waiting_message = m->reason->message;
    return batch_transition(b, q, EV_WAIT, err);
}

static enum cs_rc key_used(struct batch *b, const struct cs_event *e, struct cs_err *err)
{
    struct cs_use use;
    size_t job = SIZE_MAX;
    if (!deferred_jobs_enabled(b))
        return CS_OK;
    for (struct cs_uses at = {0}; cs_uses_next(e->message, &at, &use); job = use.job) {
        if (use.job == job || use.evidence.len > 0) /* a hash is over a moment later */
            continue;
        struct used *u = cs_arena_alloc(b->a, sizeof(*u));
        if (u == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        *u = (struct used){.next = b->used, .request_id = use.request_id};
        b->used = u;
    }
    return CS_OK;
}

enum cs_rc results_apply(struct batch *b, const struct cs_event *e, int partition,
                         struct cs_err *err)
{
    const char *type = e->type->name;
    (void)partition;
    if (strcmp(type, "cs.results.InspectionCompleted") == 0)
        return inspected(b, e, err);
    if (strcmp(type, "cs.results.SigningCompleted") == 0)
        return signing_completed(b, e, err);
    if (strcmp(type, "cs.results.JobDeferred") == 0)
        return deferred(b, e, err);
    if (strcmp(type, "cs.results.InspectionFailed") == 0) {
        const Cs__Results__InspectionFailed *m = (const Cs__Results__InspectionFailed *)e->message;
        return failed(b, m->request_id, m->job_id, CS__EVENTS__STATE__STATE_INSPECTING, m->failure,
                      err);
    }
    if (strcmp(type, "cs.results.SigningFailed") == 0) {
        const Cs__Results__SigningFailed *m = (const Cs__Results__SigningFailed *)e->message;
        return failed(b, m->request_id, m->job_id, CS__EVENTS__STATE__STATE_SIGNING, m->failure,
                      err);
    }
    if (strcmp(type, "cs.results.SigningStarted") == 0)
        return key_used(b, e, err);
    if (strcmp(type, "cs.results.KeyMade") == 0)
        return keygen_jobs_completed(b, e, err);
    if (strcmp(type, "cs.results.KeyFailed") == 0)
        return keygen_jobs_failed(b, e, err);
    return CS_OK; /* SignatureMade and KeyMaking are for the log */
}
