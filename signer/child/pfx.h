/* Implements the parser's verb "pfx", which reads a PFX (PKCS #12) file for keyd.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/err.h"

/* Enters the sandbox, and reads the password and the file from CHILD_IN (crypto/pfx_envelope.h).
 * Writes the private key to CHILD_OUT (pfx_key.h), and answers with the certificates or with the
 * reason why the file cannot be imported. Returns an error only if it cannot answer. */
enum cs_rc pfx_run(struct cs_arena *a, struct cs_err *err) CS_MUST_CHECK;
