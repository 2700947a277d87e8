/* Builds trust registries for tests; see registry.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "registry.h"

#include "codec/field.h"
#include "harness/harness.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "trust/trust.h"

#include "proto/config.pb-c.h"

#include <cmocka.h>
#include <stdio.h>

struct registry *registry_new(void)
{
    struct cs_err err = {0};
    CS_AUTO_BUF line = CS_BUF_INIT(512);
    struct registry *t = cs_calloc(1, sizeof(*t));
    assert_non_null(t);
    t->a = cs_arena_new(16 << 20);
    t->root = cs_signing_key_generate();
    harness_tmpdir(t->dir, sizeof(t->dir));
    snprintf(t->root_path, sizeof(t->root_path), "%s/root.pub", t->dir);
    snprintf(t->path, sizeof(t->path), "%s/registry.bin", t->dir);
    cs__trust__registry__init(&t->r);
    t->r.environment = cs_field_text("unit");
    t->r.whole_evidence_from_ms = 1;
    t->r.service_keys = t->services;
    t->r.administrator_keys = t->administrators;
    t->r.pool_floors = t->floors;
    assert_ok(cs_trust_root_format("unit", cs_signing_key_public(t->root), &line, &err), &err);
    assert_ok(cs_file_write_atomic(t->root_path, line.ptr, line.len, 0644, &err), &err);
    return t;
}

void registry_free(struct registry *t)
{
    harness_tmpdir_remove(t->dir);
    cs_signing_key_free(t->root);
    cs_arena_free(t->a);
    cs_free(t);
}

static ProtobufCBinaryData public_key(struct registry *t, const struct cs_signing_key *key)
{
    return (ProtobufCBinaryData){
        .data = cs_arena_memdup(t->a, cs_signing_key_public(key), CS_ED25519_PUBLIC),
        .len = CS_ED25519_PUBLIC};
}

Cs__Trust__ServiceKey *registry_service(struct registry *t, const struct cs_signing_key *key,
                                        const char *role, const char *pool)
{
    Cs__Trust__ServiceKey *k = cs_arena_alloc(t->a, sizeof(*k));
    cs__trust__service_key__init(k);
    k->key_id = cs_arena_strdup(t->a, cs_signing_key_id(key));
    k->public_key = public_key(t, key);
    k->role = cs_field_text(role);
    k->pool = cs_field_text(pool);
    t->services[t->r.n_service_keys++] = k;
    return k;
}

Cs__Trust__AdministratorKey *registry_administrator(struct registry *t,
                                                    const struct cs_signing_key *key,
                                                    const char *name, const char *organization)
{
    Cs__Trust__AdministratorKey *k = cs_arena_alloc(t->a, sizeof(*k));
    cs__trust__administrator_key__init(k);
    k->key_id = cs_arena_strdup(t->a, cs_signing_key_id(key));
    k->public_key = public_key(t, key);
    k->name = cs_field_text(name);
    k->organization_id = cs_field_text(organization);
    t->administrators[t->r.n_administrator_keys++] = k;
    return k;
}

static struct cs_bytes seal(struct registry *t, const struct cs_signing_key *key,
                            ProtobufCMessage *m)
{
    struct cs_err err = {0};
    struct cs_bytes bytes;
    struct cs_bytes envelope;
    assert_ok(cs_message_pack(m, t->a, &bytes, &err), &err);
    const struct cs_payload p = {.type = m->descriptor->name, .bytes = bytes};
    assert_ok(cs_envelope_seal(key, &p, 1, t->a, &envelope, &err), &err);
    return envelope;
}

struct cs_bytes registry_seal(struct registry *t, const struct cs_signing_key *key)
{
    return seal(t, key != NULL ? key : t->root, &t->r.base);
}

void registry_put(struct registry *t, struct cs_bytes envelope)
{
    struct cs_err err = {0};
    assert_ok(cs_file_write_atomic(t->path, envelope.ptr, envelope.len, 0644, &err), &err);
}

void registry_write(struct registry *t)
{
    t->r.version++;
    t->r.created_at_ms = cs_now_ms();
    registry_put(t, registry_seal(t, NULL));
}

struct cs_bytes registry_event(struct registry *t, const struct cs_signing_key *key, int64_t at_ms)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__RegistryPublished m = CS__CONFIG__REGISTRY_PUBLISHED__INIT;
    char id[CS_UUID_TEXT];
    cs_uuid_random(id);
    h.event_id = id;
    h.event_type = cs_field_text("cs.config.RegistryPublished");
    h.environment = cs_field_text("unit");
    h.topic = cs_field_text("cs.config");
    h.occurred_at_ms = at_ms;
    m.header = &h;
    return seal(t, key, &m.base);
}
