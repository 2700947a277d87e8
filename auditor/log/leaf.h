/* Which blobs a record's event names.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "port/bus.h"
#include "store.h"

enum { LEAF_BLOBS = 64 };

/* Names of the blobs that prove the event ("evidence/HEX", "manifests/HEX"); returns how many.
 * Records that cannot be read name none. */
size_t leaf_blobs(const struct cs_record *r, struct cs_arena *a, char out[LEAF_BLOBS][STATE_BLOB]);

/* Keeps the evidence that a job of schema 5 carries: nothing else has it. */
enum cs_rc leaf_keep_evidence(struct store *to, const struct cs_record *r, struct cs_arena *a,
                              struct cs_err *err) CS_MUST_CHECK;
