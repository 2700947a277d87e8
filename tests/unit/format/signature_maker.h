/* Creates Authenticode signatures with a key from a file, for test tools whose output other
 * programs verify.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "format/format.h"

#include <openssl/evp.h>

/* The file's format and name, and the hash algorithm, certificate and key to sign with. */
struct signature_maker {
    const char *format;
    const char *name;
    const char *hash;
    struct cs_bytes leaf;
    EVP_PKEY *key;
    struct cs_format_digest digest; /* the digest that was signed last */
};
/* Loads the PEM private key at 'path' into m->key, which the caller frees. */
enum cs_rc signature_maker_key(const char *path, struct signature_maker *m,
                               struct cs_err *err) CS_MUST_CHECK;
/* Implements cs_format_signer.sign. 'ctx' is a struct signature_maker. */
enum cs_rc signature_make(void *ctx, const struct cs_format_digest *digest, struct cs_buf *out,
                          struct cs_err *err) CS_MUST_CHECK;
