/* Lists the signature mechanisms and hash algorithms that the module supports.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <openssl/evp.h>
#include <p11-kit/pkcs11.h>

enum scheme { SCHEME_PKCS1, SCHEME_PSS, SCHEME_ECDSA };
enum { HASH_PREFIX = 19, HASH_MAX = 64 };

/* A hash algorithm. */
struct hash {
    const char *name;
    const char *oid;
    size_t size;
    CK_MECHANISM_TYPE type;
    CK_RSA_PKCS_MGF_TYPE mgf;
    uint8_t prefix[HASH_PREFIX]; /* DigestInfo prefix (RFC 8017, section 9.2) */
};

/* A signature mechanism. */
struct mechanism {
    CK_MECHANISM_TYPE type;
    enum scheme scheme;
    const struct hash *hash; /* NULL if the caller supplies the hash */
};

/* Writes up to 'room' mechanism types to 'out', including the digest mechanisms, and returns
 * their total number. */
size_t mechanism_types(CK_MECHANISM_TYPE *out, size_t room);
/* Returns the static entry of a signature mechanism, or NULL if it is not supported. */
const struct mechanism *mechanism_find(CK_MECHANISM_TYPE type);
/* Returns the static entry of a digest mechanism, or NULL if it is not supported. */
const struct hash *hash_of_type(CK_MECHANISM_TYPE type);
/* Returns the static entry of the hash with this output size in bytes, or NULL. */
const struct hash *hash_of_size(size_t size);
/* Returns OpenSSL's implementation of the hash. */
const EVP_MD *hash_md(const struct hash *h);
/* Returns an initialized digest context that the caller frees, or NULL without memory. */
EVP_MD_CTX *hash_begin(const struct hash *h);
