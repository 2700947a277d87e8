/* What administrators sign of a floor: one function for who signs and who verifies.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "trust/trust.h"

#include "proto/trust.pb-c.h"

/* The kind of revision that cs_revision_sign signs it as. */
#define CS_FLOOR_KIND "FloorChange"

/* Fills in the key of a change from its floor entry in the registry, together with the other
 * organizations that the key is assigned to. The list is allocated in the arena. CS_NOMEM. */
enum cs_rc cs_floor_change_set_key(Cs__Trust__FloorChange *c, const Cs__Trust__Registry *r,
                                   const Cs__Trust__KeyFloor *key, struct cs_arena *a,
                                   struct cs_err *err) CS_MUST_CHECK;

/* The bytes that they sign: the change with its floor, but for the floor's signatures. In the
 * arena. CS_NOMEM. */
enum cs_rc cs_floor_body(const Cs__Trust__FloorChange *c, struct cs_arena *a, struct cs_bytes *out,
                         struct cs_err *err) CS_MUST_CHECK;
