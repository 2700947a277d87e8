/* Declares the route handlers in keys/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- freeze.c --------------------------------------------------------------------------------- */

/* Lists the organization's freezes. */
void handle_freeze_list(struct call *c);
/* Freezes the target that the body names. */
void handle_freeze(struct call *c);
/* Lifts a freeze. */
void handle_thaw(struct call *c);

/* --- keygen.c --------------------------------------------------------------------------------- */

/* Lists the organization's key generation requests. */
void handle_key_list(struct call *c);
/* Returns one key generation request. */
void handle_key_get(struct call *c);
/* Asks a signer pool to generate a key. */
void handle_key_create(struct call *c);

/* --- pin_resume.c ----------------------------------------------------------------------------- */

/* Reports that a pool's PIN was corrected, so that its signers retry their HSM tokens. */
void handle_pin_resume(struct call *c);

/* --- policies.c ------------------------------------------------------------------------------- */

/* Lists the signing policies that the caller may use to sign hashes. */
void handle_cryptoki_policies(struct call *c);
