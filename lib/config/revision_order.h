/* Handles the fields that order a signing policy's revisions: the hash of the previous revision,
 * and the deadline for taking effect. Both are part of the body, so administrators' signatures
 * cover them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include "proto/config.pb-c.h"

/* A revision must be signed within this many days, or be created again. */
enum { CS_REVISION_SIGNING_DAYS = 30 };

/* Sets p->previous_sha256, allocated in 'a', and p->not_after_ms. 'before' is the body of the
 * previous revision, and is empty for the first one. */
enum cs_rc cs_revision_order_set(Cs__Config__SigningPolicy *p, struct cs_bytes before,
                                 struct cs_arena *a, struct cs_err *err) CS_MUST_CHECK;
/* Returns true if 'p' names the body 'before' as its predecessor, or names no predecessor. */
bool cs_revision_order_follows(const Cs__Config__SigningPolicy *p, struct cs_bytes before);
/* Sets *out to whether two revisions are equal, apart from their revision numbers, predecessors
 * and deadlines. */
enum cs_rc cs_revision_order_same(const Cs__Config__SigningPolicy *old,
                                  const Cs__Config__SigningPolicy *fresh, struct cs_arena *a,
                                  bool *out, struct cs_err *err) CS_MUST_CHECK;
