/* Leases: every half second the scheduler that owns partition 0 of cs.commands says what stands in
 * the way of signing. Without a fresh lease no key is used. A thread of its own, with its own
 * connections: a long batch delays no lease. design.md, trust.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/scope.h"
#include "scheduler.h"

enum { LEASE_EVERY_MS = 500 };

struct leases;

enum cs_rc leases_start(struct sched *s, struct leases **out, struct cs_err *err) CS_MUST_CHECK;
void leases_stop(struct leases *l);
/* This scheduler owns partition 0 under that epoch; 0: it does not. Any thread; 'l' may be NULL. */
void leases_own(struct leases *l, uint64_t epoch);

/* Returns whether a freeze, and no revocation, covers the scope in the part of cs.config that has
 * been read. Each later record sets sched.corrected. Any thread may call it; 'l' may be NULL. */
bool leases_is_frozen(struct leases *l, const struct cs_scope *scope);
/* Returns true once after the scheduler starts and once after each change of the trust registry.
 * Any thread may call it; 'l' may be NULL. */
bool leases_registry_changed(struct leases *l);
