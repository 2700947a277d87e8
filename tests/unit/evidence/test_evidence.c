/* The chain verifier: a valid chain passes; each change of meaning, signed again by the right
 * role's key, is refused for its own reason. SPDX-License-Identifier: Apache-2.0 */
#include "codec/field.h"
#include "harness/harness.h"
#include "unit/audit/story.h"
#include "unit/webauthn/authenticator.h"

#include "codec/envelope.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "evidence/evidence.h"
#include "evidence/passkey.h"

#include "proto/commands.pb-c.h"
#include "proto/config.pb-c.h"
#include "proto/envelope.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/notices.pb-c.h"
#include "proto/results.pb-c.h"
#include "proto/trust.pb-c.h"

#include <cmocka.h>
#include <string.h>

#define REQUEST "99999999-9999-8999-8999-999999999999"

/* One chain, and what is asked about it. */
struct chain {
    struct story *s;
    struct cs_arena *a;
    Cs__Evidence__EvidenceBundle *b;
    struct cs_bytes manifest;
    struct cs_bytes registry;
    struct cs_evidence_question q;
    uint8_t policy_sha256[CS_SHA256_SIZE];
    uint8_t payload_sha256[CS_SHA256_SIZE];
};

static ProtobufCMessage *unpack(struct chain *c, const ProtobufCMessageDescriptor *d,
                                struct cs_bytes bytes)
{
    struct cs_err err = {0};
    ProtobufCMessage *m = NULL;
    assert_ok(cs_message_unpack(d, bytes, c->a, &m, &err), &err);
    return m;
}

static struct cs_bytes seal(struct chain *c, const struct cs_signing_key *key, const char *type,
                            const ProtobufCMessage *m)
{
    struct cs_err err = {0};
    struct cs_bytes bytes;
    struct cs_bytes out;
    assert_ok(cs_message_pack(m, c->a, &bytes, &err), &err);
    const struct cs_payload p = {.type = type, .bytes = bytes};
    assert_ok(cs_envelope_seal(key, &p, 1, c->a, &out, &err), &err);
    return out;
}

/* The message inside an envelope, to be changed. */
static ProtobufCMessage *inside(struct chain *c, const ProtobufCBinaryData *envelope)
{
    const Cs__Envelope__Envelope *e = (const Cs__Envelope__Envelope *)unpack(
        c, &cs__envelope__envelope__descriptor, cs_field_bytes(envelope));
    return unpack(c, cs_event_type_find(e->payload_type)->descriptor, cs_field_bytes(&e->payload));
}

static void put_back(struct chain *c, ProtobufCBinaryData *envelope, enum story_role role,
                     const ProtobufCMessage *m)
{
    *envelope = cs_field_data(seal(c, c->s->keys[role], m->descriptor->name, m));
}

/* --- changes ------------------------------------------------------------------------------------
 */

static void nothing(struct chain *c)
{
    (void)c;
}

static void one_approval_missing(struct chain *c)
{
    c->b->n_decisions = 1;
}

static void same_approver_twice(struct chain *c)
{
    c->b->decisions[1] = c->b->decisions[0];
}

static void wrong_proof(struct chain *c)
{
    Cs__Commands__DecisionSubmitted *m =
        (Cs__Commands__DecisionSubmitted *)inside(c, &c->b->decisions[0]);
    m->factors[0]->email_token->proof.data[0] ^= 1;
    put_back(c, &c->b->decisions[0], STORY_GATEWAY, &m->base);
}

static void a_denial_counted(struct chain *c)
{
    Cs__Notices__InvitationCreated *m =
        (Cs__Notices__InvitationCreated *)inside(c, &c->b->invitations[0]);
    const ProtobufCBinaryData approve = m->approve_proof_sha256;
    m->approve_proof_sha256 = m->deny_proof_sha256;
    m->deny_proof_sha256 = approve;
    put_back(c, &c->b->invitations[0], STORY_NOTIFIER, &m->base);
}

static void invitation_of_a_stranger(struct chain *c)
{
    Cs__Notices__InvitationCreated *m =
        (Cs__Notices__InvitationCreated *)inside(c, &c->b->invitations[0]);
    m->approver_id = cs_field_text("88888888-8888-8888-8888-888888888888");
    put_back(c, &c->b->invitations[0], STORY_NOTIFIER, &m->base);
}

static void invitation_for_something_else(struct chain *c)
{
    Cs__Notices__InvitationCreated *m =
        (Cs__Notices__InvitationCreated *)inside(c, &c->b->invitations[0]);
    m->authorization_sha256.data[0] ^= 1;
    put_back(c, &c->b->invitations[0], STORY_NOTIFIER, &m->base);
}

static void decided_too_late(struct chain *c)
{
    Cs__Notices__InvitationCreated *m =
        (Cs__Notices__InvitationCreated *)inside(c, &c->b->invitations[0]);
    m->expires_at_ms = 1;
    put_back(c, &c->b->invitations[0], STORY_NOTIFIER, &m->base);
}

