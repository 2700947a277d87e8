/* Builds a proof file, in two passes over the log or through the log's index.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_prove.h"

#include "adapter/logsource/tiles.h"
#include "audit/checks/audit_chain.h"
#include "audit/reading/audit_index_read.h"
#include "audit/reading/audit_open.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "proof/proof.h"
#include "tlog/edge.h"

#include "proto/audit.pb-c.h"
#include "proto/commands.pb-c.h"
#include "proto/config.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/jobs.pb-c.h"
#include "proto/results.pb-c.h"
#include "proto/trust.pb-c.h"

#include <stdlib.h>
#include <string.h>

enum { ARENA = 512 << 20, BLOB_MAX = 64 << 20, DIGESTS = 1024, ENTITIES = 256, RESULT_MS = 60000 };

/* A configured entity that the request refers to. */
struct entity {
    char id[CS_UUID_TEXT];
    bool needs_name; /* the proof lacks a revision that has the entity's slug */
};

struct proving {
    struct audit_opened *o;
    const char *request;
    const char *organization;       /* the only one that the proof may disclose; NULL: any */
    struct audit_index_read *index; /* NULL: the whole log is read */
    struct entity entities[ENTITIES];
    size_t n_entities;
    struct cs_arena *a; /* holds the copied leaves and blobs */
    struct cs_proof p;
    struct cs_proof_leaf leaves[CS_PROOF_LEAVES];
    struct cs_bytes blobs[CS_PROOF_BLOBS];
    struct cs_bytes registries[CS_PROOF_REGISTRIES];
    /* Digests of the configuration records to include: the payloads in the evidence, and the
     * body of the policy's previous revision. */
    uint8_t digests[DIGESTS][CS_SHA256_SIZE];
    size_t n_digests;
    bool finished;
    bool has_result;
    int64_t result_until_ms; /* how long to wait for the signer's result; 0 if nothing was signed */
};

static enum cs_rc add_leaf(struct proving *v, const struct audit_leaf *l, struct cs_err *err)
{
    const void *copy = cs_arena_memdup(v->a, l->bytes.ptr, l->bytes.len);
    if (copy == NULL || v->p.n_leaves == CS_PROOF_LEAVES)
        return cs_err_set(err, CS_LIMIT,
                          "the proof is too large: more than %d records, or too many bytes",
                          CS_PROOF_LEAVES);
    v->leaves[v->p.n_leaves++] =
        (struct cs_proof_leaf){.index = l->index, .entry = cs_bytes(copy, l->bytes.len)};
    return CS_OK;
}

static bool raw_of(const struct audit_leaf *l, struct cs_raw_envelope *out)
{
    return l->entry != NULL &&
           cs_envelope_parse(cs_bytes(l->entry->value.data, l->entry->value.len), 0, l->arena, out,
                             NULL) == CS_OK;
}

static struct entity *find_entity(struct proving *v, const char *id)
{
    for (size_t i = 0; i < v->n_entities; i++) {
        if (strcmp(v->entities[i].id, id) == 0)
            return &v->entities[i];
    }
    return NULL;
}

static void add_entity(struct proving *v, const char *id, bool needs_name)
{
    if (v->n_entities == ENTITIES || !cs_uuid_valid(id) || find_entity(v, id) != NULL)
        return;
    struct entity *e = &v->entities[v->n_entities++];
    cs_str_cut(e->id, sizeof(e->id), id);
    e->needs_name = needs_name;
}

/* Events name users and projects by id. Their revisions let the reader of the proof see slugs. */
static void add_named_entities(struct proving *v, const struct audit_leaf *l)
{
    const struct cs_payload p = cs_envelope_peek(cs_field_bytes(&l->entry->value), l->arena);
    const Cs__Commands__RequestSubmitted *submitted =
        cs_payload_as(&p, &cs__commands__request_submitted__descriptor, l->arena);
    const Cs__Events__RequestAuthorized *authorized =
        cs_payload_as(&p, &cs__events__request_authorized__descriptor, l->arena);
    if (submitted != NULL)
        add_entity(v, submitted->project_id, true);
    if (submitted != NULL && submitted->submitter != NULL)
        add_entity(v, submitted->submitter->user_id, true);
    for (size_t i = 0; authorized != NULL && i < authorized->n_approver_ids; i++)
        add_entity(v, authorized->approver_ids[i], true);
}

