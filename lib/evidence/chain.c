/* The links from request to authorization; approvals are in approvals.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "chain.h"

#include "base/guard.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "crypto/x509.h"

#include <string.h>

static bool same(struct cs_bytes a, const ProtobufCBinaryData *b)
{
    return cs_bytes_eq(a, cs_field_bytes(b));
}

enum cs_rc chain_open(struct chain *c, const ProtobufCBinaryData *envelope, const char *type,
                      const char *code, struct cs_event *out, struct cs_err *err)
{
    if (envelope->len == 0)
        return cs_err_code(err, CS_DENIED, code, "the evidence has no %s", type);
    CS_TRY(cs_open(c->opener, cs_field_bytes(envelope), NULL, -1, c->arena, out, err));
    if (strcmp(out->type->name, type) != 0)
        return cs_err_code(err, CS_DENIED, code, "the evidence has a %s where a %s is expected",
                           out->type->name, type);
    CS_TRY(chain_speaker(c, out, err));
    if (out->header->occurred_at_ms <= 0)
        return cs_err_code(err, CS_DENIED, "evidence.times", "the %s has no timestamp", type);
    if (strcmp(type, "cs.config.ConfigChanged") == 0)
        return CS_OK; /* its aggregate is an entity: open_entity */
    if (CS_GUARD("evidence-aggregate") && c->request != NULL &&
        strcmp(out->header->aggregate_id, c->request->request_id) != 0)
        return cs_err_code(err, CS_DENIED, code, "the %s belongs to another request", type);
    chain_note_time(c, out->header->occurred_at_ms);
    return CS_OK;
}

enum cs_rc chain_request(struct chain *c, struct cs_err *err)
{
    CS_TRY(chain_open(c, &c->bundle->request, "cs.commands.RequestSubmitted", "evidence.request",
                      &c->request_event, err));
    c->request = (const Cs__Commands__RequestSubmitted *)c->request_event.message;
    if (CS_GUARD("evidence-aggregate") &&
        strcmp(c->request_event.header->aggregate_id, c->request->request_id) != 0)
        return cs_err_code(err, CS_DENIED, "evidence.request",
                           "the submission event belongs to another request");
    if (c->request->submitter == NULL || c->request->submitter->user_id[0] == '\0')
        return cs_err_code(err, CS_DENIED, "evidence.request", "the request has no submitter");
    if (c->q->request_id != NULL && strcmp(c->request->request_id, c->q->request_id) != 0)
        return cs_err_code(err, CS_DENIED, "evidence.request",
                           "the evidence is for request %.40s, but the job is for request %.40s",
                           c->request->request_id, c->q->request_id);
    if ((c->request->hash == NULL) == (c->request->artifact == NULL))
        return cs_err_code(err, CS_DENIED, "evidence.request",
                           "the request must have either an artifact or a hash");
    return CS_OK;
}

static enum cs_rc open_entity(struct chain *c, const ProtobufCBinaryData *envelope,
                              Cs__Config__EntityKind kind, const char *code,
                              const Cs__Config__ConfigChanged **out, struct cs_err *err)
{
    struct cs_event ev;
    CS_TRY(chain_open(c, envelope, "cs.config.ConfigChanged", code, &ev, err));
    const Cs__Config__ConfigChanged *cc = (const Cs__Config__ConfigChanged *)ev.message;
    if (cc->kind != kind || cc->deleted)
        return cs_err_code(err, CS_DENIED, code,
                           "the configuration revision has the wrong kind or is a deletion");
    if (ev.header->occurred_at_ms > c->configured_ms)
        c->configured_ms = ev.header->occurred_at_ms;
    if (strcmp(cc->entity_id, ev.header->aggregate_id) != 0)
        return cs_err_code(err, CS_DENIED, code,
                           "the configuration revision belongs to another entity");
    if (strcmp(cc->organization_id, c->request->organization_id) != 0)
        return cs_err_code(err, CS_DENIED, code,
                           "the configuration revision belongs to another organization");
    *out = cc;
    return CS_OK;
}