static void manifest_changed(struct chain *c)
{
    Cs__Evidence__Manifest *m =
        (Cs__Evidence__Manifest *)unpack(c, &cs__evidence__manifest__descriptor, c->manifest);
    struct cs_err err = {0};
    m->items[0]->digests[0]->digest.data[0] ^= 1;
    assert_ok(cs_message_pack(&m->base, c->a, &c->manifest, &err), &err);
}

static void other_artifact(struct chain *c)
{
    Cs__Commands__RequestSubmitted *m = (Cs__Commands__RequestSubmitted *)inside(c, &c->b->request);
    m->artifact->sha256.data[0] ^= 1;
    put_back(c, &c->b->request, STORY_GATEWAY, &m->base);
}

static void inspection_of_another_request(struct chain *c)
{
    Cs__Results__InspectionCompleted *m =
        (Cs__Results__InspectionCompleted *)inside(c, &c->b->inspection);
    m->request_id = cs_field_text("88888888-8888-8888-8888-888888888888");
    put_back(c, &c->b->inspection, STORY_SIGNER, &m->base);
}

typedef void body_change(const struct chain *c, Cs__Evidence__AuthorizationBody *b);

/* The approvals follow, so that only the body's meaning is wrong. */
static void follow(struct chain *c, struct cs_bytes body)
{
    for (size_t i = 0; i < c->b->n_invitations; i++) {
        Cs__Notices__InvitationCreated *inv =
            (Cs__Notices__InvitationCreated *)inside(c, &c->b->invitations[i]);
        Cs__Commands__DecisionSubmitted *d =
            (Cs__Commands__DecisionSubmitted *)inside(c, &c->b->decisions[i]);
        cs_sha256(body.ptr, body.len, inv->authorization_sha256.data);
        cs_sha256(body.ptr, body.len, d->authorization_sha256.data);
        put_back(c, &c->b->invitations[i], STORY_NOTIFIER, &inv->base);
        put_back(c, &c->b->decisions[i], STORY_GATEWAY, &d->base);
    }
}

static void change_body(struct chain *c, body_change *change)
{
    struct cs_err err = {0};
    struct cs_bytes bytes;
    Cs__Events__RequestAuthorized *m =
        (Cs__Events__RequestAuthorized *)inside(c, &c->b->authorization);
    Cs__Evidence__AuthorizationBody *b = (Cs__Evidence__AuthorizationBody *)unpack(
        c, &cs__evidence__authorization_body__descriptor, cs_field_bytes(&m->authorization_body));
    const Cs__Envelope__Envelope *request = (const Cs__Envelope__Envelope *)unpack(
        c, &cs__envelope__envelope__descriptor, cs_field_bytes(&c->b->request));
    cs_sha256(request->payload.data, request->payload.len, b->request_sha256.data);
    change(c, b);
    assert_ok(cs_message_pack(&b->base, c->a, &bytes, &err), &err);
    m->authorization_body = cs_field_data(bytes);
    follow(c, bytes);
    assert_ok(cs_evidence_grounds(c->b, c->a, m->grounds_sha256.data, &err), &err);
    put_back(c, &c->b->authorization, STORY_SCHEDULER, &m->base);
}

static void as_it_was(const struct chain *c, Cs__Evidence__AuthorizationBody *b)
{
    (void)c, (void)b;
}

static void approver_is_the_submitter(struct chain *c)
{
    const Cs__Notices__InvitationCreated *inv =
        (const Cs__Notices__InvitationCreated *)inside(c, &c->b->invitations[0]);
    Cs__Commands__RequestSubmitted *m = (Cs__Commands__RequestSubmitted *)inside(c, &c->b->request);
    m->submitter->user_id = inv->approver_id;
    put_back(c, &c->b->request, STORY_GATEWAY, &m->base);
    change_body(c, as_it_was);
}

static void approver_answers_for_the_submitter(struct chain *c)
{
    const Cs__Notices__InvitationCreated *inv =
        (const Cs__Notices__InvitationCreated *)inside(c, &c->b->invitations[0]);
    Cs__Commands__RequestSubmitted *m = (Cs__Commands__RequestSubmitted *)inside(c, &c->b->request);
    m->submitter->responsible_user_id = inv->approver_id;
    put_back(c, &c->b->request, STORY_GATEWAY, &m->base);
    change_body(c, as_it_was);
}

/* After the approvals somebody else is said to have submitted it. */
static void another_submitter(struct chain *c)
{
    Cs__Commands__RequestSubmitted *m = (Cs__Commands__RequestSubmitted *)inside(c, &c->b->request);
    m->submitter->user_id = cs_field_text("88888888-8888-8888-8888-888888888888");
    put_back(c, &c->b->request, STORY_GATEWAY, &m->base);
}

static void set_other_key(const struct chain *c, Cs__Evidence__AuthorizationBody *b)
{
    (void)c;
    b->key_spki_sha256.data[0] ^= 1;
}
static void body_of_another_key(struct chain *c)
{
    change_body(c, set_other_key);
}

static void set_policy_digest(const struct chain *c, Cs__Evidence__AuthorizationBody *b)
{
    memcpy(b->policy_sha256.data, c->policy_sha256, CS_SHA256_SIZE);
}

