/* Loads the registry under the root key; see trust.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/trust.h"

#include "base/arena.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "trust/ownership.h"
#include "trust/registry_record.h"

#include "proto/trust.pb-c.h"

#include <stdatomic.h>
#include <string.h>

enum { REGISTRY_ARENA = 1 << 20 };
static const char root_head[] = "countersign-trust-root:v1:";

struct cs_trust {
    atomic_uint holders;
    struct cs_arena *arena;
    struct cs_bytes root_text;
    struct cs_bytes envelope;
    const Cs__Trust__Registry *registry;
};

struct cs_trust *cs_trust_ref(struct cs_trust *t)
{
    atomic_fetch_add(&t->holders, 1);
    return t;
}

void cs_trust_free(struct cs_trust *t)
{
    if (t == NULL || atomic_fetch_sub(&t->holders, 1) != 1)
        return;
    cs_arena_free(t->arena);
    cs_free(t);
}

void cs_trust_freep(struct cs_trust **t)
{
    cs_trust_free(*t);
    *t = NULL;
}

enum cs_rc cs_trust_root_format(const char *environment,
                                const uint8_t public_key[CS_ED25519_PUBLIC], struct cs_buf *out,
                                struct cs_err *err)
{
    if (!cs_slug_valid(environment))
        return cs_err_code(
            err, CS_INVALID, "trust.malformed",
            "invalid environment name '%s': use 1 to 100 characters from a-z 0-9 . _ -",
            environment);
    CS_AUTO_STR key = cs_base64url_encode(public_key, CS_ED25519_PUBLIC);
    if (key == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return cs_buf_addf(out, err, "%s%s:%s\n", root_head, environment, key);
}

struct root {
    char environment[101];
    uint8_t public_key[CS_ED25519_PUBLIC];
};

static enum cs_rc parse_root(struct cs_bytes text, struct root *out, struct cs_err *err)
{
    char line[512];
    CS_AUTO_BUF raw = CS_BUF_INIT(256);
    if (text.len >= sizeof(line))
        return cs_err_code(err, CS_INVALID, "trust.malformed", "too long to be a trust root file");
    memcpy(line, text.ptr, text.len);
    line[text.len] = '\0';
    line[strcspn(line, "\r\n")] = '\0';
    const size_t head = sizeof(root_head) - 1;
    char *colon = strrchr(line, ':');
    if (!cs_str_starts(line, root_head) || colon == NULL || colon < line + head)
        return cs_err_code(err, CS_INVALID, "trust.malformed",
                           "not a trust root file: it must start with '%s'", root_head);
    *colon = '\0';
    CS_TRY(cs_strf(out->environment, sizeof(out->environment), err, "%s", line + head));
    CS_TRY(cs_base64url_decode(colon + 1, strlen(colon + 1), &raw, err));
    if (raw.len != sizeof(out->public_key))
        return cs_err_code(err, CS_INVALID, "trust.malformed",
                           "the root key has %zu bytes; expected 32", raw.len);
    memcpy(out->public_key, raw.ptr, raw.len);
    return CS_OK;
}

static enum cs_rc check_keys(const Cs__Trust__Registry *r, struct cs_err *err)
{
    for (size_t i = 0; i < r->n_service_keys; i++) {
        const Cs__Trust__ServiceKey *k = r->service_keys[i];
        char id[CS_KEY_ID];
        if (k->public_key.len != CS_ED25519_PUBLIC || cs_role_parse(k->role) == CS_ROLE_NONE)
            return cs_err_code(err, CS_INVALID, "trust.malformed",
                               "service key %zu in the trust registry is malformed", i);
        cs_key_id(k->public_key.data, id);
        if (strcmp(id, k->key_id) != 0)
            return cs_err_code(err, CS_INVALID, "trust.malformed",
                               "the ID of service key %s does not match its public key", k->key_id);
    }
    for (size_t i = 0; i < r->n_administrator_keys; i++) {
        const Cs__Trust__AdministratorKey *k = r->administrator_keys[i];
        char id[CS_KEY_ID];
        if (k->public_key.len != CS_ED25519_PUBLIC)
            return cs_err_code(err, CS_INVALID, "trust.malformed",
                               "administrator key %zu in the trust registry is malformed", i);
        cs_key_id(k->public_key.data, id);
        if (strcmp(id, k->key_id) != 0)
            return cs_err_code(err, CS_INVALID, "trust.malformed",
                               "the ID of administrator key %.32s does not match its public key",
                               k->key_id);
    }
    return CS_OK;
}

static enum cs_rc open_registry(struct cs_trust *t, const struct root *root, struct cs_err *err)
{
    struct cs_raw_envelope raw;
    ProtobufCMessage *m = NULL;
    CS_TRY(cs_envelope_parse(t->envelope, 0, t->arena, &raw, err));
    if (strcmp(raw.type, CS_REGISTRY_TYPE) != 0)
        return cs_err_code(err, CS_INVALID, "trust.malformed",
                           "expected a trust registry, but found '%s'", raw.type);
    if (CS_GUARD("registry-signature") && !cs_envelope_check(&raw, root->public_key))
        return cs_err_code(err, CS_DENIED, "trust.bad_signature",
                           "the trust registry is not signed by this root key");
    CS_TRY(cs_message_unpack(&cs__trust__registry__descriptor, raw.payload, t->arena, &m, err));
    t->registry = (const Cs__Trust__Registry *)m;
    if (strcmp(t->registry->environment, root->environment) != 0)
        return cs_err_code(
            err, CS_INVALID, "trust.other_environment",
            "the trust registry is for environment '%s', but the trust root is for '%s'",
            t->registry->environment, root->environment);
    return check_keys(t->registry, err);
}

enum cs_rc cs_trust_parse(struct cs_bytes root_text, struct cs_bytes registry_envelope,
                          struct cs_trust **out, struct cs_err *err)
{
    struct root root;
    CS_AUTO(cs_trust) t = cs_calloc(1, sizeof(*t));
    if (t != NULL)
        atomic_init(&t->holders, 1);
    CS_TRY(parse_root(root_text, &root, err));
    if (t == NULL || (t->arena = cs_arena_new(REGISTRY_ARENA)) == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for the registry");
    const void *copy = cs_arena_memdup(t->arena, registry_envelope.ptr, registry_envelope.len);
    const void *text = cs_arena_memdup(t->arena, root_text.ptr, root_text.len);
    if (copy == NULL || text == NULL)
        return cs_err_code(err, CS_LIMIT, "trust.malformed", "the trust registry is too large");
    t->envelope = cs_bytes(copy, registry_envelope.len);
    t->root_text = cs_bytes(text, root_text.len);
    CS_TRY(open_registry(t, &root, err));
    *out = CS_STEAL(t);
    return CS_OK;
}

enum cs_rc cs_trust_parse_other(const struct cs_trust *t, struct cs_bytes registry_envelope,
                                struct cs_trust **out, struct cs_err *err)
{
    return cs_trust_parse(t->root_text, registry_envelope, out, err);
}

enum cs_rc cs_trust_load(const char *root_path, const char *registry_path, struct cs_trust **out,
                         struct cs_err *err)
{
    CS_AUTO_BUF root = CS_BUF_INIT(4096);
    CS_AUTO_BUF registry = CS_BUF_INIT(CS_ENVELOPE_MAX);
    CS_TRY(cs_file_read(root_path, &root, err));
    CS_TRY(cs_file_read(registry_path, &registry, err));
    if (cs_trust_parse(cs_buf_view(&root), cs_buf_view(&registry), out, err) != CS_OK)
        return cs_err_wrap(err, "%s", registry_path);
    return CS_OK;
}

const char *cs_trust_environment(const struct cs_trust *t)
{
    return t->registry->environment;
}

uint64_t cs_trust_version(const struct cs_trust *t)
{
    return t->registry->version;
}

uint64_t cs_trust_least(const struct cs_trust *t)
{
    return t->registry->whole_evidence_from_ms == 0 ? 0 : t->registry->version;
}

enum cs_rc cs_trust_not_older(const struct cs_trust *t, uint64_t published, struct cs_err *err)
{
    if (published <= cs_trust_version(t))
        return CS_OK;
    return cs_err_code(err, CS_DENIED, "trust.older",
                       "the local trust registry has version %llu, but version %llu was published; "
                       "copy the newest registry.bin to this machine",
                       (unsigned long long)cs_trust_version(t), (unsigned long long)published);
}

int64_t cs_trust_whole_evidence_from_ms(const struct cs_trust *t)
{
    return t->registry->whole_evidence_from_ms;
}

int64_t cs_trust_created_at_ms(const struct cs_trust *t)
{
    return t->registry->created_at_ms;
}

struct cs_bytes cs_trust_registry_envelope(const struct cs_trust *t)
{
    return t->envelope;
}

const Cs__Trust__Registry *cs_trust_registry(const struct cs_trust *t)
{
    return t->registry;
}

struct validity {
    int64_t not_before_ms;
    int64_t not_after_ms;
    int64_t revoked_at_ms;
};

static enum cs_rc check_validity(const char *key_id, const struct validity *v, int64_t at_ms,
                                 struct cs_err *err)
{
    if (v->revoked_at_ms != 0 && at_ms >= v->revoked_at_ms)
        return cs_err_code(err, CS_DENIED, "trust.revoked_key", "key %s was revoked", key_id);
    if (at_ms < v->not_before_ms || (v->not_after_ms != 0 && at_ms >= v->not_after_ms))
        return cs_err_code(err, CS_DENIED, "trust.expired_key",
                           "key %s was not valid at the time of the event", key_id);
    return CS_OK;
}

static void service_key_value(const Cs__Trust__ServiceKey *k, struct cs_trust_key *out)
{
    *out = (struct cs_trust_key){.role = cs_role_parse(k->role),
                                 .pool = k->pool,
                                 .organization = "",
                                 .name = k->role,
                                 .revoked_at_ms = k->revoked_at_ms};
    memcpy(out->public_key, k->public_key.data, sizeof(out->public_key));
}

bool cs_trust_service_key_at(const struct cs_trust *t, size_t i, struct cs_trust_key *out)
{
    if (i >= t->registry->n_service_keys)
        return false;
    service_key_value(t->registry->service_keys[i], out);
    return true;
}

enum cs_rc cs_trust_service_key(const struct cs_trust *t, const char *key_id, int64_t at_ms,
                                struct cs_trust_key *out, struct cs_err *err)
{
    for (size_t i = 0; i < t->registry->n_service_keys; i++) {
        const Cs__Trust__ServiceKey *k = t->registry->service_keys[i];
        if (strcmp(k->key_id, key_id) != 0)
            continue;
        const struct validity v = {k->not_before_ms, k->not_after_ms, k->revoked_at_ms};
        CS_TRY(check_validity(key_id, &v, at_ms, err));
        service_key_value(k, out);
        return CS_OK;
    }
    return cs_err_code(err, CS_DENIED, "trust.unknown_key",
                       "key %.32s is not in the trust registry", key_id);
}

enum cs_rc cs_trust_administrator_key(const struct cs_trust *t, const char *key_id, int64_t at_ms,
                                      struct cs_trust_key *out, struct cs_err *err)
{
    for (size_t i = 0; i < t->registry->n_administrator_keys; i++) {
        const Cs__Trust__AdministratorKey *k = t->registry->administrator_keys[i];
        if (strcmp(k->key_id, key_id) != 0)
            continue;
        const struct validity v = {k->not_before_ms, k->not_after_ms, k->revoked_at_ms};
        CS_TRY(check_validity(key_id, &v, at_ms, err));
        *out = (struct cs_trust_key){.role = CS_ROLE_NONE,
                                     .pool = "",
                                     .organization = k->organization_id,
                                     .name = k->name,
                                     .revoked_at_ms = k->revoked_at_ms};
        memcpy(out->public_key, k->public_key.data, sizeof(out->public_key));
        return CS_OK;
    }
    return cs_err_code(err, CS_DENIED, "trust.unknown_key",
                       "administrator key %.32s is not in the trust registry", key_id);
}

struct cs_floor cs_floor_of(const Cs__Trust__Floor *f)
{
    if (f == NULL)
        return (struct cs_floor){.min_quorum = ~0U,
                                 .min_assurance = CS__TRUST__ASSURANCE__ASSURANCE_PASSKEY,
                                 .administrator_signatures = ~0U};
    return (struct cs_floor){.min_quorum = f->min_quorum,
                             .min_assurance = (int)f->min_assurance,
                             .hash_signing_allowed = f->hash_signing_allowed != 0,
                             .administrator_signatures = f->administrator_signatures,
                             .uses_per_hour = f->uses_per_hour};
}

enum cs_rc cs_trust_floor(const struct cs_trust *t, const char *organization_id, const char *pool,
                          struct cs_bytes spki_sha256, struct cs_floor *out, struct cs_err *err)
{
    const Cs__Trust__KeyAssignment *assigned = cs_key_assignment(t->registry, spki_sha256);
    const bool shared = assigned != NULL && assigned->n_organization_ids > 1;
    for (size_t i = 0; i < t->registry->n_key_floors; i++) {
        const Cs__Trust__KeyFloor *k = t->registry->key_floors[i];
        if (!cs_bytes_eq(cs_bytes(k->spki_sha256.data, k->spki_sha256.len), spki_sha256))
            continue;
        if (CS_GUARD("floor-organization") && strcmp(k->organization_id, organization_id) != 0 &&
            !cs_key_assigned_to(assigned, organization_id))
            return cs_err_code(err, CS_DENIED, "trust.other_organization",
                               "signing key '%s' belongs to another organization", k->label);
        *out = cs_floor_of(k->floor);
        out->shared = shared;
        return CS_OK;
    }
    for (size_t i = 0; i < t->registry->n_pool_floors; i++) {
        if (strcmp(t->registry->pool_floors[i]->pool, pool) == 0) {
            *out = cs_floor_of(t->registry->pool_floors[i]->floor);
            out->shared = shared;
            return CS_OK;
        }
    }
    return cs_err_code(err, CS_DENIED, "trust.no_floor",
                       "neither the key nor the pool '%s' has a minimum key policy; set one with "
                       "'countersign trust floor'",
                       pool);
}
