/* Makes believable histories; see story.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "story.h"

#include "announced.h"
#include "auditor/log/store.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "harness/harness.h"
#include "inspected.h"
#include "model/ids.h"
#include "tlog/declared_loss.h"
#include "tlog/lost_evidence.h"
#include "tlog/note.h"
#include "tlog/record.h"
#include "trust/trust.h"

#include "proto/audit.pb-c.h"
#include "proto/commands.pb-c.h"
#include "proto/config.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/jobs.pb-c.h"
#include "proto/notices.pb-c.h"
#include "proto/results.pb-c.h"
#include "proto/trust.pb-c.h"

#include <cmocka.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <string.h>

#define ORGANIZATION STORY_ORGANIZATION
#define PROJECT STORY_PROJECT
#define POLICY STORY_POLICY
#define CERTIFICATE STORY_CERTIFICATE
#define SUBMITTER "55555555-5555-8555-8555-555555555555"
#define CONFIGURATION "66666666-6666-8666-8666-666666666666"
#define APPROVER "77777777-7777-8777-8777-77777777777%u"

enum { TOGETHER = 4 };

static const char *const producers[] = {"gateway",      "scheduler", "signer/default",
                                        "keyd/default", "notifier",  "auditor"};
static const char *const roles[] = {"gateway", "scheduler", "signer",
                                    "keyd",    "notifier",  "auditor"};

static ProtobufCBinaryData sha(struct story *s, struct cs_bytes b)
{
    uint8_t *out = cs_arena_alloc(s->a, CS_SHA256_SIZE);
    assert_non_null(out);
    cs_sha256(b.ptr, b.len, out);
    return (ProtobufCBinaryData){.data = out, .len = CS_SHA256_SIZE};
}

static struct cs_bytes pack(struct story *s, const ProtobufCMessage *m)
{
    struct cs_err err = {0};
    struct cs_bytes out;
    assert_ok(cs_message_pack(m, s->a, &out, &err), &err);
    return out;
}

static struct cs_bytes seal(struct story *s, const struct cs_signing_key *key, const char *type,
                            struct cs_bytes payload)
{
    struct cs_err err = {0};
    struct cs_bytes out;
    const struct cs_payload p = {.type = type, .bytes = payload};
    if (s->seal != NULL)
        return s->seal(key, type, payload);
    assert_ok(cs_envelope_seal(key, &p, 1, s->a, &out, &err), &err);
    return out;
}

static int64_t count(struct story *s, const char *key)
{
    for (size_t i = 0; i < s->n_counters; i++) {
        if (strcmp(s->counters[i].key, key) == 0)
            return ++s->counters[i].n;
    }
    assert_true(s->n_counters < STORY_COUNTERS);
    struct story_counter *c = &s->counters[s->n_counters++];
    assert_ok(cs_strf(c->key, sizeof(c->key), NULL, "%s", key), &(struct cs_err){0});
    return c->n = 1;
}

static void append(struct story *s, const char *topic, int partition, const char *key,
                   struct cs_bytes value)
{
    const char *where = cs_arena_printf(s->a, "offset %s %d", topic, partition);
    assert_true(s->n < STORY_RECORDS);
    s->records[s->n++] = (struct cs_record){.topic = topic,
                                            .partition = partition,
                                            .offset = count(s, where) - 1,
                                            .timestamp_ms = s->now_ms,
                                            .key = cs_bytes_str(cs_arena_printf(s->a, "%s", key)),
                                            .value = value};
}

/* Fills the header as lib/publish does, and seals. 'send' false: the number is not taken. */
static struct cs_bytes emit(struct story *s, enum story_role role, const char *topic,
                            ProtobufCMessage *m, Cs__Common__Header *h, const char *key, bool send)
{
    char *event_id = cs_arena_alloc(s->a, CS_UUID_TEXT);
    const int partition = strcmp(topic, "cs.config") == 0 ? 0 : key[0] % 4;
    const char *boot = cs_arena_printf(s->a, "boot %s %s %d", s->boots[role], topic, partition);
    cs_uuid_random(event_id);
    s->now_ms += 7;
    h->event_id = event_id;
    h->event_type = cs_field_text(m->descriptor->name);
    h->environment = cs_field_text("audit-test");
    h->aggregate_id = cs_field_text(key);
    h->producer_id = cs_field_text(producers[role]);
    h->instance_id = cs_field_text("1");
    h->boot_id = s->boots[role];
    h->boot_sequence = send ? (uint64_t)count(s, boot) : 999;
    h->topic = cs_field_text(topic);
    h->partition = partition;
    h->occurred_at_ms = s->now_ms;
    if (h->schema_version == 0)
        h->schema_version = 1;
    if (h->min_reader_version == 0)
        h->min_reader_version = 1;
    if (s->schema_version != 0)
        h->schema_version = s->schema_version;
    const struct cs_bytes e = seal(s, s->keys[role], m->descriptor->name, pack(s, m));
    if (send)
        append(s, topic, partition, key, e);
    return e;
}

struct cs_bytes story_emit(struct story *s, enum story_role role, const char *topic,
                           ProtobufCMessage *m, Cs__Common__Header *h, const char *key)
{
    return emit(s, role, topic, m, h, key, true);
}

struct cs_bytes story_cargo(struct story *s, enum story_role role, const char *topic,
                            ProtobufCMessage *m, Cs__Common__Header *h, const char *key)
{
    const struct cs_bytes envelope = emit(s, role, topic, m, h, key, true);
    const char *where = cs_arena_printf(s->a, "offset %s %d", topic, h->partition);
    for (size_t i = 0; i < s->n_counters; i++)
        s->counters[i].n -= strcmp(s->counters[i].key, where) == 0;
    s->n--;
    return envelope;
}