static void record_final_state(struct proving *v, const struct cs_raw_envelope *raw,
                               const struct audit_leaf *l)
{
    ProtobufCMessage *m = NULL;
    v->has_result = v->has_result || strcmp(raw->type, "cs.results.SigningCompleted") == 0;
    if (strcmp(raw->type, "cs.events.RequestStateChanged") != 0 ||
        cs_message_unpack(&cs__events__request_state_changed__descriptor, raw->payload, l->arena,
                          &m, NULL) != CS_OK)
        return;
    const Cs__Events__State state = ((const Cs__Events__RequestStateChanged *)m)->state;
    v->finished = v->finished || state >= CS__EVENTS__STATE__STATE_COMPLETED;
    if (state == CS__EVENTS__STATE__STATE_COMPLETED)
        v->result_until_ms = l->entry->timestamp_ms + RESULT_MS;
}

/* The signer's result is on another topic and may be logged after the state change that it
 * caused. A result lost with Kafka never arrives, so after a timeout the rest is proved without
 * it. */
static bool result_is_to_come(const struct proving *v)
{
    return CS_GUARD("proof-result") && !v->has_result && cs_now_ms() < v->result_until_ms;
}

static enum cs_rc add_blob(struct proving *v, struct cs_bytes sha256, struct cs_bytes *out,
                           struct cs_err *err)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(BLOB_MAX);
    CS_TRY(audit_blob(v->o->source, sha256, &bytes, err));
    for (size_t i = 0; i < v->p.n_blobs; i++) {
        *out = v->blobs[i];
        if (cs_bytes_eq(v->blobs[i], cs_buf_view(&bytes)))
            return CS_OK;
    }
    const void *copy = cs_arena_memdup(v->a, bytes.ptr, bytes.len);
    if (copy == NULL || v->p.n_blobs == CS_PROOF_BLOBS)
        return cs_err_set(err, CS_LIMIT,
                          "the proof is too large: more than %d evidence files, or too many bytes",
                          CS_PROOF_BLOBS);
    *out = cs_bytes(copy, bytes.len);
    v->blobs[v->p.n_blobs++] = *out;
    return CS_OK;
}

static const Cs__Config__ConfigChanged *change_in(struct cs_bytes payload, struct cs_arena *a)
{
    ProtobufCMessage *m = NULL;
    return cs_message_unpack(&cs__config__config_changed__descriptor, payload, a, &m, NULL) == CS_OK
               ? (const Cs__Config__ConfigChanged *)m
               : NULL;
}

/* The verifier needs the previous revision to check the policy's position in its history. */
static void add_previous(struct proving *v, struct cs_bytes payload, struct cs_arena *a)
{
    const Cs__Config__ConfigChanged *c = change_in(payload, a);
    ProtobufCMessage *m = NULL;
    if (v->n_digests == DIGESTS || c == NULL ||
        c->kind != CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY ||
        cs_message_unpack(&cs__config__signing_policy__descriptor, cs_field_bytes(&c->body), a, &m,
                          NULL) != CS_OK)
        return;
    const ProtobufCBinaryData *previous = &((const Cs__Config__SigningPolicy *)m)->previous_sha256;
    if (previous->len == CS_SHA256_SIZE)
        memcpy(v->digests[v->n_digests++], previous->data, CS_SHA256_SIZE);
}