enum cs_rc chain_policy(struct chain *c, struct cs_err *err)
{
    const Cs__Config__ConfigChanged *cc = NULL;
    ProtobufCMessage *m = NULL;
    CS_TRY(open_entity(c, &c->bundle->policy, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY,
                       "evidence.policy", &cc, err));
    CS_TRY(cs_message_unpack(&cs__config__signing_policy__descriptor, cs_field_bytes(&cc->body),
                             c->arena, &m, err));
    c->policy = (const Cs__Config__SigningPolicy *)m;
    c->policy_body = cs_field_bytes(&cc->body);
    if (strcmp(c->policy->id, cc->entity_id) != 0 || c->policy->revision != cc->revision ||
        strcmp(c->policy->organization_id, cc->organization_id) != 0)
        return cs_err_code(err, CS_DENIED, "evidence.policy",
                           "the signing policy's content does not match its revision");
    if (strcmp(c->policy->id, c->request->policy_id) != 0 ||
        strcmp(c->policy->project_id, c->request->project_id) != 0)
        return cs_err_code(
            err, CS_DENIED, "evidence.policy",
            "the signing policy in the evidence is not the one that the request names");
    return CS_OK;
}

static enum cs_rc key_of(struct cs_bytes der, uint8_t out[CS_SHA256_SIZE], struct cs_err *err)
{
    X509 *x = cs_x509_read(der);
    const bool read = x != NULL && cs_x509_key(x, out);
    X509_free(x);
    return read ? CS_OK
                : cs_err_code(err, CS_DENIED, "evidence.certificate",
                              "the certificate in the evidence cannot be parsed");
}

enum cs_rc chain_certificate(struct chain *c, struct cs_err *err)
{
    const Cs__Config__ConfigChanged *cc = NULL;
    ProtobufCMessage *m = NULL;
    uint8_t spki[CS_SHA256_SIZE];
    uint8_t leaf[CS_SHA256_SIZE];
    CS_TRY(open_entity(c, &c->bundle->certificate, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE,
                       "evidence.certificate", &cc, err));
    CS_TRY(cs_message_unpack(&cs__config__certificate__descriptor, cs_field_bytes(&cc->body),
                             c->arena, &m, err));
    c->certificate = (const Cs__Config__Certificate *)m;
    if (c->certificate->n_chain == 0 || c->certificate->chain[0].len > 16384)
        return cs_err_code(err, CS_DENIED, "evidence.certificate",
                           "the certificate's chain is missing or too large");
    CS_TRY(key_of(cs_field_bytes(&c->certificate->chain[0]), spki, err));
    cs_sha256(c->certificate->chain[0].data, c->certificate->chain[0].len, leaf);
    if (!CS_GUARD("evidence-certificate"))
        return CS_OK;
    if (strcmp(c->certificate->id, c->policy->certificate_id) != 0 ||
        strcmp(c->certificate->id, cc->entity_id) != 0 ||
        strcmp(c->certificate->organization_id, cc->organization_id) != 0 ||
        !same(cs_bytes(spki, sizeof(spki)), &c->certificate->spki_sha256) ||
        !same(cs_bytes(leaf, sizeof(leaf)), &c->policy->certificate_sha256) ||
        !same(cs_bytes(spki, sizeof(spki)), &c->policy->key_spki_sha256) ||
        strcmp(c->certificate->pool, c->policy->pool) != 0)
        return cs_err_code(err, CS_DENIED, "evidence.certificate",
                           "the certificate is not the one that the signing policy names");
    return CS_OK;
}

