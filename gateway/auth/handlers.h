/* Declares the route handlers in auth/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- signin.c --------------------------------------------------------------------------------- */

/* Signs a user in with a password, and opens a session. */
void handle_signin(struct call *c);
/* Signs a user in with a passkey alone, and opens a session. */
void handle_passkey_signin(struct call *c);

/* --- passkeys.c ------------------------------------------------------------------------------- */

/* Lists the caller's passkeys. */
void handle_passkey_list(struct call *c);
/* Issues the challenge for registering a passkey. */
void handle_passkey_register_challenge(struct call *c);
/* Issues the challenge with which a signed-in user confirms their identity. */
void handle_passkey_confirm_challenge(struct call *c);
/* Issues the challenge for signing in with a passkey alone. */
void handle_passkey_signin_challenge(struct call *c);
/* Verifies and stores a new passkey of the caller. */
void handle_passkey_register(struct call *c);
/* Deletes one of the caller's passkeys. */
void handle_passkey_delete(struct call *c);

/* --- password_links.c ------------------------------------------------------------------------- */

/* Changes the caller's password. */
void handle_password_change(struct call *c);
/* Handles the mailed link with which a user chooses a password. */
void handle_password_link(struct call *c);
/* Requests a password link for a user who forgot their password. */
void handle_password_reset(struct call *c);

/* --- second_factor.c -------------------------------------------------------------------------- */

/* Starts the setup of an authenticator app. */
void handle_second_factor_begin(struct call *c);
/* Completes the setup, and returns the recovery codes. */
void handle_second_factor_confirm(struct call *c);
/* Removes the caller's authenticator. */
void handle_second_factor_remove(struct call *c);

/* --- oidc_login.c ----------------------------------------------------------------------------- */

/* Lists the identity providers that users can sign in with. */
void handle_oidc_providers(struct call *c);
/* Starts a sign-in with an identity provider. */
void handle_oidc_start(struct call *c);
/* Receives the browser when it returns from the identity provider. */
void handle_oidc_callback(struct call *c);
/* Gives the CLI a session after a sign-in in the browser. */
void handle_session_redeem(struct call *c);
