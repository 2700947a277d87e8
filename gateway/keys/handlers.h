/* Declares the route handlers in keys/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- certificate_facts.c ---------------------------------------------------------------------- */

/* Describes the chain in a certificate file, and stores nothing. */
void handle_certificate_preview(struct call *c);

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
/* Asks a signer pool to generate or import a key. */
void handle_key_create(struct call *c);

/* --- pin_resume.c ----------------------------------------------------------------------------- */

/* Reports that a pool's PIN was corrected, so that its signers retry their HSM tokens. */
void handle_pin_resume(struct call *c);

/* --- policies.c ------------------------------------------------------------------------------- */

/* Lists the signing policies that the caller may use to sign hashes. */
void handle_cryptoki_policies(struct call *c);

/* --- pools.c ---------------------------------------------------------------------------------- */

/* Lists the signer pools that the organization may use, with their import keys. */
void handle_pool_list(struct call *c);