enum cs_rc chain_floor(struct chain *c, struct cs_err *err)
{
    const Cs__Config__ConfigChanged *cc = NULL;
    if (c->q->pool != NULL && strcmp(c->policy->pool, c->q->pool) != 0)
        return cs_err_code(err, CS_DENIED, "evidence.pool",
                           "the signing policy uses another signer pool, '%.100s'",
                           c->policy->pool);
    CS_TRY(cs_trust_floor(c->trust, c->request->organization_id, c->policy->pool,
                          cs_field_bytes(&c->policy->key_spki_sha256), &c->floor, err));
    if (!CS_GUARD("evidence-floor"))
        return CS_OK;
    if (c->policy->quorum < c->floor.min_quorum)
        return cs_err_code(err, CS_DENIED, "evidence.floor",
                           "the key requires at least %u approval%s, but the signing policy "
                           "requires %u; require more approvals or choose another certificate",
                           c->floor.min_quorum, c->floor.min_quorum == 1 ? "" : "s",
                           c->policy->quorum);
    if (c->policy->quorum < c->certificate->minimum_approvals)
        return cs_err_code(err, CS_DENIED, "policy.below_minimum",
                           "the certificate's minimum is %u approvals, but the signing policy "
                           "requires %u; raise the policy's required approvals",
                           c->certificate->minimum_approvals, c->policy->quorum);
    CS_TRY(open_entity(c, &c->bundle->policy, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY,
                       "evidence.policy", &cc, err));
    return cs_evidence_binds(c->trust, cc, c->policy, 0, err);
}

static enum cs_rc hash_content(struct chain *c, struct cs_err *err)
{
    if (c->q->manifest.len != 0 || c->bundle->inspection.len != 0)
        return cs_err_code(err, CS_DENIED, "evidence.manifest",
                           "a hash request must not have a manifest");
    if (CS_GUARD("evidence-hash-allowed") &&
        (!c->policy->hash_signing_allowed || !c->floor.hash_signing_allowed))
        return cs_err_code(
            err, CS_DENIED, "evidence.hash_not_allowed", "%s does not allow hash signing",
            c->policy->hash_signing_allowed ? "the minimum key policy" : "the signing policy");
    return CS_OK;
}

enum cs_rc chain_content(struct chain *c, struct cs_err *err)
{
    struct cs_event ev;
    ProtobufCMessage *m = NULL;
    if (CS_GUARD("evidence-manifest-hash") && c->bundle->manifest.len > 0 &&
        !same(c->q->manifest, &c->bundle->manifest))
        return cs_err_code(err, CS_DENIED, "evidence.manifest",
                           "the manifest in the evidence differs from the job's manifest");
    if (c->request->hash != NULL)
        return hash_content(c, err);
    CS_TRY(chain_open(c, &c->bundle->inspection, "cs.results.InspectionCompleted",
                      "evidence.inspection", &ev, err));
    const Cs__Results__InspectionCompleted *ic =
        (const Cs__Results__InspectionCompleted *)ev.message;
    cs_sha256(c->q->manifest.ptr, c->q->manifest.len, c->manifest_sha256);
    const struct cs_bytes manifest = cs_bytes(c->manifest_sha256, sizeof(c->manifest_sha256));
    const struct cs_bytes artifact = cs_field_bytes(&c->request->artifact->sha256);
    if (artifact.len != CS_SHA256_SIZE || strcmp(ic->request_id, c->request->request_id) != 0 ||
        !same(artifact, &ic->artifact_sha256) || ic->artifact_size != c->request->artifact->size ||
        strcmp(ev.pool, c->policy->pool) != 0)
        return cs_err_code(
            err, CS_DENIED, "evidence.inspection",
            "the inspection result is for another artifact or comes from another pool");
    if (CS_GUARD("evidence-manifest-hash") && !same(manifest, &ic->manifest_sha256))
        return cs_err_code(err, CS_DENIED, "evidence.manifest",
                           "the manifest does not match the signed inspection result");
    CS_TRY(
        cs_message_unpack(&cs__evidence__manifest__descriptor, c->q->manifest, c->arena, &m, err));
    c->manifest = (const Cs__Evidence__Manifest *)m;
    if (strcmp(c->manifest->request_id, c->request->request_id) != 0 ||
        !same(artifact, &c->manifest->artifact_sha256) ||
        c->manifest->artifact_size != c->request->artifact->size ||
        strcmp(c->manifest->configuration_id, c->request->configuration_id) != 0 ||
        c->manifest->configuration_revision != c->request->configuration_revision)
        return cs_err_code(
            err, CS_DENIED, "evidence.manifest",
            "the manifest belongs to another request, artifact or artifact configuration");
    return chain_items(c, ic, err);
}