static void add_digest(struct proving *v, const ProtobufCBinaryData *envelope, struct cs_arena *a)
{
    struct cs_raw_envelope raw;
    if (v->n_digests == DIGESTS || envelope->len == 0 ||
        cs_envelope_parse(cs_bytes(envelope->data, envelope->len), 0, a, &raw, NULL) != CS_OK)
        return;
    cs_sha256(raw.payload.ptr, raw.payload.len, v->digests[v->n_digests++]);
    add_previous(v, raw.payload, a);
    const Cs__Config__ConfigChanged *c = change_in(raw.payload, a);
    if (c != NULL)
        add_entity(v, c->entity_id, false);
}

/* Adds an operation's evidence, and notes the configuration records that the evidence refers to. */
static enum cs_rc add_evidence(struct proving *v, struct cs_bytes evidence, struct cs_arena *a,
                               struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    struct cs_bytes blob;
    CS_TRY(add_blob(v, evidence, &blob, err));
    CS_TRY(cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, blob, a, &m, err));
    add_digest(v, &((const Cs__Evidence__EvidenceBundle *)m)->policy, a);
    add_digest(v, &((const Cs__Evidence__EvidenceBundle *)m)->certificate, a);
    return CS_OK;
}

static enum cs_rc add_manifest(struct proving *v, const struct cs_raw_envelope *raw,
                               struct cs_arena *a, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    struct cs_bytes blob;
    CS_TRY(cs_message_unpack(&cs__results__inspection_completed__descriptor, raw->payload, a, &m,
                             err));
    return add_blob(v,
                    cs_field_bytes(&((const Cs__Results__InspectionCompleted *)m)->manifest_sha256),
                    &blob, err);
}

/* An older auditor did not copy this blob, and the proof is valid without it. */
static enum cs_rc add_signed_files(struct proving *v, const struct cs_raw_envelope *raw,
                                   struct cs_arena *a, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    struct cs_bytes blob;
    CS_TRY(
        cs_message_unpack(&cs__results__signing_completed__descriptor, raw->payload, a, &m, err));
    const struct cs_bytes sha256 =
        cs_field_bytes(&((const Cs__Results__SigningCompleted *)m)->signed_files_sha256);
    const enum cs_rc rc = sha256.len == 0 ? CS_OK : add_blob(v, sha256, &blob, err);
    return rc == CS_NOT_FOUND ? CS_OK : rc;
}

