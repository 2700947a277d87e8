/* Counts the signing operations that an artifact needs.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/err.h"

#include <stdint.h>

struct Cs__Evidence__Manifest;

/* Sets *out to the number of times that keyd uses the key for this manifest. Appended signatures
 * count, and items that share a signature count once. Returns the errors of cs_manifest_link. */
enum cs_rc cs_manifest_count_signatures(const struct Cs__Evidence__Manifest *m, struct cs_arena *a,
                                        uint32_t *out, struct cs_err *err) CS_MUST_CHECK;