static bool body_binds(const struct chain *c, const Cs__Evidence__AuthorizationBody *b)
{
    uint8_t policy[CS_SHA256_SIZE];
    uint8_t payload[CS_SHA256_SIZE];
    struct cs_bytes artifact = cs_bytes(payload, sizeof(payload));
    struct cs_bytes manifest = cs_bytes(NULL, 0);
    cs_sha256(c->policy_body.ptr, c->policy_body.len, policy);
    cs_sha256(c->request_event.payload.ptr, c->request_event.payload.len, payload);
    if (c->manifest != NULL) {
        artifact = cs_field_bytes(&c->request->artifact->sha256);
        manifest = cs_bytes(c->manifest_sha256, sizeof(c->manifest_sha256));
    }
    return strcmp(b->environment, cs_trust_environment(c->trust)) == 0 &&
           strcmp(b->organization_id, c->request->organization_id) == 0 &&
           strcmp(b->request_id, c->request->request_id) == 0 &&
           same(artifact, &b->artifact_sha256) && same(manifest, &b->manifest_sha256) &&
           strcmp(b->policy_id, c->policy->id) == 0 && b->policy_revision == c->policy->revision &&
           same(cs_bytes(policy, sizeof(policy)), &b->policy_sha256) &&
           strcmp(b->certificate_id, c->certificate->id) == 0 &&
           same(cs_field_bytes(&c->policy->certificate_sha256), &b->certificate_sha256) &&
           same(cs_field_bytes(&c->policy->key_spki_sha256), &b->key_spki_sha256) &&
           strcmp(b->pool, c->policy->pool) == 0 &&
           (same(cs_bytes(payload, sizeof(payload)), &b->request_sha256) ||
            chain_predates(c, &b->request_sha256)) &&
           b->n_signing == 0;
}

enum cs_rc chain_authorization(struct chain *c, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    CS_TRY(chain_open(c, &c->bundle->authorization, "cs.events.RequestAuthorized",
                      "evidence.authorization", &c->authorization_event, err));
    c->authorization = (const Cs__Events__RequestAuthorized *)c->authorization_event.message;
    const struct cs_bytes body = cs_field_bytes(&c->authorization->authorization_body);
    CS_TRY(
        cs_message_unpack(&cs__evidence__authorization_body__descriptor, body, c->arena, &m, err));
    c->body = (const Cs__Evidence__AuthorizationBody *)m;
    cs_sha256(body.ptr, body.len, c->body_sha256);
    if (CS_GUARD("evidence-binding") && !body_binds(c, c->body))
        return cs_err_code(
            err, CS_DENIED, "evidence.authorization",
            "the authorization does not match this request, manifest, signing policy and key");
    if (strcmp(c->authorization->request_id, c->request->request_id) != 0 ||
        strcmp(c->authorization->organization_id, c->request->organization_id) != 0)
        return cs_err_code(err, CS_DENIED, "evidence.authorization",
                           "the authorization belongs to another request");
    if (CS_GUARD("evidence-expiry") && c->q->now_ms >= c->body->expires_at_ms)
        return cs_err_code(err, CS_DENIED, "evidence.expired", "the authorization has expired");
    return CS_OK;
}