static void set_hash_digests(const struct chain *c, Cs__Evidence__AuthorizationBody *b)
{
    memcpy(b->artifact_sha256.data, c->payload_sha256, CS_SHA256_SIZE);
    b->manifest_sha256.len = 0;
}

static void set_older_policy(const struct chain *c, Cs__Evidence__AuthorizationBody *b)
{
    (void)c;
    b->policy_revision++;
}
static void body_of_another_policy(struct chain *c)
{
    change_body(c, set_older_policy);
}

static void authorization_of_another_request(struct chain *c)
{
    Cs__Events__RequestAuthorized *m =
        (Cs__Events__RequestAuthorized *)inside(c, &c->b->authorization);
    m->request_id = cs_field_text("88888888-8888-8888-8888-888888888888");
    put_back(c, &c->b->authorization, STORY_SCHEDULER, &m->base);
}

static void authorized_by_the_gateway(struct chain *c)
{
    const ProtobufCMessage *m = inside(c, &c->b->authorization);
    put_back(c, &c->b->authorization, STORY_GATEWAY, m);
}

static void signature_broken(struct chain *c)
{
    const ProtobufCBinaryData *e = &c->b->authorization;
    uint8_t *copy = cs_arena_memdup(c->a, e->data, e->len);
    const Cs__Envelope__Envelope *parsed = (const Cs__Envelope__Envelope *)unpack(
        c, &cs__envelope__envelope__descriptor, cs_field_bytes(e));
    uint8_t *sig = memmem(copy, e->len, parsed->signatures[0]->sig.data, 64);
    assert_non_null(sig);
    sig[10] ^= 1;
    c->b->authorization = cs_field_data(cs_bytes(copy, e->len));
}

static void from_another_environment(struct chain *c)
{
    Cs__Events__RequestAuthorized *m =
        (Cs__Events__RequestAuthorized *)inside(c, &c->b->authorization);
    m->header->environment = cs_field_text("production");
    put_back(c, &c->b->authorization, STORY_SCHEDULER, &m->base);
}

static void moved_to_another_topic(struct chain *c)
{
    Cs__Events__RequestAuthorized *m =
        (Cs__Events__RequestAuthorized *)inside(c, &c->b->authorization);
    m->header->topic = cs_field_text("cs.commands");
    put_back(c, &c->b->authorization, STORY_SCHEDULER, &m->base);
}

static void expired(struct chain *c)
{
    c->q.now_ms += 30LL * 86400000;
}

static void other_pool(struct chain *c)
{
    c->q.pool = "other";
}

static void job_of_another_request(struct chain *c)
{
    c->q.request_id = "88888888-8888-8888-8888-888888888888";
}

static void other_certificate(struct chain *c)
{
    Cs__Config__ConfigChanged *m = (Cs__Config__ConfigChanged *)inside(c, &c->b->certificate);
    Cs__Config__Certificate *cert = (Cs__Config__Certificate *)unpack(
        c, &cs__config__certificate__descriptor, cs_field_bytes(&m->body));
    struct cs_err err = {0};
    struct cs_bytes bytes;
    cert->id = cs_field_text("88888888-8888-8888-8888-888888888888");
    assert_ok(cs_message_pack(&cert->base, c->a, &bytes, &err), &err);
    m->body = cs_field_data(bytes);
    put_back(c, &c->b->certificate, STORY_GATEWAY, &m->base);
}

/* --- what holds the links together --------------------------------------------------------------
 */

static Cs__Events__RequestAuthorized *authorized(struct chain *c)
{
    return (Cs__Events__RequestAuthorized *)inside(c, &c->b->authorization);
}

static void without_grounds(struct chain *c)
{
    Cs__Events__RequestAuthorized *m = authorized(c);
    m->grounds_sha256.len = 0;
    put_back(c, &c->b->authorization, STORY_SCHEDULER, &m->base);
}

static void other_grounds(struct chain *c)
{
    Cs__Commands__DecisionSubmitted *d =
        (Cs__Commands__DecisionSubmitted *)inside(c, &c->b->decisions[0]);
    d->header->instance_id = cs_field_text("elsewhere");
    put_back(c, &c->b->decisions[0], STORY_GATEWAY, &d->base);
}

static void another_approver_counted(struct chain *c)
{
    Cs__Events__RequestAuthorized *m = authorized(c);
    m->approver_ids[0] = m->approver_ids[1];
    put_back(c, &c->b->authorization, STORY_SCHEDULER, &m->base);
}

static void another_signing_time(struct chain *c)
{
    Cs__Events__RequestAuthorized *m = authorized(c);
    m->signing_time_ms -= 3600000;
    put_back(c, &c->b->authorization, STORY_SCHEDULER, &m->base);
}

static void set_far_end(const struct chain *c, Cs__Evidence__AuthorizationBody *b)
{
    (void)c;
    b->expires_at_ms += 365LL * 86400000;
}
static void lives_for_ever(struct chain *c)
{
    change_body(c, set_far_end);
}

