/* Declares the route handlers in submit/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- submit.c --------------------------------------------------------------------------------- */

/* Prepares to receive the body for handle_submit. */
void begin_submit(struct call *c);
/* Submits a signing request. The route id says where the artifact comes from. */
void handle_submit(struct call *c);

/* --- upload.c --------------------------------------------------------------------------------- */

/* Prepares to receive the body for handle_upload. */
void begin_upload(struct call *c);
/* Completes one part of a deferred upload. */
void handle_upload(struct call *c);
/* Opens the deferred upload for handle_upload_status. */
void begin_upload_status(struct call *c);
/* Reports how much of a deferred upload has arrived. */
void handle_upload_status(struct call *c);

/* --- hash.c ----------------------------------------------------------------------------------- */

/* Submits a request to sign a hash. */
void handle_sign_hash(struct call *c);

/* --- idempotency_lookup.c --------------------------------------------------------------------- */

/* Lets a client check an Idempotency-Key before it uploads the artifact. */
void handle_idempotency_lookup(struct call *c);
