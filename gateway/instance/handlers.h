/* Declares the handlers for creating, listing and switching organizations. Each answers its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Handles GET Signup, which reports whether the installation is new and whether it allows
 * self-registration. */
void handle_signup_options(struct call *c);
/* Handles POST Signup/Link, which describes a first-run link or a registration link. */
void handle_signup_link(struct call *c);
/* Handles POST Signup, which uses such a link to create an organization and its first account. */
void handle_signup(struct call *c);
/* Handles POST Signup/Register, which mails a registration link. */
void handle_registration(struct call *c);

/* Handles GET Organizations, which lists all organizations for an instance administrator. */
void handle_organization_list(struct call *c);
/* Handles POST Organizations, which creates an organization and invites its administrator. */
void handle_organization_create(struct call *c);
/* Handles POST Organizations/{id}/Invite, which sends that invitation again. */
void handle_organization_invite(struct call *c);

/* Handles GET Me/Organizations, which lists the organizations in which the caller has an account.
 */
void handle_memberships(struct call *c);
