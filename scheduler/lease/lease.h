/* Issues leases. Every half second, the scheduler that owns partition 0 of cs.commands publishes
 * a signed list of freezes and revocations. keyd signs no request without an unexpired lease.
 * The work runs on its own thread with its own connections, so a long batch cannot delay a
 * lease. See DESIGN.md, "Leases".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/scope.h"
#include "sched_context.h"

enum { LEASE_EVERY_MS = 500 };

struct leases;

/* Starts the thread. The caller passes *out to leases_stop, also after an error. */
enum cs_rc leases_start(struct sched *s, struct leases **out, struct cs_err *err) CS_MUST_CHECK;
/* Stops the thread and frees 'l', which may be NULL. */
void leases_stop(struct leases *l);
/* Sets the epoch under which this scheduler owns partition 0, or 0 if it does not own it. Any
 * thread may call it; 'l' may be NULL. */
void leases_own(struct leases *l, uint64_t epoch);

/* Returns whether a freeze, and no revocation, covers the scope in the part of cs.config that has
 * been read. Each later record sets lease_state.config_changed. Any thread may call it; 'l' may be
 * NULL. */
bool leases_is_frozen(struct leases *l, const struct cs_scope *scope);
/* Returns true once after the scheduler starts and once after each change of the trust registry.
 * Any thread may call it; 'l' may be NULL. */
bool leases_registry_changed(struct leases *l);