static void another_aggregate(struct chain *c)
{
    Cs__Events__RequestAuthorized *m = authorized(c);
    m->header->aggregate_id = cs_field_text("88888888-8888-8888-8888-888888888888");
    put_back(c, &c->b->authorization, STORY_SCHEDULER, &m->base);
}

static void two_codes(struct chain *c)
{
    Cs__Commands__DecisionSubmitted *d =
        (Cs__Commands__DecisionSubmitted *)inside(c, &c->b->decisions[0]);
    Cs__Commands__Factor *both[] = {d->factors[0], d->factors[0]};
    d->factors = both;
    d->n_factors = 2;
    put_back(c, &c->b->decisions[0], STORY_GATEWAY, &d->base);
}

static void a_denial_beside_the_code(struct chain *c)
{
    Cs__Commands__DecisionSubmitted *d =
        (Cs__Commands__DecisionSubmitted *)inside(c, &c->b->decisions[0]);
    d->decision = CS__COMMANDS__DECISION__DECISION_DENY;
    put_back(c, &c->b->decisions[0], STORY_GATEWAY, &d->base);
}

static void another_count(struct chain *c)
{
    Cs__Results__InspectionCompleted *m =
        (Cs__Results__InspectionCompleted *)inside(c, &c->b->inspection);
    m->to_be_signed++;
    put_back(c, &c->b->inspection, STORY_SIGNER, &m->base);
}

static void more_items(struct chain *c)
{
    Cs__Results__InspectionCompleted *m =
        (Cs__Results__InspectionCompleted *)inside(c, &c->b->inspection);
    m->items++;
    put_back(c, &c->b->inspection, STORY_SIGNER, &m->base);
}

static void other_rules(struct chain *c)
{
    Cs__Results__InspectionCompleted *m =
        (Cs__Results__InspectionCompleted *)inside(c, &c->b->inspection);
    m->rules++;
    put_back(c, &c->b->inspection, STORY_SIGNER, &m->base);
}

/* --- floors: the registry is signed again by the root -------------------------------------------
 */

static Cs__Trust__Registry *registry_of(struct chain *c)
{
    const Cs__Envelope__Envelope *e =
        (const Cs__Envelope__Envelope *)unpack(c, &cs__envelope__envelope__descriptor, c->registry);
    return (Cs__Trust__Registry *)unpack(c, &cs__trust__registry__descriptor,
                                         cs_field_bytes(&e->payload));
}

static void set_floor(struct chain *c, uint32_t quorum, Cs__Trust__Assurance assurance,
                      uint32_t administrators)
{
    Cs__Trust__Registry *r = registry_of(c);
    r->pool_floors[0]->floor->min_quorum = quorum;
    r->pool_floors[0]->floor->min_assurance = assurance;
    r->pool_floors[0]->floor->administrator_signatures = administrators;
    c->registry = seal(c, c->s->root, "cs.trust.Registry", &r->base);
}

static void floor_above_the_policy(struct chain *c)
{
    set_floor(c, 3, CS__TRUST__ASSURANCE__ASSURANCE_NONE, 0);
}

static void floor_wants_passkeys(struct chain *c)
{
    set_floor(c, 1, CS__TRUST__ASSURANCE__ASSURANCE_PASSKEY, 0);
}

static void floor_wants_administrators(struct chain *c)
{
    set_floor(c, 1, CS__TRUST__ASSURANCE__ASSURANCE_SESSION, 1);
}

/* The key's own floor, and the organisation that the key belongs to. */
static void key_of_another_organization(struct chain *c)
{
    Cs__Trust__KeyFloor floor = CS__TRUST__KEY_FLOOR__INIT;
    Cs__Trust__KeyFloor *floors[] = {&floor};
    Cs__Trust__Registry *r = registry_of(c);
    floor.label = cs_field_text("theirs");
    floor.spki_sha256 = cs_field_data(cs_bytes(c->s->spki_sha256, sizeof(c->s->spki_sha256)));
    floor.organization_id = cs_field_text("88888888-8888-8888-8888-888888888888");
    floor.floor = r->pool_floors[0]->floor;
    r->n_key_floors = 1;
    r->key_floors = floors;
    c->registry = seal(c, c->s->root, "cs.trust.Registry", &r->base);
}

/* --- requests that were under way when the installation was upgraded ----------------------------
 */

static void want_whole_from(struct chain *c, int64_t at_ms)
{
    Cs__Trust__Registry *r = registry_of(c);
    r->whole_evidence_from_ms = at_ms;
    c->registry = seal(c, c->s->root, "cs.trust.Registry", &r->base);
}

static void forget_request(const struct chain *c, Cs__Evidence__AuthorizationBody *b)
{
    (void)c;
    b->request_sha256.len = 0;
}

static void authorized_before(struct chain *c)
{
    want_whole_from(c, 0);
    change_body(c, forget_request);
    without_grounds(c);
}
static void asked_before(struct chain *c)
{
    want_whole_from(c, c->q.now_ms);
    change_body(c, forget_request);
}
static void asked_since(struct chain *c)
{
    change_body(c, forget_request);
}

