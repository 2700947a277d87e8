/* Describes the current user and their sessions as JSON. The caller releases each result.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "auth/accounts.h"

#include <jansson.h>

/* Makes 'u', who has just signed in with session 's', the call's principal. */
void me_set_principal(struct call *c, const struct Cs__Config__User *u,
                      const Cs__Accounts__Session *s);
/* Returns the caller's name, organization and roles. For a session it includes the expiry and
 * the CSRF token. The account 'm' may be NULL. */
json_t *me_document(struct call *c, const Cs__Accounts__Account *m);
/* Returns a session as it is shown to its owner. */
json_t *me_session(const struct call *c, const Cs__Accounts__Session *s);
/* Returns an organization's id and name. */
json_t *me_organization(struct call *c, const char *id);
