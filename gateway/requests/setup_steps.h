/* Determines which steps of the set-up checklist an organization has completed.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

/* Adds the member "setup" to 'dashboard', with one boolean for each step. It needs c->db. */
enum cs_rc setup_steps_add(struct call *c, json_t *dashboard, struct cs_err *err) CS_MUST_CHECK;
