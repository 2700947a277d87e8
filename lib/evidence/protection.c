/* Implements the rules for protection levels; see protection.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "evidence/protection.h"

#include "proto/config.pb-c.h"
#include "proto/trust.pb-c.h"

#include <string.h>

bool cs_floor_protects(const struct cs_floor *floor)
{
    return floor->min_assurance > CS__TRUST__ASSURANCE__ASSURANCE_SESSION ||
           floor->administrator_signatures > 0;
}

bool cs_pools_all_standard(const Cs__Trust__Registry *registry)
{
    for (size_t i = 0; i < registry->n_pool_floors; i++) {
        const struct cs_floor floor = cs_floor_of(registry->pool_floors[i]->floor);
        if (cs_floor_protects(&floor))
            return false;
    }
    return registry->n_pool_floors > 0;
}

void cs_floor_raise(struct cs_floor *floor, const struct cs_floor *other)
{
    if (other->min_quorum > floor->min_quorum)
        floor->min_quorum = other->min_quorum;
    if (other->min_assurance > floor->min_assurance)
        floor->min_assurance = other->min_assurance;
    if (other->administrator_signatures > floor->administrator_signatures)
        floor->administrator_signatures = other->administrator_signatures;
    if (other->uses_per_hour != 0 &&
        (floor->uses_per_hour == 0 || other->uses_per_hour < floor->uses_per_hour))
        floor->uses_per_hour = other->uses_per_hour;
    floor->hash_signing_allowed = floor->hash_signing_allowed && other->hash_signing_allowed;
}

unsigned cs_floor_shortfalls(const struct cs_floor *floor, const Cs__Config__SigningPolicy *policy)
{
    unsigned found = 0;
    if (policy->quorum < floor->min_quorum)
        found |= CS_SHORTFALL_APPROVALS;
    /* The assurance applies to approvals, so it has no effect on a policy that requires none. */
    if (policy->quorum > 0 && (int)policy->min_assurance < floor->min_assurance)
        found |= CS_SHORTFALL_ASSURANCE;
    if (policy->hash_signing_allowed && !floor->hash_signing_allowed)
        found |= CS_SHORTFALL_HASHES;
    return found;
}

static bool may_sign(const Cs__Trust__AdministratorKey *key, const char *organization_id,
                     int64_t now_ms)
{
    return key->revoked_at_ms == 0 && (key->not_after_ms == 0 || now_ms < key->not_after_ms) &&
           (organization_id[0] == '\0' || key->organization_id[0] == '\0' ||
            strcmp(key->organization_id, organization_id) == 0);
}

unsigned cs_enrolled_administrators(const Cs__Trust__Registry *registry,
                                    const char *organization_id, int64_t now_ms)
{
    Cs__Trust__AdministratorKey *const *keys = registry->administrator_keys;
    unsigned people = 0;
    for (size_t i = 0; i < registry->n_administrator_keys; i++) {
        bool counts = may_sign(keys[i], organization_id, now_ms);
        for (size_t k = 0; k < i && counts; k++)
            counts = strcmp(keys[k]->name, keys[i]->name) != 0 ||
                     !may_sign(keys[k], organization_id, now_ms);
        people += counts ? 1 : 0;
    }
    return people;
}
