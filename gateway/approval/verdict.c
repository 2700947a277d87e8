/* Decisions and their verdicts; see verdict.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "verdict.h"

#include "base/guard.h"
#include "clock_check.h"
#include "codec/message.h"
#include "evidence/passkey.h"
#include "http/answer.h"
#include "http/rate_limit.h"
#include "metrics.h"
#include "model/factors.h"
#include "users/personal_text.h"

#include "proto/events.pb-c.h"

#include <string.h>

enum { VERDICT_MS = 5000, MAX_COMMENT = 16 * 1024 };

Cs__Common__SealedText *verdict_seal(struct call *c, struct cs_db *db, const char *person_id,
                                     const char *text)
{
    struct cs_err err = {0};
    Cs__Common__SealedText *out = NULL;
    const bool is_caller = c->known && strcmp(c->who.user->id, person_id) == 0;
    const struct personal_text who = {
        .id = person_id, .slug = is_caller ? c->who.user->slug : NULL, .text = text};
    const char *field = c->route.id == ROUTE_CANCEL ? "reason" : "comment";
    if (text != NULL && strlen(text) > MAX_COMMENT) {
        answer_problem(c, 400, "comment.too_long", field,
                       "%s: the text is too long (%zu bytes); the limit is %d", field, strlen(text),
                       MAX_COMMENT);
        return NULL;
    }
    err.rc = personal_text_seal(c->g->users.person_keys, db, &who, c->a, &out, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return out;
}

static const struct {
    const char *code;
    unsigned status;
    const char *text;
} refusals[] = {
    {"decision.own_request", 403, "you cannot approve or deny your own request"},
    {"decision.not_an_approver", 403,
     "only the signing policy's approvers can approve or deny this request"},
    {"decision.assurance", 403,
     "the signing policy requires stronger authentication: enter the code from the e-mail and, if "
     "the policy also requires it, sign in with two-factor authentication or use your passkey"},
    {"decision.passkey", 403,
     "your passkey could not be verified; try again, and confirm with your PIN, fingerprint or "
     "face"},
    {"decision.voided", 409,
     "this e-mail is no longer valid because too many incorrect codes were entered; use the new "
     "e-mail that was sent to you"},
    {"decision.used", 409, "this approval link was already used"},
    {"decision.voted", 409, "you have already approved or denied this request"},
    {"decision.superseded", 409,
     "the request or its signing policy has changed; use the most recent approval e-mail"},
    {"decision.late", 409, "the request is no longer waiting for approval"},
    {"decision.expired", 410, "the approval deadline has passed"},
    {"decision.malformed", 400, "the decision is malformed"}};

void verdict_refusal(struct call *c, const char *code)
{
    /* An approver who reads that the deadline has passed does not try again, so a gateway whose
     * clock is wrong must not claim it. */
    struct cs_err err = {0};
    if (strcmp(code, "decision.expired") == 0 && clock_check(c->g, &err) != CS_OK) {
        answer_error(c, &err);
        return;
    }
    for (size_t i = 0; i < sizeof(refusals) / sizeof(refusals[0]); i++) {
        if (strcmp(refusals[i].code, code) == 0) {
            answer_problem(c, refusals[i].status, refusals[i].code, NULL, "%s", refusals[i].text);
            return;
        }
    }
    answer_problem(c, 409, code, NULL, "the decision was not accepted");
}

static void answer_refusal(struct call *c, const Cs__Events__DecisionRecorded *e)
{
    if (strcmp(e->refusal_code, "decision.wrong_code") == 0)
        answer_problem_with(c, 403, e->refusal_code, "triesLeft", json_integer(e->tries_left),
                            "the code is incorrect");
    else
        verdict_refusal(c, e->refusal_code);
}

bool verdict_record(struct call *c, const struct refused *r)
{
    struct cs_err err = {0};
    int64_t wait_s = 0;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__DecisionRefused m = CS__COMMANDS__DECISION_REFUSED__INIT;
    const char *whose = r->invitation_id != NULL ? r->invitation_id : c->who.key;
    if (!rate_limit_allow(c->g->approval.refusal_limit, whose, &wait_s) &&
        CS_GUARD("gateway-refusal-limit")) {
        cs_metric_add(&gateway_metrics[GATEWAY_UNRECORDED], CS_NO_LABEL, 1);
        return true;
    }
    m.header = &h;
    m.organization_id = cs_field_text(r->organization_id);
    m.request_id = cs_field_text(r->request_id);
    m.approver_id = cs_field_text(r->approver_id);
    m.invitation_id = cs_field_text(r->invitation_id == NULL ? "" : r->invitation_id);
    m.decision = r->decision;
    m.refusal_code = cs_field_text(r->code);
    err.rc = request_command(c->g, r->request_id, &m.base, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}

void verdict_refuse(struct call *c, const struct refused *r)
{
    if (verdict_record(c, r))
        verdict_refusal(c, r->code);
}

static void answer_verdict(struct call *c, const Cs__Events__DecisionRecorded *e)
{
    if (!e->accepted) {
        answer_refusal(c, e);
        return;
    }
    answer_json(c, 200,
                json_pack("{s:s,s:s,s:s}", "signingRequestId", e->request_id, "decision",
                          e->decision == CS__COMMANDS__DECISION__DECISION_DENY ? "deny" : "approve",
                          "status", request_status(e->state)));
}

static void wait_for(struct call *c, struct waiter *me)
{
    ProtobufCMessage *m = NULL;
    if (me == NULL || !waiter_wait(c->g->requests.waiters, me, VERDICT_MS)) {
        answer_json(c, 202, json_pack("{s:b}", "recorded", 1));
        return;
    }
    const struct cs_bytes last = waiter_last(me);
    const void *copy = cs_arena_memdup(c->a, last.ptr, last.len);
    if (cs_message_unpack(&cs__events__decision_recorded__descriptor, cs_bytes(copy, last.len),
                          c->a, &m, NULL) != CS_OK)
        answer_json(c, 202, json_pack("{s:b}", "recorded", 1));
    else
        answer_verdict(c, (const Cs__Events__DecisionRecorded *)m);
}

/* An older daemon would not count an assertion, or a sign-in with a passkey beside an e-mail code.
 */
static bool relies_on_passkey(const Cs__Commands__DecisionSubmitted *m)
{
    for (size_t i = 0; i < m->n_factors; i++) {
        const Cs__Commands__Factor *f = m->factors[i];
        if (f->kind_case == CS__COMMANDS__FACTOR__KIND_PASSKEY)
            return true;
        if (f->kind_case != CS__COMMANDS__FACTOR__KIND_SESSION || m->n_factors == 1)
            continue;
        for (size_t k = 0; k < f->session->n_opened_with; k++) {
            if (strcmp(f->session->opened_with[k], CS_FACTOR_PASSKEY) == 0)
                return true;
        }
    }
    return false;
}

void verdict_decide(struct call *c, const char *request_id, Cs__Commands__DecisionSubmitted *m)
{
    struct cs_err err = {0};
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    char event_id[CS_UUID_TEXT];
    cs_uuid_random(event_id);
    h.event_id = event_id;
    if (relies_on_passkey(m))
        h.min_reader_version = CS_READER_PASSKEYS;
    m->header = &h;
    struct waiter *me = waiter_new(c->g->requests.waiters, event_id);
    err.rc = request_command(c->g, request_id, &m->base, &err);
    if (err.rc == CS_OK)
        wait_for(c, me);
    else
        answer_error(c, &err);
    waiter_free(c->g->requests.waiters, me);
}
