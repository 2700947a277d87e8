/* Validates freezes and thaws; see freeze.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "evidence/freeze.h"

#include "base/guard.h"
#include "base/hex.h"
#include "base/uuid.h"
#include "crypto/hash.h"
#include "evidence/evidence.h"
#include "evidence/protection.h"
#include "evidence/thaw_scope.h"
#include "model/ids.h"

#include "proto/config.pb-c.h"

#include <string.h>

bool cs_key_protected(const struct cs_trust *trust, const char *organization_id,
                      const struct cs_frozen_key *key)
{
    struct cs_floor f;
    if (cs_trust_floor(trust, organization_id, key->pool, key->spki_sha256, &f, NULL) != CS_OK)
        return true;
    return cs_floor_protects(&f);
}

unsigned cs_thaw_signatures(const struct cs_trust *trust, const char *organization_id,
                            const struct cs_frozen_key *keys, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        if (cs_key_protected(trust, organization_id, &keys[i]))
            return CS_THAW_SIGNATURES;
    }
    return 0;
}

static bool is_digest(const char *text)
{
    size_t n = strspn(text, "0123456789abcdef");
    return n == 2 * (size_t)CS_SHA256_SIZE && text[n] == '\0';
}

bool cs_freeze_well_formed(const Cs__Config__Freeze *f)
{
    static const char *const kinds[] = {"policy", "project", "organization", "token"};
    if (strcmp(f->kind, "key") == 0)
        return is_digest(f->target);
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        if (strcmp(f->kind, kinds[i]) == 0)
            return cs_uuid_valid(f->target);
    }
    return false;
}

unsigned cs_freeze_signatures(const struct cs_trust *trust, const struct cs_thaw_scope *reach,
                              const Cs__Config__Freeze *f)
{
    uint8_t spki[CS_SHA256_SIZE];
    struct cs_floor own;
    struct cs_err why = {0};
    if (strcmp(f->kind, "key") != 0)
        return cs_thaw_scope_signatures(reach, trust, f);
    if (cs_hex_decode(f->target, spki, sizeof(spki), NULL) != CS_OK)
        return CS_THAW_SIGNATURES;
    if (cs_trust_floor(trust, f->organization_id, "", cs_bytes(spki, sizeof(spki)), &own, &why) ==
        CS_OK)
        return cs_floor_protects(&own) ? CS_THAW_SIGNATURES : 0;
    if (strcmp(why.code, "trust.no_floor") != 0)
        return CS_THAW_SIGNATURES;
    /* The key has its pool's minimum. A freeze does not name the pool, because the gateway could
     * name any. The policies' history does, and the gateway can only add to it. */
    if (cs_thaw_scope_covers(reach, f))
        return cs_thaw_scope_signatures(reach, trust, f);
    return cs_pools_all_standard(cs_trust_registry(trust)) ? 0 : CS_THAW_SIGNATURES;
}

/* Checks that the id is the one derived from the target. Each target has one freeze, so a
 * revision with another target's id would replace that target's freeze. */
static bool has_matching_id(const struct cs_trust *trust, const Cs__Config__ConfigChanged *m,
                            const Cs__Config__Freeze *f)
{
    char id[CS_UUID_TEXT];
    if (!cs_freeze_well_formed(f) || strcmp(f->id, m->entity_id) != 0 ||
        f->revision != m->revision || strcmp(f->organization_id, m->organization_id) != 0)
        return false;
    cs_entity_id(cs_trust_environment(trust), f->kind, f->organization_id, f->target, id);
    return !CS_GUARD("freeze-id") || strcmp(id, f->id) == 0;
}

/* A revoked key cannot sign a thaw, whatever the thaw's timestamp is, because the holder of the
 * key could backdate it. */
static bool is_revoked(const struct cs_trust *trust, const char *key_id)
{
    struct cs_trust_key key;
    struct cs_err why = {0};
    return cs_trust_administrator_key(trust, key_id, INT64_MAX, &key, &why) != CS_OK &&
           strcmp(why.code, "trust.revoked_key") == 0;
}

static unsigned count_signatures(const struct cs_trust *trust, const Cs__Config__ConfigChanged *m)
{
    enum { MOST = 8 };
    Cs__Config__AdministratorSignature *good[MOST];
    Cs__Config__ConfigChanged copy = *m;
    copy.signatures = good;
    copy.n_signatures = 0;
    for (size_t i = 0; i < m->n_signatures && copy.n_signatures < MOST; i++) {
        if (!CS_GUARD("freeze-revoked-key") || !is_revoked(trust, m->signatures[i]->key_id))
            good[copy.n_signatures++] = m->signatures[i];
    }
    return cs_evidence_administrators(trust, "Freeze", &copy, 0, NULL);
}

enum cs_rc cs_freeze_validate(const struct cs_trust *trust, const struct cs_thaw_scope *reach,
                              const Cs__Config__ConfigChanged *m, const Cs__Config__Freeze *f,
                              bool frozen, struct cs_err *err)
{
    if (!has_matching_id(trust, m, f))
        return cs_err_code(err, CS_INVALID, "freeze.malformed",
                           "the freeze record is malformed, or its ID does not match its target");
    if (!f->thawed)
        return CS_OK;
    if (!frozen && CS_GUARD("freeze-early-thaw"))
        return cs_err_code(err, CS_EXISTS, "freeze.early",
                           "the %s is not frozen, so there is nothing to thaw", f->kind);
    const unsigned need = cs_freeze_signatures(trust, reach, f);
    const unsigned have = count_signatures(trust, m);
    if (frozen && have < need && CS_GUARD("freeze-signatures"))
        return cs_err_code(err, CS_DENIED, "freeze.signatures",
                           "the %s stays frozen: its key is protected, so a thaw requires %u "
                           "administrator signatures, but this one has %u",
                           f->kind, need, have);
    return CS_OK;
}
