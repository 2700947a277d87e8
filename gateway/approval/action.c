/* Approve, deny, cancel and resend with a person's own token.
 * SPDX-License-Identifier: Apache-2.0 */
#include "auth/authenticate.h"
#include "core/authorize.h"
#include "crypto/hash.h"
#include "handlers.h"
#include "http/answer.h"
#include "invitation.h"
#include "passkey_factor.h"
#include "store/requests.h"
#include "submit/deferred_upload.h"
#include "verdict.h"

#include "proto/accounts.pb-c.h"

#include <string.h>

static const char *comment_of(json_t *body)
{
    const char *text = json_string_value(json_object_get(body, "comment"));
    if (text == NULL)
        text = json_string_value(json_object_get(body, "reason"));
    return text == NULL ? "" : text;
}

/* How the caller is known, and by what: the gateway vouches for it. */
static void session_factor(const struct call *c, Cs__Commands__SessionFactor *f,
                           Cs__Commands__Factor *out)
{
    const Cs__Accounts__Session *s = c->who.session;
    cs__commands__session_factor__init(f);
    f->user_id = c->who.user->id;
    f->session_id = cs_field_text(c->who.key);
    if (s != NULL) {
        f->opened_with = s->opened_with;
        f->n_opened_with = s->n_opened_with;
        f->opened_at_ms = s->opened_at_ms;
    }
    cs__commands__factor__init(out);
    out->kind_case = CS__COMMANDS__FACTOR__KIND_SESSION;
    out->session = f;
}

/* The code of the mail beside the session, where it was sent. False after it answered. */
struct code {
    struct invitation i;
    uint8_t proof[CS_SHA256_SIZE];
    Cs__Commands__EmailTokenFactor f;
    Cs__Commands__Factor factor;
    bool sent;
    bool wrong; /* it counts as a try, and for nothing else */
};

static bool read_code(struct call *c, struct code *k)
{
    k->sent = json_object_get(c->json, "code") != NULL || json_object_get(c->json, "token") != NULL;
    if (!k->sent)
        return true;
    if (!invitation_load(c, &k->i))
        return false;
    if (strcmp(k->i.request_id, c->route.request) == 0 &&
        strcmp(k->i.approver_id, c->who.user->id) == 0)
        return true;
    answer_problem(c, 403, "decision.other_link", "token",
                   "this approval link belongs to another signing request or another approver");
    return false;
}

static bool judge_code(struct call *c, Cs__Commands__Decision decision, struct code *k)
{
    if (!k->sent)
        return true;
    if (!invitation_open(c, &k->i, false) || !invitation_prove(c, &k->i, k->proof))
        return false;
    const Cs__Commands__Decision meaning = invitation_meaning(&k->i, k->proof);
    k->wrong = meaning == CS__COMMANDS__DECISION__DECISION_UNSPECIFIED;
    invitation_factor(&k->i, k->proof, &k->f, &k->factor);
    if (k->wrong || meaning == decision)
        return true;
    answer_problem(c, 400, "decision.other_code", "code",
                   "you entered the other code from the e-mail, which is the code to %s",
                   meaning == CS__COMMANDS__DECISION__DECISION_DENY ? "deny" : "approve");
    return false;
}

static void decide(struct call *c, const struct found_request *f, Cs__Commands__Decision decision,
                   struct code *k, Cs__Common__SealedText *comment)
{
    Cs__Commands__SessionFactor session;
    Cs__Commands__Factor factor;
    struct passkey_factor passkey;
    Cs__Commands__Factor *factors[3];
    Cs__Commands__DecisionSubmitted m = CS__COMMANDS__DECISION_SUBMITTED__INIT;
    if (!judge_code(c, decision, k))
        return;
    session_factor(c, &session, &factor);
    m.organization_id = c->route.organization;
    m.request_id = c->route.request;
    if (!k->wrong) {
        factors[m.n_factors++] = &factor;
        m.approver_id = c->who.user->id;
        m.decision = decision;
    }
    if (k->sent)
        factors[m.n_factors++] = &k->factor;
    m.factors = factors;
    m.comment = comment;
    m.authorization_sha256 = f->r->authorization_sha256;
    if (k->sent && !k->wrong && decision == CS__COMMANDS__DECISION__DECISION_APPROVE &&
        !passkey_factor_add(c, &k->i, &passkey, &m))
        return;
    verdict_decide(c, c->route.request, &m);
}

static void send_command(struct call *c, ProtobufCMessage *m)
{
    struct cs_err err = {0};
    err.rc = request_command(c->g, c->route.request, m, &err);
    if (err.rc == CS_OK)
        answer_json(c, 200, json_object());
    else
        answer_error(c, &err);
}

/* A signer has it, and its key was used: it is finished in a moment. Where the database does not
 * say the scheduler decides. */
static bool key_is_used(const struct call *c, struct cs_db *db, const struct found_request *f)
{
    bool used = false;
    if (f->r->state != CS__EVENTS__STATE__STATE_SIGNING)
        return false;
    if (f->r->manifest_rules > 0) /* the signer stops between an archive's signatures */
        return false;
    const enum cs_rc rc = cs_request_key_used(db, f->r->request_id, c->a, &used, NULL);
    return rc == CS_INVALID /* a database without 002_waits.sql */ || (rc == CS_OK && used);
}

/* Why it is too late; NULL: it is not. */
static const char *late(const struct call *c, struct cs_db *db, const struct found_request *f)
{
    if (request_final(f->r->state))
        return cs_arena_printf(c->a,
                               "the request cannot be canceled because its status is already %s",
                               request_status(f->r->state));
    if (f->r->answering)
        return "the request cannot be canceled: a signer is processing it and returns the "
               "signature directly to the submitter; only a freeze can stop it";
    return key_is_used(c, db, f) ? "the request cannot be canceled: the key was already used, and "
                                   "signing is about to finish"
                                 : NULL;
}