/* Whoever has the gateway's and the scheduler's keys names any time. */
static void asked_too_long_ago(struct chain *c)
{
    Cs__Commands__RequestSubmitted *m = (Cs__Commands__RequestSubmitted *)inside(c, &c->b->request);
    m->header->occurred_at_ms -= 60LL * 86400000;
    put_back(c, &c->b->request, STORY_GATEWAY, &m->base);
    want_whole_from(c, c->q.now_ms - 30LL * 86400000);
    change_body(c, forget_request);
}

/* --- another policy, everything else following it -----------------------------------------------
 */

static void change_policy(struct chain *c, void (*change)(Cs__Config__SigningPolicy *p))
{
    struct cs_err err = {0};
    struct cs_bytes bytes;
    Cs__Config__ConfigChanged *m = (Cs__Config__ConfigChanged *)inside(c, &c->b->policy);
    Cs__Config__SigningPolicy *p = (Cs__Config__SigningPolicy *)unpack(
        c, &cs__config__signing_policy__descriptor, cs_field_bytes(&m->body));
    change(p);
    assert_ok(cs_message_pack(&p->base, c->a, &bytes, &err), &err);
    m->body = cs_field_data(bytes);
    put_back(c, &c->b->policy, STORY_GATEWAY, &m->base);
    cs_sha256(bytes.ptr, bytes.len, c->policy_sha256);
    change_body(c, set_policy_digest);
}

static void ask_for_passkeys(Cs__Config__SigningPolicy *p)
{
    p->min_assurance = CS__TRUST__ASSURANCE__ASSURANCE_PASSKEY;
}
static void policy_wants_passkeys(struct chain *c)
{
    change_policy(c, ask_for_passkeys);
}

/* Each approver was signed in, too, when the code was typed. */
static void add_sessions(struct chain *c, const char *second_factor)
{
    for (size_t i = 0; i < c->b->n_decisions; i++) {
        Cs__Commands__SessionFactor session = CS__COMMANDS__SESSION_FACTOR__INIT;
        Cs__Commands__Factor factor = CS__COMMANDS__FACTOR__INIT;
        const Cs__Notices__InvitationCreated *inv =
            (const Cs__Notices__InvitationCreated *)inside(c, &c->b->invitations[i]);
        Cs__Commands__DecisionSubmitted *d =
            (Cs__Commands__DecisionSubmitted *)inside(c, &c->b->decisions[i]);
        char *with[] = {cs_field_text("password"), cs_field_text(second_factor)};
        Cs__Commands__Factor *factors[] = {&factor, d->factors[0]};
        session.user_id = inv->approver_id;
        session.session_id = cs_field_text(REQUEST);
        session.opened_with = with;
        session.n_opened_with = second_factor == NULL ? 1 : 2;
        factor.kind_case = CS__COMMANDS__FACTOR__KIND_SESSION;
        factor.session = &session;
        d->factors = factors;
        d->n_factors = 2;
        d->approver_id = inv->approver_id;
        d->decision = CS__COMMANDS__DECISION__DECISION_APPROVE;
        put_back(c, &c->b->decisions[i], STORY_GATEWAY, &d->base);
    }
}

/* The passkey that the policy lists for its approvers. */
static Cs__Config__Passkey listed_passkey = CS__CONFIG__PASSKEY__INIT;

static void list_passkey(Cs__Config__SigningPolicy *p)
{
    static Cs__Config__Passkey *list[] = {&listed_passkey};
    ask_for_passkeys(p);
    for (size_t i = 0; i < p->n_approvers; i++) {
        p->approvers[i]->passkeys = list;
        p->approvers[i]->n_passkeys = 1;
    }
}

enum passkey_fault {
    NO_FAULT,
    OTHER_KEY,
    UNLISTED,
    OTHER_AUTHORIZATION,
    OTHER_APPROVER,
    FOR_DENIAL,
    NO_CODE
};

static void add_assertion(struct chain *c, size_t i, EVP_PKEY *key, enum passkey_fault fault)
{
    uint8_t challenge[CS_SHA256_SIZE];
    Cs__Commands__PasskeyFactor passkey = CS__COMMANDS__PASSKEY_FACTOR__INIT;
    Cs__Commands__Factor factor = CS__COMMANDS__FACTOR__INIT;
    Cs__Commands__DecisionSubmitted *d =
        (Cs__Commands__DecisionSubmitted *)inside(c, &c->b->decisions[i]);
    const struct cs_passkey_decision decision = {
        .authorization_sha256 = fault == OTHER_AUTHORIZATION
                                    ? cs_bytes(c->policy_sha256, CS_SHA256_SIZE)
                                    : cs_field_bytes(&d->authorization_sha256),
        .approver_id = fault == OTHER_APPROVER ? REQUEST : d->approver_id,
        .decision = fault == FOR_DENIAL ? CS__COMMANDS__DECISION__DECISION_DENY : d->decision};
    cs_passkey_challenge(&decision, challenge);
    const struct ceremony ceremony = authenticator_ceremony(cs_bytes(challenge, sizeof(challenge)));
    const struct cs_webauthn_response r = authenticator_respond(key, &ceremony, c->a);
    passkey.credential_id = cs_field_data(cs_bytes_str(fault == UNLISTED ? "other" : "listed"));
    passkey.authenticator_data = cs_field_data(r.authenticator_data);
    passkey.client_data_json = cs_field_data(r.client_data_json);
    passkey.signature = cs_field_data(r.signature);
    factor.kind_case = CS__COMMANDS__FACTOR__KIND_PASSKEY;
    factor.passkey = &passkey;
    Cs__Commands__Factor *factors[] = {&factor, d->factors[0], d->factors[1]};
    d->factors = factors;
    d->n_factors = fault == NO_CODE ? 2 : 3;
    put_back(c, &c->b->decisions[i], STORY_GATEWAY, &d->base);
}

