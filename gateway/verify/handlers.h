/* Declares the handlers that verify files and export proofs.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Verifies a file by the digests in the JSON body. */
void handle_verify_digests(struct call *c);

/* Starts to receive a file that is to be verified. */
void begin_verify_upload(struct call *c);
/* Parses the received file in the sandbox, verifies it and deletes it. */
void handle_verify_upload(struct call *c);

/* Returns the complete proof of a finished request. */
void handle_proof(struct call *c);
