/* Passes an imported private key from the sandboxed parser to keyd. The key travels as plain
 * numbers in length-prefixed frames, so that keyd parses no ASN.1 that came from a PFX file.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <openssl/evp.h>

/* Writes the key to 'fd'. Returns CS_INVALID ("pfx.key_type") unless it is an RSA key of 2048 to
 * 4096 bits, or an ECDSA key on P-256 or P-384. */
enum cs_rc pfx_key_write(int fd, const EVP_PKEY *key, struct cs_err *err) CS_MUST_CHECK;

/* Reads a key from 'fd' into *out, which the caller frees. Returns CS_INVALID ("pfx.key_invalid")
 * unless the private key belongs to the public key. */
enum cs_rc pfx_key_read(int fd, EVP_PKEY **out, struct cs_err *err) CS_MUST_CHECK;
