/* Do the approvals of the bundle satisfy the policy and the key's floor? Each one binds to the
 * authorization body's hash and proves itself against the notifier's commitment.
 * SPDX-License-Identifier: Apache-2.0 */
#include "chain.h"

#include "base/guard.h"
#include "crypto/hash.h"
#include "evidence/passkey.h"
#include "model/factors.h"

#include <string.h>

/* One decision, judged. */
struct vote {
    const char *approver_id;
    const char *event_id;
    size_t invitation; /* its place in the bundle, by mail */
    bool by_mail;
    bool strong; /* its session adds something to the code of a mail */
    bool approves;
    int assurance;
    int64_t at_ms;
};

static bool binds(const struct chain *c, const ProtobufCBinaryData *sha)
{
    return cs_bytes_eq(cs_field_bytes(sha), cs_bytes(c->body_sha256, sizeof(c->body_sha256)));
}

static bool commits(const ProtobufCBinaryData *proof, const ProtobufCBinaryData *commitment)
{
    uint8_t digest[CS_SHA256_SIZE];
    if (proof->len != CS_SHA256_SIZE || commitment->len != CS_SHA256_SIZE)
        return false;
    cs_sha256(proof->data, proof->len, digest);
    return cs_equal_secret(digest, commitment->data, sizeof(digest));
}

static enum cs_rc find_invitation(struct chain *c, const char *id, struct vote *v,
                                  const Cs__Notices__InvitationCreated **out, struct cs_err *err)
{
    for (size_t i = 0; i < c->bundle->n_invitations; i++) {
        struct cs_event ev;
        CS_TRY(chain_open(c, &c->bundle->invitations[i], "cs.notices.InvitationCreated",
                          "evidence.proof", &ev, err));
        const Cs__Notices__InvitationCreated *inv =
            (const Cs__Notices__InvitationCreated *)ev.message;
        if (strcmp(inv->invitation_id, id) == 0) {
            *out = inv;
            v->invitation = i;
            return CS_OK;
        }
    }
    return cs_err_code(err, CS_DENIED, "evidence.proof",
                       "invitation %.40s is missing from the evidence", id);
}

static enum cs_rc email_factor(struct chain *c, const Cs__Commands__EmailTokenFactor *f,
                               struct vote *v, struct cs_err *err)
{
    const Cs__Notices__InvitationCreated *inv = NULL;
    CS_TRY(find_invitation(c, f->invitation_id, v, &inv, err));
    if (strcmp(inv->request_id, c->request->request_id) != 0 ||
        strcmp(inv->organization_id, c->request->organization_id) != 0 ||
        !binds(c, &inv->authorization_sha256))
        return cs_err_code(err, CS_DENIED, "evidence.authorization",
                           "the invitation belongs to another request or authorization");
    if (CS_GUARD("evidence-times") &&
        (inv->expires_at_ms > c->body->expires_at_ms || inv->generation == 0 ||
         inv->deny_proof_sha256.len != CS_SHA256_SIZE))
        return cs_err_code(err, CS_DENIED, "evidence.proof",
                           "the invitation is malformed, or expires later than its authorization");
    if (CS_GUARD("evidence-expiry") && v->at_ms >= inv->expires_at_ms)
        return cs_err_code(err, CS_DENIED, "evidence.expired",
                           "the decision was made after the invitation expired");
    if (v->approver_id[0] != '\0' && strcmp(v->approver_id, inv->approver_id) != 0)
        return cs_err_code(err, CS_DENIED, "evidence.proof",
                           "the invitation belongs to another approver");
    const bool approve = commits(&f->proof, &inv->approve_proof_sha256);
    const bool deny = commits(&f->proof, &inv->deny_proof_sha256);
    if (CS_GUARD("evidence-proof") &&
        ((!approve && !deny) || !cs_bytes_eq(cs_field_bytes(&f->view_token_sha256),
                                             cs_field_bytes(&inv->view_token_sha256))))
        return cs_err_code(err, CS_DENIED, "evidence.proof",
                           "the decision's proof does not match the notifier's commitment");
    v->approver_id = inv->approver_id;
    v->by_mail = true;
    v->approves = !deny;
    v->assurance = v->assurance == CS__TRUST__ASSURANCE__ASSURANCE_SESSION &&
                           (v->strong || !CS_GUARD("evidence-session-strength"))
                       ? CS__TRUST__ASSURANCE__ASSURANCE_SESSION_EMAIL_TOKEN
                       : CS__TRUST__ASSURANCE__ASSURANCE_EMAIL_TOKEN;
    return CS_OK;
}