struct cs_bytes story_lease(struct story *s, enum story_role role, Cs__Leases__Lease *m,
                            int64_t now_ms)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    char event_id[CS_UUID_TEXT];
    cs_uuid_random(event_id);
    h.event_id = event_id;
    h.event_type = cs_field_text("cs.leases.Lease");
    h.environment = cs_field_text("audit-test");
    h.aggregate_id = cs_field_text("lease");
    h.producer_id = cs_field_text(producers[role]);
    h.instance_id = cs_field_text("1");
    h.boot_id = s->boots[role];
    h.topic = cs_field_text("cs.leases");
    h.occurred_at_ms = now_ms;
    h.schema_version = 1;
    h.min_reader_version = 1;
    m->header = &h;
    if (m->issued_at_ms == 0)
        m->issued_at_ms = now_ms;
    if (m->expires_at_ms == 0)
        m->expires_at_ms = m->issued_at_ms + 2000;
    return seal(s, s->keys[role], "cs.leases.Lease", pack(s, &m->base));
}

/* A blob of the log; its digest. */
static ProtobufCBinaryData blob(struct story *s, struct cs_bytes bytes)
{
    assert_true(s->n_blobs < STORY_BLOBS);
    struct story_blob *b = &s->blobs[s->n_blobs++];
    const ProtobufCBinaryData digest = sha(s, bytes);
    memcpy(b->name, "bundles/", 8);
    cs_hex_encode(digest.data, digest.len, b->name + 8);
    b->bytes = bytes;
    return digest;
}

static void make_certificate(struct story *s)
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    X509 *x = X509_new();
    X509_NAME *name = X509_get_subject_name(x);
    ASN1_INTEGER_set(X509_get_serialNumber(x), 7);
    X509_gmtime_adj(X509_getm_notBefore(x), 0);
    X509_gmtime_adj(X509_getm_notAfter(x), 86400);
    X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, (const unsigned char *)"Story", -1, -1, 0);
    X509_set_issuer_name(x, name);
    X509_set_pubkey(x, key);
    assert_true(X509_sign(x, key, EVP_sha256()) > 0);
    uint8_t *der = NULL;
    uint8_t *spki = NULL;
    const int n = i2d_X509(x, &der);
    const int m = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(x), &spki);
    assert_true(n > 0 && m > 0);
    s->certificate_der = cs_bytes(cs_arena_memdup(s->a, der, (size_t)n), (size_t)n);
    cs_sha256(der, (size_t)n, s->certificate_sha256);
    cs_sha256(spki, (size_t)m, s->spki_sha256);
    OPENSSL_free(der);
    OPENSSL_free(spki);
    X509_free(x);
    EVP_PKEY_free(key);
}

static void make_registry(struct story *s)
{
    Cs__Trust__Registry r = CS__TRUST__REGISTRY__INIT;
    Cs__Trust__ServiceKey keys[18];
    Cs__Trust__ServiceKey *list[18];
    Cs__Trust__AdministratorKey ada = CS__TRUST__ADMINISTRATOR_KEY__INIT;
    Cs__Trust__AdministratorKey *administrators[] = {&ada};
    Cs__Trust__Floor floor = CS__TRUST__FLOOR__INIT;
    Cs__Trust__PoolFloor pool = CS__TRUST__POOL_FLOOR__INIT;
    Cs__Trust__PoolFloor other = CS__TRUST__POOL_FLOOR__INIT;
    Cs__Trust__Floor others = CS__TRUST__FLOOR__INIT;
    Cs__Trust__PoolFloor *pools[] = {&pool, &other};
    Cs__Trust__KeyFloor own = CS__TRUST__KEY_FLOOR__INIT;
    Cs__Trust__KeyFloor *owns[] = {&own};
    Cs__Trust__KeyAssignment assignment = CS__TRUST__KEY_ASSIGNMENT__INIT;
    Cs__Trust__KeyAssignment *assignments[] = {&assignment};
    char *owners[] = {cs_field_text(s->assigned[0]), cs_field_text(s->assigned[1])};
    for (size_t i = 0; i < 6; i++) {
        cs__trust__service_key__init(&keys[i]);
        keys[i].key_id = cs_field_text(cs_signing_key_id(s->keys[i]));
        keys[i].public_key = cs_field_data(cs_bytes(cs_signing_key_public(s->keys[i]), 32));
        keys[i].role = cs_field_text(roles[i]);
        keys[i].pool = cs_field_text(i == STORY_SIGNER || i == STORY_KEYD ? "default" : "");
        list[i] = &keys[i];
    }
    for (size_t i = 0; i < s->n_former; i++) {
        Cs__Trust__ServiceKey *k = list[6 + i] = &keys[6 + i];
        const size_t role = (size_t)s->former[i].role;
        cs__trust__service_key__init(k);
        k->key_id = cs_field_text(cs_signing_key_id(s->former[i].key));
        k->public_key = cs_field_data(cs_bytes(cs_signing_key_public(s->former[i].key), 32));
        k->role = cs_field_text(roles[role]);
        k->pool = cs_field_text(role == STORY_SIGNER || role == STORY_KEYD ? "default" : "");
        k->not_after_ms = s->former[i].revoked ? 0 : s->former[i].ended_ms;
        k->revoked_at_ms = s->former[i].revoked ? s->former[i].ended_ms : 0;
    }
    ada.key_id = cs_field_text(cs_signing_key_id(s->administrator));
    ada.public_key = cs_field_data(cs_bytes(cs_signing_key_public(s->administrator), 32));
    ada.name = cs_field_text("Ada");
    r.n_administrator_keys = 1;
    r.administrator_keys = administrators;
    floor.hash_signing_allowed = 1;
    floor.uses_per_hour = s->uses_per_hour;
    floor.min_quorum = s->floor_quorum;
    pool.pool = cs_field_text("default");
    pool.floor = &floor;
    r.environment = cs_field_text("audit-test");
    r.version = ++s->registry_version;
    r.created_at_ms = s->now_ms - 1000;
    r.whole_evidence_from_ms = r.created_at_ms;
    r.n_service_keys = 6 + s->n_former;
    r.service_keys = list;
    r.n_pool_floors = s->guarded == NULL ? 1 : 2;
    r.guards_floors = s->guarded != NULL;
    other.pool = cs_field_text("guarded");
    other.floor = &others;
    others.administrator_signatures = s->guarded == NULL ? 0 : *s->guarded;
    r.pool_floors = pools;
    own.spki_sha256 = cs_field_data(cs_bytes(s->spki_sha256, sizeof(s->spki_sha256)));
    own.organization_id = cs_field_text(s->owner);
    own.floor = &floor;
    r.n_key_floors = s->owner != NULL;
    r.key_floors = owns;
    assignment.spki_sha256 = own.spki_sha256;
    assignment.organization_ids = owners;
    assignment.n_organization_ids = s->assigned[1] == NULL ? 1 : 2;
    r.n_key_assignments = s->assigned[0] != NULL;
    r.key_assignments = assignments;
    s->registry = seal(s, s->root, "cs.trust.Registry", pack(s, &r.base));
}

