/* Defines the two protection levels of a signing key, and compares signing policies with a key's
 * minimum. The gateway and the command line share these rules. They do no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "trust/trust.h"

struct Cs__Config__SigningPolicy;

/* Returns true if a key with this minimum key policy is Protected, and false if it is Standard. A
 * Protected key requires more than the gateway alone can attest: administrators' signatures, or an
 * assurance level above a session. */
bool cs_floor_protects(const struct cs_floor *floor);

/* Returns true if the registry has at least one pool default, and all of them are Standard. */
bool cs_pools_all_standard(const struct Cs__Trust__Registry *registry);

/* Raises *floor so that it requires at least as much as 'other' in every respect. */
void cs_floor_raise(struct cs_floor *floor, const struct cs_floor *other);

/* The settings in which a signing policy can require less than a key's minimum. */
enum cs_shortfall {
    CS_SHORTFALL_APPROVALS = 1,
    CS_SHORTFALL_ASSURANCE = 2,
    CS_SHORTFALL_HASHES = 4
};
/* Returns the cs_shortfall bits of the settings for which the key daemon would reject requests
 * under this policy, or 0 if the policy meets the minimum. */
unsigned cs_floor_shortfalls(const struct cs_floor *floor,
                             const struct Cs__Config__SigningPolicy *policy);

/* Counts the administrators whose key may sign for the organization at 'now_ms'. With the
 * organization "", it counts those of all organizations. Keys with the same name are one person. */
unsigned cs_enrolled_administrators(const struct Cs__Trust__Registry *registry,
                                    const char *organization_id, int64_t now_ms);