/* One record may cover several requests while it has the key of only one of them. */
static enum cs_rc collect_uses(struct proving *v, const struct audit_leaf *l, struct cs_err *err)
{
    struct cs_use use = {0};
    const ProtobufCMessage *m = cs_uses_in(cs_field_bytes(&l->entry->value), l->arena);
    if (m == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const size_t own = cs_uses_of(m, v->request, &use);
    if (v->organization != NULL && own != cs_uses_count(m))
        return cs_err_code(err, CS_DENIED, "proof.shared_record",
                           "this request was signed in a batch, so its proof would disclose other "
                           "requests; download its receipt, or ask an auditor to run 'countersign "
                           "audit prove'");
    CS_TRY(add_leaf(v, l, err));
    return use.blob_sha256.len == 0 ? CS_OK : add_evidence(v, use.blob_sha256, l->arena, err);
}

/* First pass: collects the records of the request. */
static enum cs_rc collect_request(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    struct proving *v = self;
    struct cs_raw_envelope raw;
    if (!raw_of(l, &raw))
        return CS_OK;
    if (cs_uses_name(cs_field_bytes(&l->entry->value), v->request, l->arena))
        return collect_uses(v, l, err);
    if (!cs_bytes_eq(cs_field_bytes(&l->entry->key), cs_bytes_str(v->request)))
        return CS_OK;
    CS_TRY(add_leaf(v, l, err));
    record_final_state(v, &raw, l);
    add_named_entities(v, l);
    if (strcmp(raw.type, "cs.results.SigningCompleted") == 0)
        return add_signed_files(v, &raw, l->arena, err);
    if (strcmp(raw.type, "cs.results.InspectionCompleted") == 0)
        return add_manifest(v, &raw, l->arena, err);
    return CS_OK;
}

static bool is_wanted(const struct proving *v, struct cs_bytes of)
{
    uint8_t digest[CS_SHA256_SIZE];
    cs_sha256(of.ptr, of.len, digest);
    for (size_t i = 0; i < v->n_digests; i++) {
        if (memcmp(v->digests[i], digest, sizeof(digest)) == 0)
            return true;
    }
    return false;
}

static bool belongs_to_reader(const struct proving *v, const Cs__Config__ConfigChanged *c)
{
    return v->organization == NULL || strcmp(c->organization_id, v->organization) == 0;
}

/* Second pass: collects the referenced configuration and every registry. */
static enum cs_rc collect_configuration(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    struct proving *v = self;
    struct cs_raw_envelope raw;
    if (l->entry == NULL || strcmp(l->entry->topic, "cs.config") != 0 || !raw_of(l, &raw))
        return CS_OK;
    bool wanted = strcmp(raw.type, "cs.config.RegistryPublished") == 0 || is_wanted(v, raw.payload);
    if (!wanted && strcmp(raw.type, "cs.config.ConfigChanged") == 0) {
        const Cs__Config__ConfigChanged *c = change_in(raw.payload, l->arena);
        struct entity *e = c == NULL ? NULL : find_entity(v, c->entity_id);
        wanted = c != NULL && (is_wanted(v, cs_field_bytes(&c->body)) ||
                               (e != NULL && e->needs_name && belongs_to_reader(v, c)));
        if (wanted && e != NULL)
            e->needs_name = false;
    }
    return wanted ? add_leaf(v, l, err) : CS_OK;
}

static int by_index(const void *a, const void *b)
{
    const struct cs_proof_leaf *x = a;
    const struct cs_proof_leaf *y = b;
    return x->index < y->index ? -1 : x->index > y->index;
}

static enum cs_rc prove_leaves(struct proving *v, struct cs_err *err)
{
    const struct cs_tlog_tiles tiles = cs_log_source_tiles(v->o->source);
    const struct cs_tlog_head *head = &v->o->checkpoint.head;
    qsort(v->leaves, v->p.n_leaves, sizeof(v->leaves[0]), by_index);
    /* Prefer the checkpoint that witnesses cosigned, if it differs and covers all the leaves. */
    if (v->o->cosigned.other && v->leaves[v->p.n_leaves - 1].index < v->o->cosigned.head.size) {
        head = &v->o->cosigned.head;
        v->p.checkpoint = cs_buf_view(&v->o->cosigned.note);
    }
    for (size_t i = 0; i < v->p.n_leaves; i++) {
        struct cs_proof_leaf *l = &v->leaves[i];
        CS_TRY(cs_tlog_prove_inclusion(&tiles, l->index, head->size, &l->proof, err));
        CS_TRY(cs_proof_leaf_check(l, head, err));
    }
    return CS_OK;
}

static bool has_other_id(const struct proving *v, char *const *ids, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        if (ids[i][0] != '\0' && strcmp(ids[i], v->organization) != 0)
            return true;
    }
    return false;
}

static bool names_other_organization(const struct proving *v, const struct cs_trust *trust)
{
    ProtobufCMessage *m = NULL;
    if (cs_envelope_stored(cs_trust_registry_envelope(trust), &cs__trust__registry__descriptor,
                           v->a, &m, NULL) != CS_OK)
        return true;
    const Cs__Trust__Registry *r = (const Cs__Trust__Registry *)m;
    bool other = false;
    for (size_t i = 0; i < r->n_administrator_keys; i++)
        other = other || has_other_id(v, &r->administrator_keys[i]->organization_id, 1);
    for (size_t i = 0; i < r->n_key_floors; i++)
        other = other || has_other_id(v, &r->key_floors[i]->organization_id, 1);
    for (size_t i = 0; i < r->n_key_assignments; i++)
        other = other || has_other_id(v, r->key_assignments[i]->organization_ids,
                                      r->key_assignments[i]->n_organization_ids);
    for (size_t i = 0; i < r->n_pool_restrictions; i++)
        other = other || has_other_id(v, r->pool_restrictions[i]->organization_ids,
                                      r->pool_restrictions[i]->n_organization_ids);
    return other;
}