void story_publish_registry(struct story *s)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__RegistryPublished m = CS__CONFIG__REGISTRY_PUBLISHED__INIT;
    m.header = &h;
    m.registry_envelope = cs_field_data(s->registry);
    emit(s, STORY_GATEWAY, "cs.config", &m.base, &h, "registry", true);
}

void story_new_registry(struct story *s)
{
    make_registry(s);
    story_publish_registry(s);
}

void story_assign_key(struct story *s, const char *first, const char *second)
{
    s->assigned[0] = first;
    s->assigned[1] = second;
    story_new_registry(s);
}

void story_rotate_unpublished(struct story *s, enum story_role role, bool revoke)
{
    assert_true(s->n_former < sizeof(s->former) / sizeof(s->former[0]));
    s->former[s->n_former++] = (struct story_former){
        .key = s->keys[role], .role = role, .ended_ms = s->now_ms, .revoked = revoke};
    s->keys[role] = cs_signing_key_generate();
    make_registry(s);
}

void story_rotate(struct story *s, enum story_role role, bool revoke)
{
    story_rotate_unpublished(s, role, revoke);
    story_publish_registry(s);
}

void story_publish_bare_registry(struct story *s, struct cs_bytes envelope)
{
    append(s, "cs.config", 0, "registry", envelope);
}

void story_publish_false_registry(struct story *s)
{
    const struct cs_bytes good = s->registry;
    struct cs_signing_key *root = s->root;
    s->root = s->keys[STORY_GATEWAY];
    make_registry(s);
    story_publish_registry(s);
    s->root = root;
    s->registry = good;
}

static struct cs_bytes config(struct story *s, Cs__Config__EntityKind kind, const char *id,
                              uint64_t revision, struct cs_bytes body)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.kind = kind;
    m.entity_id = cs_field_text(id);
    m.revision = revision;
    m.body = cs_field_data(body);
    return emit(s, STORY_GATEWAY, "cs.config", &m.base, &h, id, true);
}

static void publish_certificate(struct story *s)
{
    Cs__Config__Certificate c = CS__CONFIG__CERTIFICATE__INIT;
    ProtobufCBinaryData chain[] = {cs_field_data(s->certificate_der), cs_field_data(s->issuer_der)};
    c.id = cs_field_text(CERTIFICATE);
    c.organization_id = cs_field_text(ORGANIZATION);
    c.slug = cs_field_text("story");
    c.name = cs_field_text("Story key");
    c.pool = cs_field_text("default");
    c.key_label = cs_field_text("story");
    c.n_chain = s->issuer_der.len > 0 ? 2 : 1;
    c.chain = chain;
    c.spki_sha256 = cs_field_data(cs_bytes(s->spki_sha256, 32));
    s->certificate_envelope =
        config(s, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, CERTIFICATE, 1, pack(s, &c.base));
}

