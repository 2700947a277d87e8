/* What clients asked for: submissions, cancellations, mails sent again, keys tried again. Decisions
 * are in decisions.c. SPDX-License-Identifier: Apache-2.0 */
#include "commands.h"

#include "approval.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"
#include "base/uuid.h"
#include "decisions.h"
#include "deferred_jobs.h"
#include "keygen_jobs.h"
#include "store/requests.h"
#include "transition.h"
#include "txn/store.h"

#include "proto/leases.pb-c.h"

#include <string.h>

static bool well_formed(const Cs__Commands__RequestSubmitted *m)
{
    return cs_uuid_valid(m->request_id) && cs_uuid_valid(m->organization_id) &&
           cs_uuid_valid(m->policy_id) && m->submitter != NULL &&
           (m->hash == NULL) != (m->artifact == NULL) &&
           strcmp(m->header->aggregate_id, m->request_id) == 0;
}

/* Hash requests: no inspection, no approval; the policy must say that this is fine. */
static enum cs_rc begin_hash(struct batch *b, struct request *q, struct cs_err *err)
{
    struct config_at at;
    const enum cs_rc rc =
        store_config(b, q->r->policy_id, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, &at, err);
    if (rc != CS_OK && rc != CS_NOT_FOUND)
        return rc;
    const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)at.entity;
    if (rc == CS_OK && (!p->hash_signing_allowed || p->quorum != 0))
        return batch_end(b, q, EV_FAIL, "hash.not_allowed",
                         "this signing policy does not allow hash signing, because a hash cannot "
                         "be inspected or approved",
                         err);
    q->r->round = 1;
    return approval_begin(b, q, err);
}

/* When the policy cannot be used by anybody, 'why' says so. */
static enum cs_rc may_submit(struct batch *b, struct request *q, bool *out, struct cs_err *why,
                             struct cs_err *err)
{
    struct config_at at;
    *out = false;
    const enum cs_rc rc =
        store_config(b, q->r->policy_id, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, &at, why);
    if (rc == CS_NOT_FOUND)
        return CS_OK;
    if (rc != CS_OK) {
        *err = *why;
        return rc;
    }
    const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)at.entity;
    *out = policy_may_submit(p, q->submitted->submitter->user_id) &&
           strcmp(p->project_id, q->r->project_id) == 0 &&
           strcmp(p->organization_id, q->r->organization_id) == 0;
    return CS_OK;
}

static enum cs_rc submitted(struct batch *b, const struct cs_event *e, int partition,
                            struct cs_err *err)
{
    const Cs__Commands__RequestSubmitted *m = (const Cs__Commands__RequestSubmitted *)e->message;
    struct request *q = NULL;
    struct cs_err why = {0};
    bool allowed = false;
    if (!well_formed(m))
        return cs_err_code(err, CS_INVALID, "request.malformed",
                           "the request lacks valid IDs, a submitter or content");
    CS_TRY(batch_request(b, m->request_id, &q, err));
    if (q != NULL) {
        cs_log_info("request.again", CS_KS("request", m->request_id));
        return CS_OK;
    }
    CS_TRY(batch_new_request(b, e, partition, &q, err));
    CS_TRY(may_submit(b, q, &allowed, &why, err));
    if (!allowed && strcmp(why.code, "policy.not_binding") == 0)
        return batch_end(b, q, EV_FAIL, "policy.not_binding", why.msg, err);
    if (!allowed)
        return batch_end(b, q, EV_FAIL, "policy.not_a_submitter",
                         "the user is not, or is no longer, a submitter of this signing policy",
                         err);
    return q->r->is_hash ? begin_hash(b, q, err) : approval_inspect(b, q, err);
}

/* Its signature exists, or will in a moment: then it is finished. */
static enum cs_rc key_is_used(struct batch *b, const struct request *q, bool *out,
                              struct cs_err *err)
{
    *out = false;
    if (q->r->state != CS__EVENTS__STATE__STATE_SIGNING || !CS_GUARD("scheduler-cancel-used"))
        return CS_OK;
    /* An archive may need thousands of signatures, and the signer stops between them. */
    if (q->r->manifest_rules > 0 && CS_GUARD("scheduler-cancel-archive"))
        return CS_OK;
    *out = true;
    if (!deferred_jobs_enabled(b) || (q->r->answering && CS_GUARD("scheduler-cancel-answering")))
        return CS_OK; /* nobody knows: as if it was */
    CS_TRY(store_keys_used(b, err));
    return cs_request_key_used(b->s->db, q->r->request_id, b->a, out, err);
}

/* A signer that has not begun the job leaves it. */
static enum cs_rc tell_signers(struct batch *b, struct request *q, const struct cs_event *e,
                               struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Leases__JobCanceled m = CS__LEASES__JOB_CANCELED__INIT;
    const struct about about = {.topic = "cs.leases",
                                .id = q->r->pool,
                                .traceparent = e->header->traceparent,
                                .owner = q->partition};
    m.header = &h;
    m.pool = q->r->pool;
    m.request_id = q->r->request_id;
    m.job_id = q->r->job_id;
    return batch_emit_about(b, &about, &m.base, &h, NULL, err);
}

