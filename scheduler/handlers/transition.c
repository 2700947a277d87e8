/* Implements the state changes of requests; see transition.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "transition.h"

#include "base/log.h"
#include "codec/message.h"
#include "deferred_jobs.h"
#include "hourly_limits.h"
#include "model/ids.h"
#include "storage/request_queries.h"

#include <string.h>

enum { ASIDE_MS = 3600 * 1000 };

static enum cs_rc nomem(struct cs_err *err)
{
    return cs_err_set(err, CS_NOMEM, "the batch exceeds its memory limit");
}

enum cs_rc invitation_close(struct batch *b, struct request *q, Cs__Store__Invitation *inv,
                            const char *state, const char *reason, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Events__InvitationVoided m = CS__EVENTS__INVITATION_VOIDED__INIT;
    const struct cs_value v[] = {CS_VT(state), CS_VT(inv->invitation_id)};
    if (!inv->open)
        return CS_OK;
    inv->open = false;
    q->dirty = true;
    CS_TRY(cs_db_exec(b->s->db, "UPDATE invitations SET state=? WHERE invitation_id=?", v, 2, NULL,
                      err));
    m.header = &h;
    m.organization_id = q->r->organization_id;
    m.request_id = q->r->request_id;
    m.invitation_id = inv->invitation_id;
    m.approver_id = inv->approver_id;
    m.reason = cs_field_text(reason);
    return batch_emit(b, q, "cs.events", &m.base, &h, NULL, err);
}

static Cs__Common__Artifact *artifact_of(const struct request *q)
{
    return q->submitted->artifact;
}

static enum cs_rc tell(struct batch *b, struct request *q, Cs__Events__State before,
                       struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Events__RequestStateChanged m = CS__EVENTS__REQUEST_STATE_CHANGED__INIT;
    Cs__Store__RequestRecord *r = q->r;
    m.header = &h;
    m.organization_id = r->organization_id;
    m.request_id = r->request_id;
    m.project_id = r->project_id;
    m.policy_id = r->policy_id;
    m.previous = before;
    m.state = r->state;
    m.version = r->version;
    m.submitter = q->submitted->submitter;
    m.failure = r->failure;
    m.by = r->by;
    m.artifact = artifact_of(q);
    m.signed_artifact = r->signed_artifact;
    m.signature = r->signature;
    m.manifest_sha256 = r->manifest_sha256;
    m.deadline_ms = r->deadline_ms;
    m.waiting_code = r->waiting_code;
    m.waiting_message = r->waiting_message;
    CS_TRY(batch_emit(b, q, "cs.events", &m.base, &h, NULL, err));
    memcpy(q->final_event_id, h.event_id, sizeof(q->final_event_id));
    return CS_OK;
}

enum cs_rc batch_transition(struct batch *b, struct request *q, enum machine_event event,
                            struct cs_err *err)
{
    Cs__Store__RequestRecord *r = q->r;
    const Cs__Events__State before = r->state;
    const Cs__Events__State next = machine_next(before, event);
    if (next == CS__EVENTS__STATE__STATE_UNSPECIFIED)
        return cs_err_code(err, CS_INVALID, "state.not_allowed",
                           "request %s is in state %s, which does not allow this transition",
                           r->request_id, machine_name(before));
    CS_TRY(hourly_limits_settle(b, q, event, err));
    r->state = next;
    r->version++;
    r->answering = false;
    if (r->is_hash && next != CS__EVENTS__STATE__STATE_SIGNING)
        pick_partition_forget_job(&b->s->handlers.dispatch.picker, r->request_id);
    q->dirty = true;
    if (machine_final(next))
        CS_TRY(deferred_jobs_remove(b, q, err));
    if (event != EV_WAIT && r->waits_for[0] == '\0')
        r->waiting_code = r->waiting_message = cs_field_text("");
    if (machine_final(next)) {
        r->finished_at_ms = b->now_ms;
        r->deadline_ms = 0;
        q->finished = true;
    }
    if (before == CS__EVENTS__STATE__STATE_SIGNING || next == CS__EVENTS__STATE__STATE_QUEUED)
        b->dispatch_due = true;
    cs_log_info("request.state", CS_KS("request", r->request_id),
                CS_KS("from", machine_name(before)), CS_KS("to", machine_name(next)));
    return event == EV_VOTE ? CS_OK : tell(b, q, before, err);
}

static enum cs_rc end_with(struct batch *b, struct request *q, enum machine_event event,
                           Cs__Common__Failure *f, struct cs_err *err)
{
    const bool expired = event == EV_EXPIRE;
    for (size_t i = 0; i < q->r->n_invitations; i++)
        CS_TRY(invitation_close(b, q, q->r->invitations[i], expired ? "expired" : "voided",
                                expired ? "expired" : "final", err));
    q->r->failure = f;
    return batch_transition(b, q, event, err);
}

enum cs_rc batch_end(struct batch *b, struct request *q, enum machine_event event, const char *code,
                     const char *message, struct cs_err *err)
{
    Cs__Common__Failure *f = cs_arena_alloc(b->a, sizeof(*f));
    if (f == NULL)
        return nomem(err);
    cs__common__failure__init(f);
    f->code = cs_arena_strdup(b->a, code);
    f->message = cs_arena_strdup(b->a, message);
    if (f->code == NULL || f->message == NULL)
        return nomem(err);
    return end_with(b, q, event, f, err);
}

enum cs_rc batch_fail(struct batch *b, struct request *q, const Cs__Common__Failure *why,
                      struct cs_err *err)
{
    Cs__Common__Failure *f = cs_arena_memdup(b->a, why, sizeof(*why));
    return f == NULL ? nomem(err) : end_with(b, q, EV_FAIL, f, err);
}

/* Looked at again in an hour; nothing else waits for it. */
static enum cs_rc put_aside(struct batch *b, const struct fault *f, struct cs_err *err)
{
    cs_log_error("request.stuck", CS_KS("request", f->request_id), CS_KS("code", f->why.code),
                 CS_KERR(&f->why));
    CS_TRY(deferred_jobs_remove_by_id(b, f->request_id, err));
    return request_query_postpone(b->s->db, f->request_id, b->now_ms + ASIDE_MS, err);
}

static enum cs_rc fail_for(struct batch *b, struct request *q, const struct fault *f,
                           struct cs_err *err)
{
    char *cause = cs_arena_alloc(b->a, CS_UUID_TEXT);
    if (cause == NULL)
        return nomem(err);
    cs_event_id_derive(q->r->request_id, "fault", q->r->version, cause);
    b->cause = cause;
    return batch_end(b, q, EV_FAIL, f->why.code, f->why.msg, err);
}

enum cs_rc batch_step(struct batch *b, const char *request_id, batch_stepper *step,
                      struct cs_err *err)
{
    struct request *q = NULL;
    const struct fault *f = NULL;
    for (size_t i = 0; b->faults != NULL && i < b->faults->n; i++) {
        if (strcmp(b->faults->of[i].request_id, request_id) == 0)
            f = &b->faults->of[i];
    }
    b->about = request_id;
    if (f != NULL && f->stuck) {
        CS_TRY(put_aside(b, f, err));
    } else {
        CS_TRY(batch_request(b, request_id, &q, err));
        if (q != NULL && !machine_final(q->r->state))
            CS_TRY(f == NULL ? step(b, q, err) : fail_for(b, q, f, err));
    }
    b->about = NULL;
    return CS_OK;
}