void story_new_policy(struct story *s, unsigned quorum)
{
    Cs__Config__SigningPolicy p = CS__CONFIG__SIGNING_POLICY__INIT;
    Cs__Config__Approver approvers[3];
    Cs__Config__Approver *list[3];
    for (unsigned i = 0; i < 3; i++) {
        cs__config__approver__init(&approvers[i]);
        approvers[i].user_id = cs_arena_printf(s->a, APPROVER, i);
        list[i] = &approvers[i];
    }
    p.id = cs_field_text(POLICY);
    p.organization_id = cs_field_text(ORGANIZATION);
    p.project_id = cs_field_text(PROJECT);
    p.slug = cs_field_text("release");
    p.name = cs_field_text("Release signing");
    p.revision = ++s->policy_revision;
    p.certificate_id = cs_field_text(CERTIFICATE);
    p.certificate_sha256 = cs_field_data(cs_bytes(s->certificate_sha256, 32));
    p.key_spki_sha256 = cs_field_data(cs_bytes(s->spki_sha256, 32));
    p.quorum = quorum;
    p.n_approvers = 3;
    p.approvers = list;
    p.pool = cs_field_text("default");
    p.signatures_per_hour = s->signatures_per_hour;
    if (s->timestamps != NULL)
        p.timestamp_policy = cs_field_text(s->timestamps);
    p.approval_ttl_s = p.signing_ttl_s = 86400;
    p.hash_signing_allowed = s->hashes;
    p.not_after_ms = s->late ? 1 : 0;
    if (s->policy_revision > 1)
        p.previous_sha256 = sha(s, s->misplaced ? cs_bytes_str("another one") : s->policy_body);
    s->policy_body = pack(s, &p.base);
    s->policy_envelope = config(s, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, POLICY,
                                s->policy_revision, s->policy_body);
}

void story_use_certificate(struct story *s, struct cs_bytes der, struct cs_bytes spki,
                           unsigned quorum)
{
    s->certificate_der = der;
    cs_sha256(der.ptr, der.len, s->certificate_sha256);
    cs_sha256(spki.ptr, spki.len, s->spki_sha256);
    publish_certificate(s);
    story_new_policy(s, quorum);
}

struct story *story_new(unsigned quorum)
{
    struct cs_err err = {0};
    CS_AUTO_BUF root = CS_BUF_INIT(256);
    struct story *s = cs_calloc(1, sizeof(*s));
    assert_non_null(s);
    s->a = cs_arena_new(64 << 20);
    s->now_ms = 1790000000000;
    s->root = cs_signing_key_generate();
    s->administrator = cs_signing_key_generate();
    for (size_t i = 0; i < 6; i++) {
        s->keys[i] = cs_signing_key_generate();
        cs_uuid_random(s->boots[i]);
    }
    assert_ok(cs_trust_root_format("audit-test", cs_signing_key_public(s->root), &root, &err),
              &err);
    assert_ok(cs_strf(s->root_text, sizeof(s->root_text), &err, "%s", cs_buf_cstr(&root)), &err);
    make_certificate(s);
    make_registry(s);
    story_publish_registry(s);
    publish_certificate(s);
    story_new_policy(s, quorum);
    return s;
}

void story_free(struct story *s)
{
    if (s == NULL)
        return;
    cs_signing_key_free(s->root);
    cs_signing_key_free(s->administrator);
    for (size_t i = 0; i < 6; i++)
        cs_signing_key_free(s->keys[i]);
    for (size_t i = 0; i < s->n_former; i++)
        cs_signing_key_free(s->former[i].key);
    cs_arena_free(s->a);
    cs_free(s);
}

void story_freep(struct story **s)
{
    story_free(*s);
    *s = NULL;
}

void story_certify_key(struct story *s, const char *id, uint32_t uses)
{
    Cs__Common__Header h[3] = {CS__COMMON__HEADER__INIT, CS__COMMON__HEADER__INIT,
                               CS__COMMON__HEADER__INIT};
    Cs__Commands__KeyRequested asked = CS__COMMANDS__KEY_REQUESTED__INIT;
    Cs__Results__KeyMaking making = CS__RESULTS__KEY_MAKING__INIT;
    Cs__Results__KeyMade made = CS__RESULTS__KEY_MADE__INIT;
    asked.header = &h[0];
    making.header = &h[1];
    made.header = &h[2];
    asked.key_id = making.key_id = made.key_id = cs_field_text(id);
    asked.organization_id = made.organization_id =
        cs_field_text(s->key_requester != NULL ? s->key_requester : ORGANIZATION);
    made.created = s->schema_version >= 7;
    asked.label = made.label = cs_field_text("story");
    asked.pool = made.pool = cs_field_text("default");
    making.job_id = made.job_id = cs_field_text("job");
    making.keyd_boot_id = made.keyd_boot_id = s->boots[STORY_KEYD];
    making.key_spki_sha256 = made.key_spki_sha256 =
        cs_field_data(cs_bytes(s->spki_sha256, sizeof(s->spki_sha256)));
    making.first_use_number = made.first_use_number = s->uses + 1;
    making.uses = made.uses = uses;
    s->uses += uses;
    story_emit(s, STORY_GATEWAY, "cs.commands", &asked.base, &h[0], id);
    story_emit(s, STORY_KEYD, "cs.results", &making.base, &h[1], id);
    story_emit(s, STORY_KEYD, "cs.results", &made.base, &h[2], id);
}

void story_freeze(struct story *s, const char *kind, const char *target, bool thaw)
{
    Cs__Config__Freeze f = CS__CONFIG__FREEZE__INIT;
    char id[CS_UUID_TEXT];
    cs_entity_id("audit-test", kind, ORGANIZATION, target, id);
    f.id = id;
    f.organization_id = cs_field_text(ORGANIZATION);
    f.kind = cs_field_text(kind);
    f.target = cs_field_text(target);
    f.by = cs_field_text("ada");
    f.reason = cs_field_text("a laptop is gone");
    f.thawed = thaw;
    f.revision = ++s->freezes;
    config(s, CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE, id, f.revision, pack(s, &f.base));
}

void story_wait(struct story *s, int64_t ms)
{
    s->now_ms += ms;
}

