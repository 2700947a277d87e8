/* Decides whose signing requests a caller may read.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Returns true if the caller may read all requests of a signing policy. A token that is restricted
 * to other policies may not. A build acts as the CI user that this policy names afterward. */
bool may_read_requests_of(struct call *c, const struct view_entity *policy);
