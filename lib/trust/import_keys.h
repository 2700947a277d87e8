/* Finds the public keys to which a client encrypts a PFX file for a signer pool.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

struct Cs__Trust__Registry;

/* Appends the X25519 form of each key daemon key of the pool that is neither expired nor revoked at
 * 'now_ms'. Any of the pool's signers may get the job, so a client encrypts to all of them. */
enum cs_rc cs_pool_import_keys(const struct Cs__Trust__Registry *registry, const char *pool,
                               int64_t now_ms, struct cs_buf *out,
                               struct cs_err *err) CS_MUST_CHECK;
