/* Decides who is an instance administrator: a user who may list and create organizations. The role
 * is part of the sealed account, so no change of an organization's configuration can grant it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "auth/accounts.h"

/* Sets *out to whether the account has the role. The role ends when the user's e-mail address
 * changes. Needs c->db. */
enum cs_rc instance_administrator_check(struct call *c, const Cs__Accounts__Account *m, bool *out,
                                        struct cs_err *err) CS_MUST_CHECK;
/* Grants the role to the user or removes it. A change invalidates the user's open password links.
 * Needs c->db. */
enum cs_rc instance_administrator_set(struct call *c, const char *user_id, bool granted,
                                      struct cs_err *err) CS_MUST_CHECK;
