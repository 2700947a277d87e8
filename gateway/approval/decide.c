/* POST Decisions: the view token and a code from the mail; the code says which way.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "crypto/hash.h"
#include "handlers.h"
#include "http/answer.h"
#include "invitation.h"
#include "passkey_factor.h"
#include "storage/request_queries.h"
#include "verdict.h"

#include <string.h>

enum { MAX_TOKEN = 128, MAX_COMMENT = 2000 };

static enum cs_rc read_row(struct call *c, struct invitation *out, struct cs_err *err)
{
    struct invitation_row row;
    struct found_request f;
    CS_TRY(request_query_invitation(c->db, cs_bytes(out->view_token_sha256, 32), c->a, &row, err));
    out->invitation_id = row.invitation_id;
    out->request_id = row.request_id;
    out->approver_id = row.approver_id;
    out->state = row.state;
    out->expires_at_ms = row.expires_at_ms;
    CS_TRY(request_open(row.record, c->a, &f, err));
    out->r = f.r;
    out->request = f.request;
    return CS_OK;
}

static void find_stored(struct invitation *out)
{
    for (size_t i = 0; i < out->r->n_invitations; i++) {
        if (strcmp(out->r->invitations[i]->invitation_id, out->invitation_id) == 0)
            out->stored = out->r->invitations[i];
    }
}

bool invitation_load(struct call *c, struct invitation *out)
{
    struct cs_err err = {0};
    const char *token = json_string_value(json_object_get(c->json, "token"));
    *out = (struct invitation){0};
    if (token == NULL || token[0] == '\0' || strlen(token) > MAX_TOKEN) {
        answer_problem(c, 400, "decision.token", "token",
                       "the token from the approval link is missing");
        return false;
    }
    cs_sha256(token, strlen(token), out->view_token_sha256);
    err.rc = read_row(c, out, &err);
    if (err.rc == CS_OK) {
        find_stored(out);
        return true;
    }
    if (err.rc == CS_NOT_FOUND)
        answer_problem(
            c, 403, "decision.unknown_link", NULL,
            "this approval link is invalid or has expired; use the link in the most recent e-mail");
    else
        answer_error(c, &err);
    return false;
}

bool invitation_expired(const struct invitation *i)
{
    const Cs__Common__Failure *why = i->r->failure;
    if (strcmp(i->state, "used") == 0)
        return false;
    return strcmp(i->state, "expired") == 0 ||
           (strcmp(i->state, "open") == 0 && cs_now_ms() >= i->expires_at_ms) ||
           (i->r->state == CS__EVENTS__STATE__STATE_EXPIRED && why != NULL &&
            strcmp(why->code, "approval.deadline") == 0);
}

/* Why an invitation decides nothing any more, as a refusal code; NULL: it is open. */
static const char *closed(const struct invitation *i)
{
    const bool waits = i->r->state == CS__EVENTS__STATE__STATE_AWAITING_APPROVAL;
    const struct {
        const char *state;
        const char *code;
    } rows[] = {{"used", "decision.used"},
                {"superseded", waits ? "decision.superseded" : "decision.late"},
                {"voided", waits ? "decision.voided" : "decision.late"}};
    if (invitation_expired(i))
        return "decision.expired";
    for (size_t k = 0; k < sizeof(rows) / sizeof(rows[0]); k++) {
        if (strcmp(i->state, rows[k].state) == 0)
            return rows[k].code;
    }
    return NULL;
}

bool invitation_open(struct call *c, const struct invitation *i, bool dry)
{
    const char *code = closed(i);
    const struct refused r = {.organization_id = i->r->organization_id,
                              .request_id = i->request_id,
                              .approver_id = i->approver_id,
                              .invitation_id = i->invitation_id,
                              .code = code};
    if (code == NULL)
        return true;
    if (dry) /* only asking is not on record */
        verdict_refusal(c, code);
    else
        verdict_refuse(c, &r);
    return false;
}