/* One request while it is told. */
struct telling {
    const struct story_request *r;
    struct cs_bytes request;
    struct cs_bytes inspection;
    struct cs_bytes manifest_bytes;
    ProtobufCBinaryData manifest;
    ProtobufCBinaryData body_sha256;
    ProtobufCBinaryData request_sha256;
    struct cs_bytes body;
    ProtobufCBinaryData invitations[8];
    ProtobufCBinaryData decisions[8];
    char *approver_ids[8];
    char *decision_ids[8];
    struct cs_bytes authorization;
    struct cs_bytes bundle;
    bool listed;    /* a hash whose job and announcement carry the first bytes of its bundle: */
    size_t carried; /* so many */
    ProtobufCBinaryData evidence; /* the blob with the rest */
    struct cs_bytes made;         /* that its SigningCompleted carries */
    char job_id[CS_UUID_TEXT];
    uint64_t version; /* of the request, as the scheduler counts */
    char *completed;  /* id of the event */
};

static Cs__Common__Artifact artifact(struct story *s)
{
    Cs__Common__Artifact a = CS__COMMON__ARTIFACT__INIT;
    const bool made_up = s->artifact_sha256.ptr == NULL;
    a.sha256 = made_up ? sha(s, cs_bytes_str("the artifact")) : cs_field_data(s->artifact_sha256);
    a.size = made_up ? 12 : s->artifact_size;
    a.file_name = cs_field_text("hello.exe");
    a.blob = cs_field_text("");
    return a;
}

static void submit(struct story *s, struct telling *t)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__Principal p = CS__COMMON__PRINCIPAL__INIT;
    Cs__Commands__RequestSubmitted m = CS__COMMANDS__REQUEST_SUBMITTED__INIT;
    Cs__Common__Artifact a = artifact(s);
    Cs__Common__HashPayload hash = CS__COMMON__HASH_PAYLOAD__INIT;
    p.user_id = cs_field_text(SUBMITTER);
    p.is_ci = 1;
    p.token_id = cs_field_text(STORY_TOKEN);
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = cs_field_text(t->r->id);
    m.submitter = &p;
    m.project_id = cs_field_text(PROJECT);
    m.policy_id = cs_field_text(POLICY);
    m.policy_revision = s->policy_revision;
    if (t->r->hash) {
        hash.algorithm = CS__COMMON__HASH_PAYLOAD__ALGORITHM__ECDSA;
        hash.ecdsa_format = CS__COMMON__HASH_PAYLOAD__ECDSA_FORMAT__ASN1;
        hash.hash = sha(s, cs_bytes_str(t->r->id));
        m.hash = &hash;
    } else {
        m.configuration_id = cs_field_text(CONFIGURATION);
        m.configuration_revision = 1;
        m.artifact = &a;
    }
    t->request = emit(s, STORY_GATEWAY, "cs.commands", &m.base, &h, t->r->id, true);
    t->request_sha256 = sha(s, pack(s, &m.base));
}

static void inspect(struct story *s, struct telling *t)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__InspectionCompleted ic = CS__RESULTS__INSPECTION_COMPLETED__INIT;
    const Cs__Common__Artifact a = artifact(s);
    const ProtobufCBinaryData image = s->image_digest.ptr == NULL
                                          ? sha(s, cs_bytes_str("authenticode"))
                                          : cs_field_data(s->image_digest);
    Cs__Evidence__Manifest *m =
        t->r->manifest != NULL ? t->r->manifest : inspected_program(s->a, image);
    m->request_id = cs_field_text(t->r->id);
    m->artifact_sha256 = a.sha256;
    if (m->items[0]->sha256.len == 0)
        m->items[0]->sha256 = a.sha256;
    m->artifact_size = a.size;
    m->configuration_id = cs_field_text(CONFIGURATION);
    m->configuration_revision = 1;
    t->manifest_bytes = pack(s, &m->base);
    t->manifest = blob(s, t->manifest_bytes);
    ic.header = &h;
    ic.request_id = cs_field_text(t->r->id);
    ic.job_id = cs_field_text(t->r->id);
    ic.artifact_sha256 = a.sha256;
    ic.artifact_size = a.size;
    ic.manifest_sha256 = t->manifest;
    ic.items = (uint32_t)m->n_items;
    ic.to_be_signed = inspected_signed(m);
    ic.rules = m->rules;
    t->inspection = emit(s, STORY_SIGNER, "cs.results", &ic.base, &h, t->r->id, true);
}

static void make_body(struct story *s, struct telling *t)
{
    Cs__Evidence__AuthorizationBody b = CS__EVIDENCE__AUTHORIZATION_BODY__INIT;
    b.environment = cs_field_text("audit-test");
    b.organization_id = cs_field_text(ORGANIZATION);
    b.request_id = cs_field_text(t->r->id);
    b.artifact_sha256 = t->r->hash ? t->request_sha256 : artifact(s).sha256;
    b.manifest_sha256 = t->manifest;
    b.policy_id = cs_field_text(POLICY);
    b.policy_revision = s->policy_revision;
    b.policy_sha256 = sha(s, s->policy_body);
    b.certificate_id = cs_field_text(CERTIFICATE);
    b.certificate_sha256 = cs_field_data(cs_bytes(s->certificate_sha256, 32));
    b.key_spki_sha256 = cs_field_data(cs_bytes(s->spki_sha256, 32));
    b.pool = cs_field_text("default");
    b.expires_at_ms = s->now_ms + 2LL * 86400000;
    b.round = 1;
    b.request_sha256 = t->request_sha256;
    t->body = pack(s, &b.base);
    t->body_sha256 = sha(s, t->body);
}