static enum cs_rc cancel(struct batch *b, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Commands__CancelRequested *m = (const Cs__Commands__CancelRequested *)e->message;
    struct request *q = NULL;
    bool used = false;
    CS_TRY(batch_request(b, m->request_id, &q, err));
    if (q != NULL)
        CS_TRY(key_is_used(b, q, &used, err));
    if (q == NULL || used ||
        machine_next(q->r->state, EV_CANCEL) == CS__EVENTS__STATE__STATE_UNSPECIFIED) {
        cs_log_info("cancel.late", CS_KS("request", m->request_id));
        return CS_OK;
    }
    q->r->by = m->principal;
    if (q->r->state == CS__EVENTS__STATE__STATE_SIGNING)
        CS_TRY(tell_signers(b, q, e, err));
    return batch_end(b, q, EV_CANCEL, "request.canceled", "the request was canceled", err);
}

static enum cs_rc resend(struct batch *b, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Commands__ResendRequested *m = (const Cs__Commands__ResendRequested *)e->message;
    struct request *q = NULL;
    CS_TRY(batch_request(b, m->request_id, &q, err));
    if (q == NULL)
        return CS_OK;
    for (size_t i = 0; i < q->r->n_invitations; i++) {
        Cs__Common__Header h = CS__COMMON__HEADER__INIT;
        Cs__Events__InvitationIssued issued = CS__EVENTS__INVITATION_ISSUED__INIT;
        const Cs__Store__Invitation *inv = q->r->invitations[i];
        if (!inv->open ||
            (m->approver_id[0] != '\0' && strcmp(m->approver_id, inv->approver_id) != 0))
            continue;
        issued.header = &h;
        issued.organization_id = q->r->organization_id;
        issued.request_id = q->r->request_id;
        issued.invitation_id = inv->invitation_id;
        issued.approver_id = inv->approver_id;
        issued.invitation_envelope = inv->envelope;
        issued.authorization_body = q->r->authorization_body;
        issued.resend = true;
        CS_TRY(batch_emit(b, q, "cs.events", &issued.base, &h, NULL, err));
    }
    return approval_want_missing(b, q, err);
}

/* To every signer of the pool; which of them had the wrong PIN, they know. */
static enum cs_rc resume_keys(struct batch *b, const struct cs_event *e, int partition,
                              struct cs_err *err)
{
    const Cs__Commands__KeysResumeRequested *m =
        (const Cs__Commands__KeysResumeRequested *)e->message;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Leases__KeysResume resume = CS__LEASES__KEYS_RESUME__INIT;
    const struct about about = {.topic = "cs.leases",
                                .id = m->pool,
                                .traceparent = e->header->traceparent,
                                .owner = partition};
    if (!cs_slug_valid(m->pool) || strcmp(e->header->aggregate_id, m->pool) != 0)
        return cs_err_code(err, CS_INVALID, "keys.malformed",
                           "the command to resume keys does not name a valid signer pool");
    resume.header = &h;
    resume.pool = m->pool;
    cs_log_info("keys.resume", CS_KS("pool", m->pool),
                CS_KS("by", m->principal == NULL ? "" : m->principal->user_id));
    CS_TRY(deferred_jobs_retry(b, m->pool, err));
    CS_TRY(keygen_jobs_retry(b, m->pool, err));
    return batch_emit_about(b, &about, &resume.base, &h, NULL, err);
}

/* To the notifiers, who read cs.events and nothing else. */
static enum cs_rc mail_link(struct batch *b, const struct cs_event *e, int partition,
                            struct cs_err *err)
{
    const Cs__Commands__AccountLinkIssued *m = (const Cs__Commands__AccountLinkIssued *)e->message;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Events__AccountLinkToMail out = CS__EVENTS__ACCOUNT_LINK_TO_MAIL__INIT;
    const struct about about = {.topic = "cs.events",
                                .id = m->user_id,
                                .traceparent = e->header->traceparent,
                                .owner = partition};
    if (!cs_uuid_valid(m->user_id) || strcmp(e->header->aggregate_id, m->user_id) != 0)
        return cs_err_code(err, CS_INVALID, "account.malformed",
                           "the password link does not name a valid user");
    out.header = &h;
    out.organization_id = m->organization_id;
    out.user_id = m->user_id;
    out.link_envelope = cs_field_data(e->envelope);
    return batch_emit_about(b, &about, &out.base, &h, NULL, err);
}

enum cs_rc commands_apply(struct batch *b, const struct cs_event *e, int partition,
                          struct cs_err *err)
{
    const char *type = e->type->name;
    if (strcmp(type, "cs.commands.RequestSubmitted") == 0)
        return submitted(b, e, partition, err);
    if (strcmp(type, "cs.commands.DecisionSubmitted") == 0)
        return decisions_apply(b, e, err);
    if (strcmp(type, "cs.commands.DecisionRefused") == 0)
        return decisions_refused(b, e, err);
    if (strcmp(type, "cs.commands.CancelRequested") == 0)
        return cancel(b, e, err);
    if (strcmp(type, "cs.commands.ResendRequested") == 0)
        return resend(b, e, err);
    if (strcmp(type, "cs.commands.KeysResumeRequested") == 0)
        return resume_keys(b, e, partition, err);
    if (strcmp(type, "cs.commands.KeyRequested") == 0)
        return keygen_jobs_requested(b, e, partition, err);
    if (strcmp(type, "cs.commands.AccountLinkIssued") == 0)
        return mail_link(b, e, partition, err);
    return CS_OK;
}
