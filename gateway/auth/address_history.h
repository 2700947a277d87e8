/* Checks that a user has kept one e-mail address. An administrator can change a user's address,
 * receive a password link there, and change the address back, so the current address alone does not
 * show who controls the account.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Sets *address to the user's e-mail address if every revision of the user from number 'since' on
 * has that address. Otherwise, and if 'since' is 0, it sets *address to NULL. Needs c->db. */
enum cs_rc address_kept_since(struct call *c, const char *user_id, uint64_t since,
                              const char **address, struct cs_err *err) CS_MUST_CHECK;