static struct cs_bytes invite(struct story *s, const struct telling *t, unsigned i,
                              const char *invitation_id)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Notices__InvitationCreated m = CS__NOTICES__INVITATION_CREATED__INIT;
    const ProtobufCBinaryData proof = sha(s, cs_bytes_str(invitation_id));
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = cs_field_text(t->r->id);
    m.invitation_id = cs_field_text(invitation_id);
    m.approver_id = cs_arena_printf(s->a, APPROVER, i);
    m.authorization_sha256 = t->body_sha256;
    m.view_token_sha256 = sha(s, cs_bytes_str("view"));
    m.approve_proof_sha256 = sha(s, cs_bytes(proof.data, proof.len));
    m.deny_proof_sha256 = sha(s, cs_bytes_str("deny"));
    m.expires_at_ms = s->now_ms + (t->r->late_votes ? 1000 : 86400000);
    m.generation = 1;
    return emit(s, STORY_NOTIFIER, "cs.notices", &m.base, &h, t->r->id, true);
}

static struct cs_bytes decide(struct story *s, const struct telling *t, const char *invitation_id,
                              char **event_id)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__DecisionSubmitted m = CS__COMMANDS__DECISION_SUBMITTED__INIT;
    Cs__Commands__Factor f = CS__COMMANDS__FACTOR__INIT;
    Cs__Commands__Factor *factors[] = {&f};
    Cs__Commands__EmailTokenFactor e = CS__COMMANDS__EMAIL_TOKEN_FACTOR__INIT;
    e.invitation_id = cs_field_text(invitation_id);
    e.view_token_sha256 = sha(s, cs_bytes_str("view"));
    e.proof = sha(s, cs_bytes_str(invitation_id));
    f.kind_case = CS__COMMANDS__FACTOR__KIND_EMAIL_TOKEN;
    f.email_token = &e;
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = cs_field_text(t->r->id);
    m.n_factors = 1;
    m.factors = factors;
    m.authorization_sha256 = t->body_sha256;
    const struct cs_bytes made = emit(s, STORY_GATEWAY, "cs.commands", &m.base, &h, t->r->id, true);
    *event_id = h.event_id;
    return made;
}

static void approve(struct story *s, struct telling *t)
{
    for (unsigned i = 0; i < t->r->approvals && i < 8; i++) {
        char *id = cs_arena_alloc(s->a, CS_UUID_TEXT);
        cs_uuid_random(id);
        t->invitations[i] = cs_field_data(invite(s, t, i, id));
        story_wait(s, t->r->late_votes ? 2000 : 0);
        t->approver_ids[i] = cs_arena_printf(s->a, APPROVER, i);
        t->decisions[i] = cs_field_data(decide(s, t, id, &t->decision_ids[i]));
    }
}

static void ground(const struct story *s, struct telling *t, Cs__Evidence__EvidenceBundle *b)
{
    const size_t votes = t->r->leave_out_votes ? 0 : t->r->approvals;
    b->request = cs_field_data(t->request);
    b->inspection = cs_field_data(t->inspection);
    b->n_invitations = votes;
    b->invitations = t->invitations;
    b->n_decisions = votes;
    b->decisions = t->decisions;
    b->policy = cs_field_data(s->policy_envelope);
    b->certificate = cs_field_data(s->certificate_envelope);
}

static void authorize(struct story *s, struct telling *t)
{
    Cs__Evidence__EvidenceBundle grounds = CS__EVIDENCE__EVIDENCE_BUNDLE__INIT;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Events__RequestAuthorized m = CS__EVENTS__REQUEST_AUTHORIZED__INIT;
    const enum story_role by = t->r->authorizer == 0 ? STORY_SCHEDULER : t->r->authorizer;
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = cs_field_text(t->r->id);
    m.authorization_body = cs_field_data(t->body);
    m.signing_time_ms = s->now_ms;
    ground(s, t, &grounds);
    m.n_approver_ids = m.n_decision_event_ids = grounds.n_decisions;
    m.approver_ids = t->approver_ids;
    m.decision_event_ids = t->decision_ids;
    m.grounds_sha256 = sha(s, pack(s, &grounds.base));
    h.aggregate_sequence = t->version;
    t->authorization = emit(s, by, "cs.events", &m.base, &h, t->r->id, !t->r->forget_authorization);
}

static void bundle(struct story *s, struct telling *t)
{
    Cs__Evidence__EvidenceBundle b = CS__EVIDENCE__EVIDENCE_BUNDLE__INIT;
    ground(s, t, &b);
    b.authorization = cs_field_data(t->authorization);
    t->bundle = pack(s, &b.base);
    b.policy = b.certificate = (ProtobufCBinaryData){0};
    t->carried = t->listed ? pack(s, &b.base).len : 0;
    t->evidence = blob(s, cs_bytes(t->bundle.ptr + t->carried, t->bundle.len - t->carried));
}

static void dispatch(struct story *s, struct telling *t)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Jobs__SigningJob m = CS__JOBS__SIGNING_JOB__INIT;
    cs_event_id_derive(t->r->id, "SigningJob", 1, t->job_id);
    m.header = &h;
    m.job_id = t->job_id;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = cs_field_text(t->r->id);
    m.evidence_sha256 = sha(s, t->bundle);
    if (t->listed) {
        m.evidence = cs_field_data(cs_bytes(t->bundle.ptr, t->carried));
        m.shared_evidence_sha256 = t->evidence;
    }
    m.authorization_sha256 = t->body_sha256;
    m.pool = cs_field_text("default");
    m.lane = cs_field_text("normal");
    h.aggregate_sequence = t->version;
    h.min_reader_version = t->r->manifest == NULL ? 1 : t->r->manifest->rules + 1;
    emit(s, STORY_SCHEDULER, "cs.jobs.default.normal", &m.base, &h, t->r->id, true);
}

