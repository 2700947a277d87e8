/* Checks the scheduler's leases in keyd. A lease is a short-lived signed statement of what is
 * frozen or revoked. keyd makes no signature for a request without an unexpired lease. Only
 * keyd's single thread uses this module.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/evidence.h"
#include "evidence/scope.h"

struct Cs__Leases__Lease;

/* A lease is valid for two seconds by the scheduler's clock. keyd's clock may be behind that
 * clock by KEYD_SKEW_MS. */
enum { KEYD_LEASE_MS = 2000, KEYD_SKEW_MS = 500 };

/* What keyd remembers from one lease to the next. */
struct keyd_lease {
    /* The highest epoch and cs.config offset seen. This process rejects leases with lower ones. */
    uint64_t epoch;
    uint64_t head;
    int64_t expires_at_ms;     /* of the lease that keyd_lease_check accepted last */
    uint64_t registry_version; /* of keyd's trust registry; the owner of this struct sets it */
};

/* Signing operations that are checked together. The array is borrowed. */
struct keyd_uses {
    const struct cs_authorized *const *of;
    size_t n;
};

/* Verifies the lease in 'envelope', which the worker supplied, and checks that it forbids none
 * of the signing operations in 'uses'.
 *
 * Returns CS_RETRY if the job must wait: "keys.no_lease", "keys.lease_old", "keys.lease_clock",
 * "keys.frozen" (with the message "frozen by WHO: WHY"), or "trust.older" if the scheduler has a
 * newer trust registry. Returns CS_INVALID "keys.token_revoked" or "keys.policy_revoked" if the
 * request can never be signed. Errors of cs_open are passed on unchanged. */
enum cs_rc keyd_lease_check(struct keyd_lease *l, struct cs_opener *opener,
                            struct cs_bytes envelope, const struct keyd_uses *uses, int64_t now_ms,
                            struct cs_err *err) CS_MUST_CHECK;

/* Checks one signing scope against the contents of a lease that the caller has already verified.
 * Returns "keys.frozen", "keys.token_revoked" and "keys.policy_revoked" as keyd_lease_check does.
 * Returns CS_RETRY "keys.no_lease" if the scope needs a ScopeStatus and the lease has none. */
enum cs_rc keyd_lease_check_scope(const struct Cs__Leases__Lease *lease,
                                  const struct cs_scope *scope, struct cs_err *err) CS_MUST_CHECK;

/* Checks only that this host's clock and trust registry agree with the lease in 'envelope'. Returns
 * CS_RETRY "keys.lease_clock", "keys.no_lease" or "trust.older" if they do not, and passes on
 * errors of cs_open. */
enum cs_rc keyd_lease_check_host(const struct keyd_lease *l, struct cs_opener *opener,
                                 struct cs_bytes envelope, int64_t now_ms,
                                 struct cs_err *err) CS_MUST_CHECK;
