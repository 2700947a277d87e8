/* The mechanisms and hashes that the platform signs with, as tables.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <openssl/evp.h>
#include <p11-kit/pkcs11.h>

enum scheme { SCHEME_PKCS1, SCHEME_PSS, SCHEME_ECDSA };
enum { HASH_PREFIX = 19, HASH_MAX = 64 };

struct hash {
    const char *name;
    const char *oid;
    size_t size;
    CK_MECHANISM_TYPE type;
    CK_RSA_PKCS_MGF_TYPE mgf;
    uint8_t prefix[HASH_PREFIX]; /* of its DigestInfo (RFC 8017, 9.2) */
};

struct mechanism {
    CK_MECHANISM_TYPE type;
    enum scheme scheme;
    const struct hash *hash; /* NULL: the caller has hashed */
};

/* How many mechanisms there are, those that only hash too; writes as many as have room. */
size_t mechanism_types(CK_MECHANISM_TYPE *out, size_t room);
/* Static data; NULL when there is none. */
const struct mechanism *mechanism_find(CK_MECHANISM_TYPE type);
const struct hash *hash_of_type(CK_MECHANISM_TYPE type);
const struct hash *hash_of_size(size_t size);
const EVP_MD *hash_md(const struct hash *h);
/* The caller's; NULL without memory. */
EVP_MD_CTX *hash_begin(const struct hash *h);