static void use_key(struct story *s, const struct telling *t)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__SigningStarted st = CS__RESULTS__SIGNING_STARTED__INIT;
    Cs__Results__SignatureMade m = CS__RESULTS__SIGNATURE_MADE__INIT;
    s->uses += 1 + t->r->skip_uses;
    st.header = m.header = &h;
    st.request_id = m.request_id = cs_field_text(t->r->id);
    st.job_id = m.job_id = cs_field_text(t->job_id);
    st.item_id = m.item_id = cs_field_text("0");
    st.authorization_sha256 = t->body_sha256;
    st.key_spki_sha256 = m.key_spki_sha256 = cs_field_data(cs_bytes(s->spki_sha256, 32));
    st.use_number = m.use_number = s->uses;
    st.keyd_boot_id = m.keyd_boot_id = s->boots[STORY_KEYD];
    st.evidence_sha256 = t->evidence;
    m.signature_sha256 = sha(s, cs_bytes_str("signature"));
    if (t->r->other_item)
        st.item_id = m.item_id = cs_field_text("1");
    if (!t->r->forget_announcement)
        emit(s, STORY_KEYD, "cs.results", &st.base, &h, t->r->id, true);
    if (t->r->while_signing != NULL)
        t->r->while_signing(s);
    story_wait(s, t->r->hsm_ms);
    if (t->r->lease_left_ms != 0) {
        h.schema_version = 7;
        m.lease_expires_at_ms = s->now_ms + t->r->lease_left_ms;
    }
    emit(s, STORY_KEYD, "cs.results", &m.base, &h, t->r->id, true);
    if (t->r->use_twice) {
        st.job_id = cs_field_text(PROJECT);
        emit(s, STORY_KEYD, "cs.results", &st.base, &h, t->r->id, true);
    }
}

static void complete(struct story *s, struct telling *t)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__SigningCompleted m = CS__RESULTS__SIGNING_COMPLETED__INIT;
    Cs__Common__Artifact a = artifact(s);
    m.header = &h;
    m.request_id = cs_field_text(t->r->id);
    m.job_id = cs_field_text(t->job_id);
    m.signed_artifact = &a;
    m.made = cs_field_data(t->made);
    emit(s, STORY_SIGNER, "cs.results", &m.base, &h, t->r->id, true);
    t->completed = h.event_id;
}

static void change_state(struct story *s, struct telling *t, Cs__Events__State before,
                         Cs__Events__State after)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Events__RequestStateChanged m = CS__EVENTS__REQUEST_STATE_CHANGED__INIT;
    Cs__Common__Artifact a = artifact(s);
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = cs_field_text(t->r->id);
    m.project_id = cs_field_text(PROJECT);
    m.policy_id = cs_field_text(POLICY);
    m.previous = before;
    m.state = after;
    m.artifact = &a;
    h.aggregate_sequence = ++t->version;
    if (after == CS__EVENTS__STATE__STATE_COMPLETED)
        h.cause_event_id = t->completed;
    emit(s, STORY_SCHEDULER, "cs.events", &m.base, &h, t->r->id, true);
}

/* From the submission to the signers. */
static void ask(struct story *s, struct telling *t)
{
    submit(s, t);
    change_state(s, t, CS__EVENTS__STATE__STATE_RECEIVED, CS__EVENTS__STATE__STATE_INSPECTING);
    if (!t->r->hash)
        inspect(s, t);
    make_body(s, t);
    approve(s, t);
    authorize(s, t);
    bundle(s, t);
    change_state(s, t, CS__EVENTS__STATE__STATE_INSPECTING, CS__EVENTS__STATE__STATE_QUEUED);
    dispatch(s, t);
}

static void end(struct story *s, struct telling *t)
{
    complete(s, t);
    change_state(s, t, CS__EVENTS__STATE__STATE_SIGNING, CS__EVENTS__STATE__STATE_COMPLETED);
    if (t->r->second_final)
        change_state(s, t, CS__EVENTS__STATE__STATE_SIGNING, CS__EVENTS__STATE__STATE_DENIED);
}

void story_sign(struct story *s, const struct story_request *r)
{
    struct telling t = {.r = r};
    if (r->manifest != NULL) {
        story_sign_together(s, r, 1);
        return;
    }
    ask(s, &t);
    if (!r->forget_use)
        use_key(s, &t);
    end(s, &t);
}

void story_sign_together(struct story *s, const struct story_request *r, size_t n)
{
    struct telling t[TOGETHER] = {0};
    struct announced_job jobs[TOGETHER];
    assert_true(n <= TOGETHER);
    for (size_t i = 0; i < n; i++) {
        t[i].r = &r[i];
        t[i].listed = r[i].hash;
        ask(s, &t[i]);
        jobs[i] = (struct announced_job){.r = &r[i],
                                         .job_id = t[i].job_id,
                                         .bundle = t[i].bundle,
                                         .carried = t[i].carried,
                                         .manifest = t[i].manifest_bytes};
    }
    if (!r->forget_use)
        t[0].made = announced_uses(s, jobs, n);
    for (size_t i = 0; i < n; i++)
        end(s, &t[i]);
}

