/* Builds the bytes that administrators sign to change a minimum key policy (floor). Signing and
 * verification share this code.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "trust/trust.h"

#include "proto/trust.pb-c.h"

/* The revision kind to pass to cs_revision_sign(). */
#define CS_FLOOR_KIND "FloorChange"

/* Fills in the key of a change from its floor entry in the registry, together with the other
 * organizations that the key is assigned to. The list is allocated in the arena. CS_NOMEM. */
enum cs_rc cs_floor_change_set_key(Cs__Trust__FloorChange *c, const Cs__Trust__Registry *r,
                                   const Cs__Trust__KeyFloor *key, struct cs_arena *a,
                                   struct cs_err *err) CS_MUST_CHECK;

/* Serializes the bytes to be signed into the arena: the change and its floor, without the
 * floor's signatures. Can fail with CS_NOMEM. */
enum cs_rc cs_floor_body(const Cs__Trust__FloorChange *c, struct cs_arena *a, struct cs_bytes *out,
                         struct cs_err *err) CS_MUST_CHECK;