static void approve_with_passkeys(struct chain *c, enum passkey_fault fault)
{
    struct cs_err err = {0};
    EVP_PKEY *key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    EVP_PKEY *other = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    listed_passkey.credential_id = cs_field_data(cs_bytes_str("listed"));
    listed_passkey.public_key = cs_field_data(authenticator_public_key(key, c->a));
    listed_passkey.relying_party = cs_field_text("sign.example");
    listed_passkey.origin = cs_field_text("https://sign.example");
    add_sessions(c, "passkey");
    change_policy(c, list_passkey);
    for (size_t i = 0; i < c->b->n_decisions; i++)
        add_assertion(c, i, fault == OTHER_KEY ? other : key, fault);
    Cs__Events__RequestAuthorized *m =
        (Cs__Events__RequestAuthorized *)inside(c, &c->b->authorization);
    assert_ok(cs_evidence_grounds(c->b, c->a, m->grounds_sha256.data, &err), &err);
    put_back(c, &c->b->authorization, STORY_SCHEDULER, &m->base);
    EVP_PKEY_free(key);
    EVP_PKEY_free(other);
}
static void passkey_and_code(struct chain *c)
{
    approve_with_passkeys(c, NO_FAULT);
}
static void passkey_with_other_key(struct chain *c)
{
    approve_with_passkeys(c, OTHER_KEY);
}
static void passkey_unlisted(struct chain *c)
{
    approve_with_passkeys(c, UNLISTED);
}
static void passkey_for_other_authorization(struct chain *c)
{
    approve_with_passkeys(c, OTHER_AUTHORIZATION);
}
static void passkey_for_other_approver(struct chain *c)
{
    approve_with_passkeys(c, OTHER_APPROVER);
}
static void passkey_for_denial(struct chain *c)
{
    approve_with_passkeys(c, FOR_DENIAL);
}
static void passkey_without_code(struct chain *c)
{
    approve_with_passkeys(c, NO_CODE);
}
static void passkey_session_without_assertion(struct chain *c)
{
    add_sessions(c, "passkey");
    change_policy(c, ask_for_passkeys);
}

static void ask_for_both(Cs__Config__SigningPolicy *p)
{
    p->min_assurance = CS__TRUST__ASSURANCE__ASSURANCE_SESSION_EMAIL_TOKEN;
}
static void code_without_a_session(struct chain *c)
{
    change_policy(c, ask_for_both);
}
static void code_and_session(struct chain *c)
{
    add_sessions(c, "totp");
    change_policy(c, ask_for_both);
}
static void code_and_a_session_that_mail_gives(struct chain *c)
{
    add_sessions(c, NULL);
    change_policy(c, ask_for_both);
}

static void as_it_is(Cs__Config__SigningPolicy *p)
{
    (void)p;
}
static void policy_signed_again(struct chain *c)
{
    change_policy(c, as_it_is);
}

static void give_one_address(Cs__Config__SigningPolicy *p)
{
    static uint8_t person[CS_SHA256_SIZE] = {3};
    p->approvers[0]->person_hash = p->approvers[1]->person_hash =
        cs_field_data(cs_bytes(person, sizeof(person)));
}
static void one_person_twice(struct chain *c)
{
    change_policy(c, give_one_address);
}

/* Stolen, revoked, and used with an earlier time. */
static void speaker_revoked(struct chain *c)
{
    Cs__Trust__Registry *r = registry_of(c);
    for (size_t i = 0; i < r->n_service_keys; i++) {
        if (strcmp(r->service_keys[i]->role, "gateway") == 0)
            r->service_keys[i]->revoked_at_ms = c->s->now_ms;
    }
    c->registry = seal(c, c->s->root, "cs.trust.Registry", &r->base);
}

