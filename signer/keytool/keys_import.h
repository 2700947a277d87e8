/* Reads PFX (PKCS #12) files, in which CAs and Windows deliver a key with its certificates.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <openssl/evp.h>

/* Decrypts 'file' and sets *key to its private key, which the caller frees. Appends the
 * certificates to 'chain' in PEM, the key's own certificate first. Returns CS_DENIED
 * "pfx.passphrase" for a wrong passphrase, and CS_INVALID "pfx.malformed" if the file is
 * unreadable or lacks the key or its certificate. */
enum cs_rc pfx_read(struct cs_bytes file, const char *passphrase, EVP_PKEY **key,
                    struct cs_buf *chain, struct cs_err *err) CS_MUST_CHECK;