static enum cs_rc session_factor(struct chain *c, const Cs__Commands__DecisionSubmitted *d,
                                 const Cs__Commands__SessionFactor *f, struct vote *v,
                                 struct cs_err *err)
{
    if (strcmp(f->user_id, d->approver_id) != 0 || f->user_id[0] == '\0' ||
        !binds(c, &d->authorization_sha256))
        return cs_err_code(err, CS_DENIED, "evidence.authorization",
                           "the decision belongs to another approver or authorization");
    v->approves = d->decision == CS__COMMANDS__DECISION__DECISION_APPROVE;
    v->assurance = CS__TRUST__ASSURANCE__ASSURANCE_SESSION;
    v->strong = cs_factors_strong(f->opened_with, f->n_opened_with);
    return CS_OK;
}

/* It runs after email_factor, which has established the approver and the decision. */
static enum cs_rc passkey_factor(const struct chain *c, const Cs__Commands__PasskeyFactor *f,
                                 struct vote *v, struct cs_err *err)
{
    const struct cs_passkey_decision d = {.authorization_sha256 =
                                              cs_bytes(c->body_sha256, sizeof(c->body_sha256)),
                                          .approver_id = v->approver_id,
                                          .decision = CS__COMMANDS__DECISION__DECISION_APPROVE};
    if (CS_GUARD("evidence-passkey-mail") && !v->by_mail)
        return cs_err_code(err, CS_DENIED, "evidence.passkey",
                           "a passkey approval is valid only together with the e-mail code");
    if (CS_GUARD("evidence-passkey"))
        CS_TRY(cs_passkey_verify(c->policy, &d, f, err));
    v->assurance = CS__TRUST__ASSURANCE__ASSURANCE_PASSKEY;
    return CS_OK;
}

/* One of each kind at most, and none that nobody verifies. */
static enum cs_rc check_factors(const Cs__Commands__DecisionSubmitted *d, struct cs_err *err)
{
    size_t sessions = 0;
    size_t mails = 0;
    size_t passkeys = 0;
    for (size_t i = 0; i < d->n_factors; i++) {
        sessions += d->factors[i]->kind_case == CS__COMMANDS__FACTOR__KIND_SESSION;
        mails += d->factors[i]->kind_case == CS__COMMANDS__FACTOR__KIND_EMAIL_TOKEN;
        passkeys += d->factors[i]->kind_case == CS__COMMANDS__FACTOR__KIND_PASSKEY;
    }
    if (CS_GUARD("evidence-factors") &&
        (sessions > 1 || mails > 1 || passkeys > 1 || sessions + mails + passkeys != d->n_factors ||
         d->n_factors == 0))
        return cs_err_code(err, CS_DENIED, "evidence.proof",
                           "invalid authentication factors in a decision (%zu given): only one "
                           "session, one e-mail code and one passkey are allowed",
                           d->n_factors);
    return CS_OK;
}

static enum cs_rc judge(struct chain *c, const ProtobufCBinaryData *envelope, struct vote *v,
                        struct cs_err *err)
{
    struct cs_event ev;
    CS_TRY(chain_open(c, envelope, "cs.commands.DecisionSubmitted", "evidence.proof", &ev, err));
    const Cs__Commands__DecisionSubmitted *d = (const Cs__Commands__DecisionSubmitted *)ev.message;
    *v = (struct vote){.approver_id = d->approver_id,
                       .event_id = d->header->event_id,
                       .at_ms = d->header->occurred_at_ms};
    if (strcmp(d->request_id, c->request->request_id) != 0)
        return cs_err_code(err, CS_DENIED, "evidence.proof",
                           "the decision belongs to another request");
    if (CS_GUARD("evidence-binding") &&
        (strcmp(d->organization_id, c->request->organization_id) != 0 ||
         !binds(c, &d->authorization_sha256)))
        return cs_err_code(err, CS_DENIED, "evidence.authorization",
                           "the decision belongs to another authorization");
    CS_TRY(check_factors(d, err));
    /* Sessions first, so that an e-mail token beside one adds up. */
    for (size_t i = 0; i < d->n_factors; i++) {
        if (d->factors[i]->kind_case == CS__COMMANDS__FACTOR__KIND_SESSION)
            CS_TRY(session_factor(c, d, d->factors[i]->session, v, err));
    }
    for (size_t i = 0; i < d->n_factors; i++) {
        if (d->factors[i]->kind_case == CS__COMMANDS__FACTOR__KIND_EMAIL_TOKEN)
            CS_TRY(email_factor(c, d->factors[i]->email_token, v, err));
    }
    if (!v->approves)
        return cs_err_code(err, CS_DENIED, "evidence.denied", "an approver denied the request");
    for (size_t i = 0; i < d->n_factors; i++) {
        if (d->factors[i]->kind_case == CS__COMMANDS__FACTOR__KIND_PASSKEY)
            CS_TRY(passkey_factor(c, d->factors[i]->passkey, v, err));
    }
    if (CS_GUARD("evidence-factors") &&
        d->decision != CS__COMMANDS__DECISION__DECISION_UNSPECIFIED &&
        d->decision != CS__COMMANDS__DECISION__DECISION_APPROVE)
        return cs_err_code(
            err, CS_DENIED, "evidence.denied",
            "the e-mail code is for approval, but the recorded decision is not an approval");
    return CS_OK;
}

