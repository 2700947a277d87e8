/* Checks whether the caller may make a configuration change, by mapping the change to the
 * permissions of core/authorize.c.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Prints the permission table as Markdown. Defined in permissions_doc.c. */
void permissions_print(void);

/* Returns NULL if the caller may make the change, and otherwise the reason as static text.
 * 'body' is the parsed body of 'm'. */
const char *change_permissions_check(struct call *c, const Cs__Config__ConfigChanged *m,
                                     const ProtobufCMessage *body);
/* Like change_permissions_check, for managing the account and tokens of user 'u'. */
const char *change_permissions_check_user(struct call *c, const struct Cs__Config__User *u);
