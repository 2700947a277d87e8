/* Looks up the signer pools of this installation.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Returns whether the option topics.pools lists 'name'. */
bool pool_exists(const struct gateway *g, const char *name);