static bool is_approver(const struct chain *c, const char *user_id)
{
    for (size_t i = 0; i < c->policy->n_approvers; i++) {
        if (strcmp(c->policy->approvers[i]->user_id, user_id) == 0)
            return true;
    }
    return false;
}

static enum cs_rc check_vote(const struct chain *c, const struct vote *v, struct cs_err *err)
{
    const Cs__Common__Principal *s = c->request->submitter;
    int least = (int)c->policy->min_assurance;
    if (CS_GUARD("evidence-floor") && c->floor.min_assurance > least)
        least = c->floor.min_assurance;
    if (CS_GUARD("evidence-approver") && !is_approver(c, v->approver_id))
        return cs_err_code(err, CS_DENIED, "evidence.not_an_approver",
                           "user %.40s is not an approver of this policy revision", v->approver_id);
    if (CS_GUARD("evidence-self") && (strcmp(v->approver_id, s->user_id) == 0 ||
                                      strcmp(v->approver_id, s->responsible_user_id) == 0))
        return cs_err_code(err, CS_DENIED, "evidence.self_approval",
                           "the request was approved by its submitter, or by the person "
                           "responsible for the submitter");
    if (CS_GUARD("evidence-assurance") && v->assurance < least)
        return cs_err_code(err, CS_DENIED, "evidence.floor",
                           "an approval has assurance level %d, but at least level %d is required",
                           v->assurance, least);
    if (CS_GUARD("evidence-expiry") && v->at_ms >= c->body->expires_at_ms)
        return cs_err_code(err, CS_DENIED, "evidence.expired",
                           "the approval was given after the request expired");
    return CS_OK;
}

static const Cs__Config__Approver *approver(const struct chain *c, const char *user_id)
{
    for (size_t i = 0; i < c->policy->n_approvers; i++) {
        if (strcmp(c->policy->approvers[i]->user_id, user_id) == 0)
            return c->policy->approvers[i];
    }
    return NULL;
}

/* Two users, or one: by id, and by the address that the codes went to, whatever its spelling. */
static bool same_person(const struct chain *c, const char *a, const char *b)
{
    const Cs__Config__Approver *x = approver(c, a);
    const Cs__Config__Approver *y = approver(c, b);
    if (CS_GUARD("evidence-distinct") && strcmp(a, b) == 0)
        return true;
    return CS_GUARD("evidence-person") && strcmp(a, b) != 0 && x != NULL && y != NULL &&
           x->person_hash.len > 0 &&
           cs_bytes_eq(cs_field_bytes(&x->person_hash), cs_field_bytes(&y->person_hash));
}

static enum cs_rc add_vote(struct chain *c, const struct vote *v, struct cs_err *err)
{
    for (size_t k = 0; k < c->approvals; k++) {
        if (same_person(c, c->approver_ids[k], v->approver_id))
            return cs_err_code(err, CS_DENIED, "evidence.duplicate_approver",
                               "user %.40s approved twice, or is the same person as user %.40s",
                               v->approver_id, c->approver_ids[k]);
    }
    c->approver_ids[c->approvals] = v->approver_id;
    c->decision_ids[c->approvals] = v->event_id;
    c->approvals++;
    return CS_OK;
}

enum cs_rc chain_approvals(struct chain *c, struct cs_err *err)
{
    uint64_t used = 0; /* invitations, by their place */
    const unsigned need =
        c->policy->quorum > c->floor.min_quorum ? c->policy->quorum : c->floor.min_quorum;
    if (c->bundle->n_decisions > CHAIN_MAX_VOTES || c->bundle->n_invitations > CHAIN_MAX_VOTES)
        return cs_err_code(err, CS_LIMIT, "evidence.quorum",
                           "the evidence has more than %d decisions or invitations",
                           CHAIN_MAX_VOTES);
    for (size_t i = 0; i < c->bundle->n_decisions; i++) {
        struct vote v;
        CS_TRY(judge(c, &c->bundle->decisions[i], &v, err));
        CS_TRY(check_vote(c, &v, err));
        CS_TRY(add_vote(c, &v, err));
        used |= v.by_mail ? UINT64_C(1) << v.invitation : 0;
    }
    if (CS_GUARD("evidence-quorum") && c->approvals < need)
        return cs_err_code(err, CS_DENIED, "evidence.quorum",
                           "the request has only %zu of %u required approvals", c->approvals, need);
    for (size_t i = 0; i < c->bundle->n_invitations; i++) {
        if (CS_GUARD("evidence-proof") && (used >> i & 1) == 0)
            return cs_err_code(err, CS_DENIED, "evidence.proof",
                               "invitation %zu in the evidence does not belong to any decision", i);
    }
    return CS_OK;
}