/* A request for a bare hash instead of the file, with the same approvals. */
static void make_it_a_hash(struct chain *c)
{
    static uint8_t hash[CS_SHA256_SIZE] = {7};
    Cs__Common__HashPayload x = CS__COMMON__HASH_PAYLOAD__INIT;
    struct cs_err err = {0};
    struct cs_bytes bytes;
    Cs__Commands__RequestSubmitted *m = (Cs__Commands__RequestSubmitted *)inside(c, &c->b->request);
    x.algorithm = CS__COMMON__HASH_PAYLOAD__ALGORITHM__ECDSA;
    x.hash = cs_field_data(cs_bytes(hash, sizeof(hash)));
    m->artifact = NULL;
    m->hash = &x;
    put_back(c, &c->b->request, STORY_GATEWAY, &m->base);
    assert_ok(cs_message_pack(&m->base, c->a, &bytes, &err), &err);
    cs_sha256(bytes.ptr, bytes.len, c->payload_sha256);
    c->b->inspection = cs_field_data((struct cs_bytes){0});
    c->manifest = (struct cs_bytes){0};
    change_body(c, set_hash_digests);
}

static void allow_hashes(Cs__Config__SigningPolicy *p)
{
    p->hash_signing_allowed = 1;
}
static void hash_that_everybody_allows(struct chain *c)
{
    make_it_a_hash(c);
    change_policy(c, allow_hashes);
}
static void hash_that_the_floor_refuses(struct chain *c)
{
    Cs__Trust__Registry *r = registry_of(c);
    hash_that_everybody_allows(c);
    r->pool_floors[0]->floor->hash_signing_allowed = 0;
    c->registry = seal(c, c->s->root, "cs.trust.Registry", &r->base);
}

/* --- the table ----------------------------------------------------------------------------------
 */

static const struct {
    const char *name;
    void (*change)(struct chain *c);
    const char *code; /* NULL: it must pass */
} cases[] = {
    {"a valid chain", nothing, NULL},
    {"an approval is missing", one_approval_missing, "evidence.quorum"},
    {"the same approver twice", same_approver_twice, "evidence.duplicate_approver"},
    {"a wrong proof", wrong_proof, "evidence.proof"},
    {"a denial counted as approval", a_denial_counted, "evidence.denied"},
    {"the approver submitted it", approver_is_the_submitter, "evidence.self_approval"},
    {"the approver answers for the submitter", approver_answers_for_the_submitter,
     "evidence.self_approval"},
    {"another submitter than the approvers saw", another_submitter, "evidence.authorization"},
    {"an older scheduler's authorization", without_grounds, "evidence.grounds"},
    {"authorized before the upgrade", authorized_before, NULL},
    {"waiting since before the upgrade", asked_before, NULL},
    {"approvals that do not name the whole request", asked_since, "evidence.authorization"},
    {"the same, as if it had waited for months", asked_too_long_ago, "evidence.authorization"},
    {"authorized for other envelopes", other_grounds, "evidence.grounds"},
    {"another approver is counted", another_approver_counted, "evidence.authorization"},
    {"signed at another time", another_signing_time, "evidence.times"},
    {"authorized for ever", lives_for_ever, "evidence.times"},
    {"sent for another request", another_aggregate, "evidence.authorization"},
    {"two codes in one decision", two_codes, "evidence.proof"},
    {"a code beside a denial", a_denial_beside_the_code, "evidence.denied"},
    {"one person with two users", one_person_twice, "evidence.duplicate_approver"},
    {"the key was revoked since", speaker_revoked, "trust.revoked_key"},
    {"an inspection that counted otherwise", another_count, "evidence.inspection"},
    {"an inspection that saw more files", more_items, "evidence.inspection"},
    {"an inspection under other rules", other_rules, "evidence.inspection"},
    {"a stranger approved", invitation_of_a_stranger, "evidence.not_an_approver"},
    {"an approval of something else", invitation_for_something_else, "evidence.authorization"},
    {"decided too late", decided_too_late, "evidence.expired"},
    {"the manifest was changed", manifest_changed, "evidence.manifest"},
    {"another artifact", other_artifact, "evidence.inspection"},
    {"an inspection of another request", inspection_of_another_request, "evidence.inspection"},
    {"authorized for another key", body_of_another_key, "evidence.authorization"},
    {"authorized under another policy", body_of_another_policy, "evidence.authorization"},
    {"an authorization of another request", authorization_of_another_request,
     "evidence.authorization"},
    {"authorized by the gateway", authorized_by_the_gateway, "envelope.wrong_role"},
    {"a broken signature", signature_broken, "envelope.bad_signature"},
    {"from another environment", from_another_environment, "envelope.other_environment"},
    {"moved to another topic", moved_to_another_topic, "envelope.other_topic"},
    {"expired", expired, "evidence.expired"},
    {"another pool", other_pool, "evidence.pool"},
    {"a job of another request", job_of_another_request, "evidence.request"},
    {"another certificate", other_certificate, "evidence.certificate"},
    {"below the floor's quorum", floor_above_the_policy, "evidence.floor"},
    /* A floor above session wants administrators' signatures before anything else. */
    {"below the floor's assurance", floor_wants_passkeys, "evidence.administrator_signatures"},
    {"below the policy's assurance", policy_wants_passkeys, "evidence.floor"},
    {"a passkey and the e-mail code", passkey_and_code, NULL},
    {"an assertion by another key", passkey_with_other_key, "evidence.passkey"},
    {"a passkey that the policy does not list", passkey_unlisted, "evidence.passkey"},
    {"an assertion for another authorization", passkey_for_other_authorization, "evidence.passkey"},
    {"an assertion for another approver", passkey_for_other_approver, "evidence.passkey"},
    {"an assertion for a denial", passkey_for_denial, "evidence.passkey"},
    {"a passkey without the e-mail code", passkey_without_code, "evidence.passkey"},
    {"a sign-in with a passkey, but no assertion", passkey_session_without_assertion,
     "evidence.floor"},
    {"a code where a session is wanted, too", code_without_a_session, "evidence.floor"},
    {"a code and a session with an authenticator", code_and_session, NULL},
    {"a code and a session by password alone", code_and_a_session_that_mail_gives,
     "evidence.floor"},
    {"the same policy in another envelope", policy_signed_again, NULL},
    {"a key of another organisation", key_of_another_organization, "trust.other_organization"},
    {"a hash under a policy for files", make_it_a_hash, "evidence.hash_not_allowed"},
    {"a hash that the floor refuses", hash_that_the_floor_refuses, "evidence.hash_not_allowed"},
    {"a hash that policy and floor allow", hash_that_everybody_allows, NULL},
    {"without administrators' signatures", floor_wants_administrators,
     "evidence.administrator_signatures"}};

