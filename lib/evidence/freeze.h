/* Defines who may lift a freeze. The gateway, which receives the thaw, and the scheduler, which
 * issues leases, apply this same rule.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "trust/trust.h"

struct Cs__Config__ConfigChanged;
struct Cs__Config__Freeze;
struct cs_thaw_scope;

/* The number of administrators who must sign the thaw of a protected key. */
enum { CS_THAW_SIGNATURES = 2 };

/* A signing key that a freeze covers. The members are borrowed. */
struct cs_frozen_key {
    struct cs_bytes spki_sha256;
    const char *pool; /* "" if unknown; then only the key's own minimum policy applies */
};

/* Returns true if the key's minimum policy requires more than the gateway alone can attest: an
 * assurance level above a session, or administrators' signatures. A key without a minimum policy
 * in the trust registry is also protected. */
bool cs_key_protected(const struct cs_trust *trust, const char *organization_id,
                      const struct cs_frozen_key *key);
/* Returns how many different administrators must sign a thaw that releases these keys: two if
 * any key is protected, otherwise none. */
unsigned cs_thaw_signatures(const struct cs_trust *trust, const char *organization_id,
                            const struct cs_frozen_key *keys, size_t n);

/* Returns true if the freeze's kind is key, policy, project, organization or token, and its
 * target has the right form for that kind. */
bool cs_freeze_well_formed(const struct Cs__Config__Freeze *f);

/* Returns how many administrators must sign to lift this freeze. 'reach' lists the keys that
 * signing policies have used (thaw_scope.h). A key without a minimum policy of its own is protected
 * if any pool through which a policy used it is. If no policy used it, every pool counts. */
unsigned cs_freeze_signatures(const struct cs_trust *trust, const struct cs_thaw_scope *reach,
                              const struct Cs__Config__Freeze *f);
/* Validates a revision of a freeze that is newer than the last valid one. 'frozen' is the state
 * after that last one.
 *
 * Returns CS_INVALID ("freeze.malformed") if the revision is malformed or has the id of another
 * target's freeze. Returns CS_EXISTS ("freeze.early") for a thaw of something that is not
 * frozen, because it would use up the revision number of a later freeze. Returns CS_DENIED
 * ("freeze.signatures") if a thaw has too few signatures. */
enum cs_rc cs_freeze_validate(const struct cs_trust *trust, const struct cs_thaw_scope *reach,
                              const struct Cs__Config__ConfigChanged *m,
                              const struct Cs__Config__Freeze *f, bool frozen,
                              struct cs_err *err) CS_MUST_CHECK;