static enum cs_rc add_registries(struct proving *v, struct cs_err *err)
{
    /* The root key signs a registry as a whole, so nothing can be removed from it. A subset of the
     * versions could hide a revocation or a floor, so the proof gets all of them or none. */
    for (size_t i = 0; v->organization != NULL && i < v->o->trust.n; i++) {
        if (names_other_organization(v, v->o->trust.versions[i].trust))
            return CS_OK;
    }
    for (size_t i = 0; i < v->o->trust.n; i++) {
        if (v->p.n_registries == CS_PROOF_REGISTRIES)
            return cs_err_set(err, CS_LIMIT,
                              "the proof is too large: more than %d trust registries",
                              CS_PROOF_REGISTRIES);
        v->registries[v->p.n_registries++] =
            cs_trust_registry_envelope(v->o->trust.versions[i].trust);
    }
    return CS_OK;
}

static enum cs_rc collect(struct proving *v, struct cs_err *err)
{
    struct audit_walk w = {
        .source = v->o->source, .head = v->o->checkpoint.head, .self = v, .leaf = collect_request};
    CS_TRY(v->index != NULL ? audit_index_read(v->index, v->request, v, collect_request, err)
                            : audit_walk(&w, err));
    if (!v->finished || result_is_to_come(v))
        return cs_err_code(err, CS_NOT_FOUND, "audit.request_missing",
                           "the audit log has %s for request %s",
                           v->p.n_leaves == 0 ? "no records" : "no final state yet", v->request);
    w.leaf = collect_configuration;
    if (v->index == NULL)
        CS_TRY(audit_walk(&w, err));
    for (size_t i = 0; v->index != NULL && i < v->n_entities; i++)
        CS_TRY(audit_index_read(v->index, v->entities[i].id, v, collect_configuration, err));
    CS_TRY(prove_leaves(v, err));
    return add_registries(v, err);
}

static enum cs_rc prove(struct audit_opened *o, struct audit_index_read *index,
                        const char *request_id, const char *organization_id, struct cs_buf *out,
                        struct cs_err *err)
{
    struct proving *v = cs_calloc(1, sizeof(*v));
    if (v == NULL || (v->a = cs_arena_new(ARENA)) == NULL) {
        cs_free(v);
        return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    v->o = o;
    v->request = request_id;
    v->organization = organization_id;
    v->index = index;
    v->p = (struct cs_proof){.kind = CS_PROOF_REQUEST,
                             .request = request_id,
                             .checkpoint = cs_buf_view(&o->note),
                             .leaves = v->leaves,
                             .blobs = v->blobs,
                             .registries = v->registries};
    enum cs_rc rc = collect(v, err);
    if (rc == CS_OK)
        rc = cs_proof_format(&v->p, out, err);
    cs_arena_free(v->a);
    cs_free(v);
    return rc;
}

enum cs_rc audit_prove(const struct audit_question *q, const char *request_id, struct cs_buf *out,
                       struct audit_report *report, struct cs_err *err)
{
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    enum cs_rc rc = audit_open(q, report, o, err);
    /* Do not build a proof from a damaged log. */
    if (rc == CS_OK && audit_findings(report, AUDIT_INTEGRITY) == 0)
        rc = prove(o, NULL, request_id, NULL, out, err);
    audit_opened_done(o);
    cs_free(o);
    return rc;
}

enum cs_rc audit_prove_for(const struct audit_question *q, const char *request_id,
                           const char *organization_id, struct cs_buf *out, struct cs_err *err)
{
    struct audit_index_read *index = NULL;
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    enum cs_rc rc = audit_index_read_open(q, o, &index, err);
    if (rc == CS_OK)
        rc = prove(o, index, request_id, organization_id, out, err);
    audit_index_read_close(index);
    audit_opened_done(o);
    cs_free(o);
    return rc;
}
