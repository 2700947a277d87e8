/* Keeps a configuration change that a client built inside the caller's organization.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "changes.h"

/* Checks every change in 'ch' and adds each violation to ch->errors. A change must not use an
 * entity id that belongs to another organization, now or later. It must not refer to an entity of
 * another organization, or register the secret of another organization's API token. The error for
 * a derived id is the same whether or not that entity exists. */
void isolation_check(struct call *c, struct changes *ch);