void story_garbage(struct story *s, bool quarantined)
{
    Cs__Audit__Quarantined m = CS__AUDIT__QUARANTINED__INIT;
    append(s, "cs.events", 1, "x", cs_bytes_str("not an envelope"));
    m.topic = cs_field_text("cs.events");
    m.partition = 1;
    m.offset = s->records[s->n - 1].offset;
    m.reader = cs_field_text("notifier");
    if (quarantined)
        append(s, "cs.quarantine", 0, "x", pack(s, &m.base));
}

void story_quarantine(struct story *s, struct cs_bytes entry)
{
    append(s, "cs.quarantine", 0, "scheduler", entry);
}

void story_alarm(struct story *s)
{
    Cs__Audit__Quarantined m = CS__AUDIT__QUARANTINED__INIT;
    m.topic = cs_field_text("cs.results");
    m.partition = -1;
    m.offset = -1;
    m.reader = cs_field_text("auditor");
    m.code = cs_field_text("audit.unlogged_use");
    m.reason = cs_field_text("the token counted a use more");
    append(s, "cs.quarantine", 0, "*", pack(s, &m.base));
}

void story_lose(struct story *s, size_t i)
{
    s->records[i].key = cs_bytes_str(CS_PADDING);
    s->records[i].value = cs_bytes(NULL, 0);
}

static void declare(struct story *s, const struct cs_buf *text, const char *code,
                    enum story_role role)
{
    struct cs_err err = {0};
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    Cs__Audit__Quarantined m = CS__AUDIT__QUARANTINED__INIT;
    assert_ok(cs_note_sign("countersign/audit-test", s->keys[role], cs_buf_view(text), &note, &err),
              &err);
    m.topic = cs_field_text("cs.audit");
    m.partition = -1;
    m.offset = -1;
    m.reader = cs_field_text("auditor");
    m.code = cs_field_text(code);
    m.reason = cs_field_text("it is lost");
    m.at_ms = s->now_ms;
    m.value = cs_field_data(cs_buf_view(&note));
    append(s, "cs.quarantine", 0, "auditor", pack(s, &m.base));
}

void story_declare_missing(struct story *s, const char *name, enum story_role role)
{
    struct cs_lost_evidence m;
    struct cs_err err = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(1000);
    assert_ok(cs_strf(m.sha256, sizeof(m.sha256), &err, "%s", name + 8), &err);
    assert_ok(cs_lost_evidence_add(&text, &m, &err), &err);
    declare(s, &text, CS_LOST_EVIDENCE, role);
}

void story_declare_lost(struct story *s, size_t i, enum story_role role)
{
    struct cs_err err = {0};
    struct cs_declared_loss range = {.partition = s->records[i].partition,
                                     .first = s->records[i].offset,
                                     .last = s->records[i].offset};
    CS_AUTO_BUF text = CS_BUF_INIT(1000);
    assert_ok(cs_strf(range.topic, sizeof(range.topic), &err, "%s", s->records[i].topic), &err);
    assert_ok(cs_declared_loss_add(&text, &range, &err), &err);
    declare(s, &text, CS_DECLARED_LOSS, role);
}

void story_repeat(struct story *s, size_t i)
{
    const struct cs_record *r = &s->records[i];
    append(s, r->topic, r->partition, (const char *)r->key.ptr, r->value);
}

void story_drop(struct story *s, size_t i)
{
    memmove(&s->records[i], &s->records[i + 1], (s->n - i - 1) * sizeof(s->records[0]));
    s->n--;
}

void story_remove(struct story *s, size_t i)
{
    const struct cs_record gone = s->records[i];
    story_drop(s, i);
    for (size_t k = i; k < s->n; k++) {
        if (s->records[k].partition == gone.partition &&
            strcmp(s->records[k].topic, gone.topic) == 0)
            s->records[k].offset--;
    }
}

size_t story_find(const struct story *s, const char *type, size_t from)
{
    for (size_t i = from; i < s->n; i++) {
        struct cs_raw_envelope raw;
        if (cs_envelope_parse(s->records[i].value, 0, s->a, &raw, NULL) == CS_OK &&
            strcmp(raw.type, type) == 0)
            return i;
    }
    fail_msg("the story has no %s", type);
    return 0;
}

static void write_root(const struct story *s, const char *directory)
{
    char path[300];
    struct cs_err err = {0};
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/root.pub", directory), &err);
    assert_ok(cs_file_write_atomic(path, s->root_text, strlen(s->root_text), 0644, &err), &err);
}

void story_write(const struct story *s, const char *directory, size_t batch)
{
    char path[300];
    struct cs_err err = {0};
    CS_AUTO(store) store = NULL;
    write_root(s, directory);
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/log", directory), &err);
    assert_ok(store_open(path, "countersign/audit-test", s->keys[STORY_AUDITOR], &store, &err),
              &err);
    for (size_t i = 0; i < s->n_blobs; i++)
        assert_ok(store_put(store, s->blobs[i].name, s->blobs[i].bytes, &err), &err);
    for (size_t i = store_state(store)->size; i < s->n; i++) {
        struct cs_bytes entry;
        assert_ok(cs_log_entry_encode(&s->records[i], s->a, &entry, &err), &err);
        assert_ok(store_add(store, entry, &err), &err);
        if (batch > 0 && (i + 1) % batch == 0)
            assert_ok(store_commit(store, &err), &err);
    }
    assert_ok(store_commit(store, &err), &err);
}
