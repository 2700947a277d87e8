/* Fills a lease with freezes and revocations, within a fixed size. Each organization's restrictions
 * are either listed in full or replaced by a placeholder. For an organization with a placeholder,
 * the lease states the status of each signing scope that was recently in use, and keyd signs for no
 * other scope. It does no I/O and no locking. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "deny_list.h"

#include "proto/leases.pb-c.h"

/* The three parts together leave room for the header and the envelope in CS_ENVELOPE_MAX. */
enum {
    LEASE_LIST_BYTES = 32 * 1024,
    LEASE_PLACEHOLDERS = 64, /* about 120 bytes each */
    LEASE_SCOPE_BYTES = 16 * 1024
};

struct recent_scope;

/* The state that lasts from one lease to the next. A zeroed struct is ready for use. */
struct lease_contents {
    char unlisted[LEASE_PLACEHOLDERS][CS_UUID_TEXT]; /* organizations with a placeholder */
    size_t n_unlisted;
    bool all_unlisted; /* one placeholder covers the whole installation */
    struct recent_scope *scopes;
    size_t n_scopes;
    uint64_t round; /* counts the leases */
};

/* Frees the memory that 'c' owns and resets it. */
void lease_contents_done(struct lease_contents *c);

/* Returns whether the previous lease had a placeholder for this organization. With NULL, it returns
 * whether that lease had any placeholder. */
bool lease_contents_needs_scopes(const struct lease_contents *c, const char *organization_id);

/* Records that a request with this scope is being signed, so that the next leases state its
 * status. The status itself comes from the deny list alone. Fails only with CS_NOMEM. */
enum cs_rc lease_contents_add_scope(struct lease_contents *c, const struct cs_scope *scope,
                                    struct cs_err *err) CS_MUST_CHECK;

/* Fills the freezes, revoked tokens, revoked policies and scopes of the lease. The results live
 * in the arena or are borrowed until the next deny_list_apply. Fails only with CS_NOMEM. */
enum cs_rc lease_contents_fill(struct lease_contents *c, const struct deny_list *s,
                               struct cs_arena *a, Cs__Leases__Lease *out,
                               struct cs_err *err) CS_MUST_CHECK;
