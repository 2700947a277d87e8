/* Looks up the signer pools of this installation.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Returns whether the option topics.pools lists 'name'. */
bool pool_exists(const struct gateway *g, const char *name);
/* Returns the next name in a value of topics.pools, and advances *rest. The result is empty at the
 * end. */
struct cs_bytes pool_next(const char **rest);