static void cancel(struct call *c, const char *too_late, Cs__Common__SealedText *reason)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__CancelRequested m = CS__COMMANDS__CANCEL_REQUESTED__INIT;
    if (too_late != NULL) {
        answer_problem(c, 409, "cancel.late", NULL, "%s", too_late);
        return;
    }
    m.header = &h;
    m.organization_id = c->route.organization;
    m.request_id = c->route.request;
    m.principal = &c->who.id;
    m.reason = reason;
    send_command(c, &m.base);
}

static void resend(struct call *c, bool only_mine)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__ResendRequested m = CS__COMMANDS__RESEND_REQUESTED__INIT;
    m.header = &h;
    m.organization_id = c->route.organization;
    m.request_id = c->route.request;
    m.principal = &c->who.id;
    if (only_mine)
        m.approver_id = c->who.user->id;
    send_command(c, &m.base);
}

/* A decision of somebody who may not decide is on record, too. */
static bool refuse(struct call *c, Cs__Commands__Decision decision, const char *code)
{
    const struct refused r = {.organization_id = c->route.organization,
                              .request_id = c->route.request,
                              .approver_id = c->who.user->id,
                              .decision = decision,
                              .code = code};
    return verdict_record(c, &r);
}

static bool is_allowed(struct call *c, const struct found_request *f, enum action action)
{
    struct view_entity policy;
    struct subject s = {0};
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, f->r->policy_id, true,
                 c->a, &policy, NULL) == CS_OK)
        s.policy = (const Cs__Config__SigningPolicy *)policy.message;
    s.submitter_id = f->request->submitter->user_id;
    authenticate_for_policy(c, f->r->policy_id);
    return authenticate_covers_policy(c, f->r->policy_id) && authorize(c->who.user, action, &s);
}

/* To one who may see the request, why; to anybody else, nothing of it. */
static void answer_not_allowed(struct call *c, const struct found_request *f,
                               Cs__Commands__Decision decision)
{
    if (!refuse(c, decision, "decision.not_an_approver"))
        return;
    if (request_readable(c, f))
        answer_problem(
            c, 403, "decision.not_an_approver", NULL,
            c->who.user->is_ci
                ? "CI users cannot approve or deny"
                : "only the signing policy's approvers can approve or deny this request");
    else
        answer_forbidden(c);
}

/* Whose file has not come is no request yet. True when it answered. */
static bool cancel_awaited(struct call *c)
{
    struct cs_err err = {0};
    Cs__Commands__RequestSubmitted *m = NULL;
    if (deferred_upload_get(c, c->route.request, &m, NULL) != CS_OK)
        return false;
    const struct subject s = {.submitter_id = m->submitter == NULL ? "" : m->submitter->user_id};
    authenticate_for_policy(c, m->policy_id);
    if (!authenticate_covers_policy(c, m->policy_id) ||
        !authorize(c->who.user, ACTION_CANCEL, &s)) {
        answer_forbidden(c);
        return true;
    }
    err.rc = deferred_upload_cancel(c, c->route.request, &err);
    if (err.rc == CS_OK)
        answer_json(c, 200, json_object());
    else
        answer_error(c, &err);
    return true;
}

/* Releases the connection before the handler waits for Kafka or the scheduler. Returns false if the
 * call is already answered. */
static bool finish_reading(struct call *c)
{
    call_release_db(c);
    return !http_replied(c->http);
}

static Cs__Common__SealedText *seal_comment(struct call *c)
{
    return verdict_seal(c, c->db, c->who.user->id, comment_of(c->json));
}

static void approve_or_deny(struct call *c, Cs__Commands__Decision decision)
{
    struct found_request f;
    struct code k = {.sent = false};
    if (!request_find(c, &f) || !read_code(c, &k))
        return;
    Cs__Common__SealedText *comment = seal_comment(c);
    if (!finish_reading(c))
        return;
    if (is_allowed(c, &f, ACTION_DECIDE))
        decide(c, &f, decision, &k, comment);
    else
        answer_not_allowed(c, &f, decision);
}

void handle_request_approve(struct call *c)
{
    approve_or_deny(c, CS__COMMANDS__DECISION__DECISION_APPROVE);
}

void handle_request_deny(struct call *c)
{
    approve_or_deny(c, CS__COMMANDS__DECISION__DECISION_DENY);
}

void handle_request_cancel(struct call *c)
{
    struct found_request f;
    if (cancel_awaited(c) || !request_find(c, &f))
        return;
    Cs__Common__SealedText *reason = seal_comment(c);
    const char *too_late = late(c, c->db, &f);
    if (!finish_reading(c))
        return;
    if (is_allowed(c, &f, ACTION_CANCEL))
        cancel(c, too_late, reason);
    else
        answer_forbidden(c);
}

void handle_request_resend(struct call *c)
{
    struct found_request f;
    if (!request_find(c, &f))
        return;
    seal_comment(c); /* The command has no comment, but the API rejects an invalid one. */
    if (!finish_reading(c))
        return;
    /* Approvers may have their own e-mail resent, but not those of the other approvers. */
    const bool only_mine = json_is_true(json_object_get(c->json, "onlyMine"));
    if (is_allowed(c, &f, only_mine ? ACTION_DECIDE : ACTION_RESEND))
        resend(c, only_mine);
    else
        answer_forbidden(c);
}
