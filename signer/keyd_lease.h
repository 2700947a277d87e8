/* The scheduler's leases, as keyd sees them: no fresh one, no signature. Inside keyd; one thread.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/evidence.h"
#include "evidence/scope.h"

struct Cs__Leases__Lease;

/* A lease lives two seconds by the scheduler's clock; ours may differ by this much. */
enum { KEYD_LEASE_MS = 2000, KEYD_SKEW_MS = 500 };

struct keyd_lease {
    /* The highest that was seen: nothing older counts any more in this boot. */
    uint64_t epoch;
    uint64_t head;
    int64_t expires_at_ms;     /* of the lease that keyd_lease_check accepted last */
    uint64_t registry_version; /* that keyd goes by; set by its owner */
};

/* What is asked about together. Borrowed. */
struct keyd_uses {
    const struct cs_authorized *const *of;
    size_t n;
};

/* Verifies the newest lease that the worker brought, and that nothing in it covers these uses.
 * CS_RETRY "keys.no_lease", "keys.lease_old", "keys.lease_clock", "keys.frozen" ("frozen by WHO:
 * WHY"), "trust.older" (the scheduler knows a newer registry): the job waits. CS_INVALID
 * "keys.token_revoked", "keys.policy_revoked": it never will be signed. The opener's refusals as
 * they are. */
enum cs_rc keyd_lease_check(struct keyd_lease *l, struct cs_opener *opener,
                            struct cs_bytes envelope, const struct keyd_uses *uses, int64_t now_ms,
                            struct cs_err *err) CS_MUST_CHECK;

/* Checks one signing scope against the contents of a lease that the caller has already verified.
 * Returns "keys.frozen", "keys.token_revoked" and "keys.policy_revoked" as keyd_lease_check does.
 * Returns CS_RETRY "keys.no_lease" if the scope needs a ScopeStatus and the lease has none. */
enum cs_rc keyd_lease_check_scope(const struct Cs__Leases__Lease *lease,
                                  const struct cs_scope *scope, struct cs_err *err) CS_MUST_CHECK;

/* Only whether this clock and the newest lease's agree: CS_RETRY "keys.lease_clock",
 * "keys.no_lease". */
enum cs_rc keyd_lease_time(struct cs_opener *opener, struct cs_bytes envelope, int64_t now_ms,
                           struct cs_err *err) CS_MUST_CHECK;