bool invitation_prove(struct call *c, const struct invitation *i, uint8_t proof[CS_SHA256_SIZE])
{
    struct cs_err err = {0};
    char code[9];
    const char *token = json_string_value(json_object_get(c->json, "token"));
    const char *typed = json_string_value(json_object_get(c->json, "code"));
    if (typed == NULL || cs_code_canonical(typed, code, &err) != CS_OK) {
        answer_problem(c, 400, "decision.code", "code",
                       "the code must have eight letters and digits, such as K7QF-2M9D");
        return false;
    }
    err.rc = cs_decision_proof(i->invitation_id, token, code, proof, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}

static bool is(const uint8_t proof[CS_SHA256_SIZE], const ProtobufCBinaryData *commitment)
{
    uint8_t sha256[CS_SHA256_SIZE];
    cs_sha256(proof, CS_SHA256_SIZE, sha256);
    return commitment->len == CS_SHA256_SIZE &&
           cs_equal_secret(sha256, commitment->data, CS_SHA256_SIZE);
}

Cs__Commands__Decision invitation_meaning(const struct invitation *i, const uint8_t proof[32])
{
    const bool approve = i->stored != NULL && is(proof, &i->stored->approve_proof_sha256);
    const bool deny = i->stored != NULL && is(proof, &i->stored->deny_proof_sha256);
    return deny      ? CS__COMMANDS__DECISION__DECISION_DENY
           : approve ? CS__COMMANDS__DECISION__DECISION_APPROVE
                     : CS__COMMANDS__DECISION__DECISION_UNSPECIFIED;
}

void invitation_factor(const struct invitation *i, const uint8_t proof[32],
                       Cs__Commands__EmailTokenFactor *f, Cs__Commands__Factor *out)
{
    cs__commands__email_token_factor__init(f);
    f->invitation_id = cs_field_text(i->invitation_id);
    f->view_token_sha256 = cs_field_data(cs_bytes(i->view_token_sha256, 32));
    f->proof = cs_field_data(cs_bytes(proof, CS_SHA256_SIZE));
    cs__commands__factor__init(out);
    out->kind_case = CS__COMMANDS__FACTOR__KIND_EMAIL_TOKEN;
    out->email_token = f;
}

static void submit(struct call *c, const struct invitation *i, const uint8_t *proof,
                   Cs__Common__SealedText *comment)
{
    Cs__Commands__EmailTokenFactor f;
    Cs__Commands__Factor factor;
    struct passkey_factor passkey;
    Cs__Commands__Factor *factors[2] = {&factor};
    Cs__Commands__DecisionSubmitted m = CS__COMMANDS__DECISION_SUBMITTED__INIT;
    invitation_factor(i, proof, &f, &factor);
    m.organization_id = i->r->organization_id;
    m.request_id = cs_field_text(i->request_id);
    m.factors = factors;
    m.n_factors = 1;
    m.comment = comment;
    m.authorization_sha256 = i->r->authorization_sha256;
    if (invitation_meaning(i, proof) == CS__COMMANDS__DECISION__DECISION_APPROVE &&
        !passkey_factor_add(c, i, &passkey, &m))
        return;
    verdict_decide(c, i->request_id, &m);
}

/* "dryRun": which code is it? A wrong one counts as a try like any other. */
static void dry_run(struct call *c, const struct invitation *i, const uint8_t *proof)
{
    const Cs__Commands__Decision d = invitation_meaning(i, proof);
    if (d != CS__COMMANDS__DECISION__DECISION_UNSPECIFIED)
        answer_json(c, 200,
                    json_pack("{s:s}", "codeMeaning",
                              d == CS__COMMANDS__DECISION__DECISION_DENY ? "deny" : "approve"));
    else
        submit(c, i, proof, NULL);
}

/* The connection goes back before anybody waits for Kafka or the scheduler. */
void handle_decision(struct call *c)
{
    struct invitation i;
    uint8_t proof[CS_SHA256_SIZE];
    const char *comment = json_string_value(json_object_get(c->json, "comment"));
    const bool dry = json_is_true(json_object_get(c->json, "dryRun"));
    if (comment != NULL && strlen(comment) > MAX_COMMENT) {
        answer_problem(c, 400, "decision.comment", "comment",
                       "the comment is too long; the limit is %d bytes", MAX_COMMENT);
        return;
    }
    if (!invitation_load(c, &i))
        return;
    Cs__Common__SealedText *sealed =
        dry || closed(&i) != NULL ? NULL : verdict_seal(c, c->db, i.approver_id, comment);
    call_release_db(c);
    if (http_replied(c->http) || !invitation_open(c, &i, dry) || !invitation_prove(c, &i, proof))
        return;
    if (dry)
        dry_run(c, &i, proof);
    else
        submit(c, &i, proof, sealed);
}