static struct chain begin(void)
{
    struct chain c = {.s = story_new(2), .a = cs_arena_new(16 << 20)};
    const struct story_request r = {.id = REQUEST, .approvals = 2};
    assert_non_null(c.a);
    story_sign(c.s, &r);
    for (size_t i = 0; i < c.s->n_blobs; i++) {
        ProtobufCMessage *m = NULL;
        const struct cs_bytes bytes = c.s->blobs[i].bytes;
        if (cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, bytes, c.a, &m, NULL) ==
                CS_OK &&
            ((Cs__Evidence__EvidenceBundle *)m)->policy.len > 0)
            c.b = (Cs__Evidence__EvidenceBundle *)m;
        else
            c.manifest = bytes;
    }
    assert_non_null(c.b);
    c.registry = c.s->registry;
    c.q = (struct cs_evidence_question){
        .pool = "default", .request_id = REQUEST, .now_ms = c.s->now_ms};
    return c;
}

static enum cs_rc verify(struct chain *c, struct cs_err *err)
{
    CS_AUTO(cs_trust) trust = NULL;
    CS_AUTO(cs_opener) opener = NULL;
    struct cs_authorized *authorized = NULL;
    assert_ok(cs_trust_parse(cs_bytes_str(c->s->root_text), c->registry, &trust, err), err);
    opener = cs_opener_new(trust);
    assert_non_null(opener);
    assert_ok(cs_message_pack(&c->b->base, c->a, &c->q.bundle, err), err);
    c->q.manifest = c->manifest;
    const enum cs_rc rc = cs_evidence_verify(opener, trust, &c->q, &authorized, err);
    if (rc == CS_OK) {
        assert_int_equal(cs_authorized_approvals(authorized), 2);
        assert_string_equal(cs_authorized_request_id(authorized), REQUEST);
    }
    cs_authorized_free(authorized);
    return rc;
}

static void each_change_is_refused(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct chain c = begin();
        struct cs_err err = {0};
        cases[i].change(&c);
        const enum cs_rc rc = verify(&c, &err);
        if (cases[i].code == NULL && rc != CS_OK)
            fail_msg("%s: refused: %s %s", cases[i].name, err.code, err.msg);
        if (cases[i].code != NULL && strcmp(err.code, cases[i].code) != 0)
            fail_msg("%s: %s '%s', expected %s", cases[i].name,
                     rc == CS_OK ? "accepted" : "refused with", err.code, cases[i].code);
        story_free(c.s);
        cs_arena_free(c.a);
    }
}

/* Verifies the chain with a clock that is a day behind. */
static void expect_with_late_clock(void (*change)(struct chain *), const char *pool, enum cs_rc rc,
                                   const char *code)
{
    struct chain c = begin();
    struct cs_err err = {0};
    if (change != NULL)
        change(&c);
    c.q.pool = pool;
    c.q.now_ms -= 86400000;
    assert_int_equal(verify(&c, &err), rc);
    assert_string_equal(err.code, code);
    story_free(c.s);
    cs_arena_free(c.a);
}

static void waits_when_the_clock_is_behind(void **state)
{
    (void)state;
    expect_with_late_clock(NULL, "default", CS_RETRY, "evidence.clock");
}

static void refuses_contradicting_times_whatever_the_clock_says(void **state)
{
    (void)state;
    expect_with_late_clock(another_signing_time, "default", CS_DENIED, "evidence.times");
    expect_with_late_clock(lives_for_ever, "default", CS_DENIED, "evidence.times");
}

static void audit_refuses_a_signature_before_its_authorization(void **state)
{
    (void)state;
    expect_with_late_clock(NULL, NULL, CS_DENIED, "evidence.times");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_change_is_refused), cmocka_unit_test(waits_when_the_clock_is_behind),
        cmocka_unit_test(refuses_contradicting_times_whatever_the_clock_says),
        cmocka_unit_test(audit_refuses_a_signature_before_its_authorization)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
