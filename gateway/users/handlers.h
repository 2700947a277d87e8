/* Declares the route handlers in users/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- me.c ------------------------------------------------------------------------------------- */

/* Describes the caller. It needs c->db. */
void handle_me(struct call *c);
/* Lists the caller's sessions. */
void handle_session_list(struct call *c);
/* Revokes the session in the path, or all of the caller's sessions. */
void handle_session_revoke(struct call *c);

/* --- settings_update.c ------------------------------------------------------------------------ */

/* Changes the caller's name. */
void handle_rename(struct call *c);
/* Replaces the caller's settings. */
void handle_settings(struct call *c);

/* --- users.c ---------------------------------------------------------------------------------- */

/* Lists the organization's users. */
void handle_user_list(struct call *c);
/* Creates a user. */
void handle_user_create(struct call *c);
/* Returns one user. */
void handle_user_get(struct call *c);
/* Changes one user. */
void handle_user_update(struct call *c);
/* Invites a user to choose a password. */
void handle_invitation_send(struct call *c);
/* Withdraws a user's invitation. */
void handle_invitation_withdraw(struct call *c);

/* --- tokens.c --------------------------------------------------------------------------------- */

/* Lists the API tokens that the caller may see. */
void handle_token_list(struct call *c);
/* Creates an API token. */
void handle_token_create(struct call *c);
/* Replaces an API token's secret. */
void handle_token_rotate(struct call *c);
/* Revokes an API token. */
void handle_token_revoke(struct call *c);
