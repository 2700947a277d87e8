/* Asks an approver for a passkey, and passes the assertion on; see passkey_factor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "passkey_factor.h"

#include "auth/accounts.h"
#include "auth/passkey_json.h"
#include "base/guard.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "evidence/passkey.h"
#include "http/answer.h"
#include "webauthn/relying_party.h"

#include <string.h>

/* The data that decides which passkeys an approver can use for a request. */
struct approver {
    const Cs__Config__SigningPolicy *policy; /* the request's revision */
    const Cs__Accounts__Account *account;
    struct cs_relying_party party;
};

/* Returns the request's policy revision if it requires passkeys, and NULL otherwise. */
static const Cs__Config__SigningPolicy *passkey_policy(struct call *c, const struct invitation *i)
{
    ProtobufCMessage *change = NULL;
    ProtobufCMessage *body = NULL;
    if (cs_envelope_stored(cs_field_bytes(&i->r->policy_envelope),
                           &cs__config__config_changed__descriptor, c->a, &change, NULL) != CS_OK ||
        cs_message_unpack(&cs__config__signing_policy__descriptor,
                          cs_field_bytes(&((const Cs__Config__ConfigChanged *)change)->body), c->a,
                          &body, NULL) != CS_OK)
        return NULL;
    const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)body;
    return p->min_assurance == CS__TRUST__ASSURANCE__ASSURANCE_PASSKEY ? p : NULL;
}

static enum cs_rc load_account(struct call *c, const char *user_id, struct approver *out,
                               struct cs_err *err)
{
    Cs__Accounts__Account *account = NULL;
    if (c->g->auth.sealing_keys == NULL)
        return cs_err_code(err, CS_INVALID, "passkey.unavailable",
                           "passkeys are unavailable because the gateway's accounts.key is not "
                           "set; ask an operator to set it");
    CS_TRY(cs_relying_party_of(c->g->public_url, &out->party, err));
    CS_TRY(call_take_db(c, err));
    CS_TRY(account_read(c, user_id, &account, err));
    out->account = account;
    return CS_OK;
}

/* A deleted passkey stops working at once, even while a signed revision still lists it. */
static bool is_usable(const struct approver *a, struct cs_bytes credential_id)
{
    const Cs__Accounts__Passkey *own = account_passkey(a->account, credential_id);
    const Cs__Config__Passkey *listed =
        cs_passkey_find(a->policy, a->account->user_id, credential_id);
    return own != NULL && listed != NULL && strcmp(listed->origin, a->party.origin) == 0 &&
           cs_bytes_eq(cs_field_bytes(&own->public_key), cs_field_bytes(&listed->public_key));
}

static const char *status_of(const struct approver *a)
{
    const char *status = "missing";
    for (size_t k = 0; k < a->account->n_passkeys; k++) {
        const Cs__Accounts__Passkey *own = a->account->passkeys[k];
        if (is_usable(a, cs_field_bytes(&own->credential_id)))
            return "ready";
        if (strcmp(own->origin, a->party.origin) == 0)
            status = "pending";
    }
    return status;
}

const char *passkey_factor_status(struct call *c, const struct invitation *i)
{
    struct approver a = {.policy = passkey_policy(c, i)};
    if (a.policy == NULL || load_account(c, i->approver_id, &a, NULL) != CS_OK)
        return NULL;
    return status_of(&a);
}

static void answer_prompt(struct call *c, const struct invitation *i, const struct approver *a)
{
    uint8_t challenge[CS_SHA256_SIZE];
    const struct cs_passkey_decision d = {.authorization_sha256 =
                                              cs_field_bytes(&i->r->authorization_sha256),
                                          .approver_id = i->approver_id,
                                          .decision = CS__COMMANDS__DECISION__DECISION_APPROVE};
    json_t *ids = json_array();
    for (size_t k = 0; k < a->account->n_passkeys; k++) {
        const struct cs_bytes id = cs_field_bytes(&a->account->passkeys[k]->credential_id);
        if (is_usable(a, id))
            json_array_append_new(ids, passkey_json_bytes(id));
    }
    cs_passkey_challenge(&d, challenge);
    answer_problem_with(
        c, 403, "decision.passkey_required", "passkey",
        passkey_json_prompt(cs_bytes(challenge, sizeof(challenge)), a->party.id, ids),
        "the signing policy requires your passkey in addition to the e-mail code; approve in a "
        "browser with the link in the e-mail");
}

static void ask_for_passkey(struct call *c, const struct invitation *i, const struct approver *a)
{
    const char *status = status_of(a);
    if (strcmp(status, "ready") == 0)
        answer_prompt(c, i, a);
    else if (strcmp(status, "pending") == 0)
        answer_problem(c, 403, "decision.passkey_pending", NULL,
                       "the signing policy does not list your passkey yet; ask an administrator to "
                       "sign the policy's draft, and then use the new approval e-mail");
    else
        answer_problem(c, 403, "decision.no_passkey", NULL,
                       "the signing policy requires a passkey to approve, and you have none; add "
                       "one at %s/profile, and then use the new approval e-mail",
                       c->g->public_url);
}

bool passkey_factor_add(struct call *c, const struct invitation *i, struct passkey_factor *storage,
                        Cs__Commands__DecisionSubmitted *m)
{
    struct cs_err err = {0};
    struct passkey_response response = {0};
    struct approver a = {.policy = passkey_policy(c, i)};
    if (a.policy == NULL)
        return true;
    err.rc = load_account(c, i->approver_id, &a, &err);
    call_release_db(c);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return false;
    }
    const bool sent = json_object_get(c->json, "passkey") != NULL;
    if (sent && !passkey_json_read(c, &response))
        return false;
    if (!sent || (CS_GUARD("gateway-passkey-deleted") && !is_usable(&a, response.credential_id))) {
        ask_for_passkey(c, i, &a);
        return false;
    }
    cs__commands__passkey_factor__init(&storage->passkey);
    storage->passkey.credential_id = cs_field_data(response.credential_id);
    storage->passkey.authenticator_data = cs_field_data(response.data.authenticator_data);
    storage->passkey.client_data_json = cs_field_data(response.data.client_data_json);
    storage->passkey.signature = cs_field_data(response.data.signature);
    cs__commands__factor__init(&storage->factor);
    storage->factor.kind_case = CS__COMMANDS__FACTOR__KIND_PASSKEY;
    storage->factor.passkey = &storage->passkey;
    m->factors[m->n_factors++] = &storage->factor;
    return true;
}
