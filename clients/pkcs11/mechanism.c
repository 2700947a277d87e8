/* Defines the tables of mechanisms and hashes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "mechanism.h"

#include <openssl/objects.h>

static const struct hash hashes[] = {
    {"SHA-256",
     "2.16.840.1.101.3.4.2.1",
     32,
     CKM_SHA256,
     CKG_MGF1_SHA256,
     {0x30, 0x31, 0x30, 0x0d, 6, 9, 0x60, 0x86, 0x48, 1, 0x65, 3, 4, 2, 1, 5, 0, 4, 32}},
    {"SHA-384",
     "2.16.840.1.101.3.4.2.2",
     48,
     CKM_SHA384,
     CKG_MGF1_SHA384,
     {0x30, 0x41, 0x30, 0x0d, 6, 9, 0x60, 0x86, 0x48, 1, 0x65, 3, 4, 2, 2, 5, 0, 4, 48}},
    {"SHA-512",
     "2.16.840.1.101.3.4.2.3",
     64,
     CKM_SHA512,
     CKG_MGF1_SHA512,
     {0x30, 0x51, 0x30, 0x0d, 6, 9, 0x60, 0x86, 0x48, 1, 0x65, 3, 4, 2, 3, 5, 0, 4, 64}}};

static const struct mechanism mechanisms[] = {{CKM_RSA_PKCS, SCHEME_PKCS1, NULL},
                                              {CKM_SHA256_RSA_PKCS, SCHEME_PKCS1, &hashes[0]},
                                              {CKM_SHA384_RSA_PKCS, SCHEME_PKCS1, &hashes[1]},
                                              {CKM_SHA512_RSA_PKCS, SCHEME_PKCS1, &hashes[2]},
                                              {CKM_RSA_PKCS_PSS, SCHEME_PSS, NULL},
                                              {CKM_SHA256_RSA_PKCS_PSS, SCHEME_PSS, &hashes[0]},
                                              {CKM_SHA384_RSA_PKCS_PSS, SCHEME_PSS, &hashes[1]},
                                              {CKM_SHA512_RSA_PKCS_PSS, SCHEME_PSS, &hashes[2]},
                                              {CKM_ECDSA, SCHEME_ECDSA, NULL},
                                              {CKM_ECDSA_SHA256, SCHEME_ECDSA, &hashes[0]},
                                              {CKM_ECDSA_SHA384, SCHEME_ECDSA, &hashes[1]},
                                              {CKM_ECDSA_SHA512, SCHEME_ECDSA, &hashes[2]}};

enum {
    N_HASHES = sizeof(hashes) / sizeof(hashes[0]),
    N_MECHANISMS = sizeof(mechanisms) / sizeof(mechanisms[0])
};

size_t mechanism_types(CK_MECHANISM_TYPE *out, size_t room)
{
    for (size_t i = 0; i < room && i < N_MECHANISMS + N_HASHES; i++)
        out[i] = i < N_MECHANISMS ? mechanisms[i].type : hashes[i - N_MECHANISMS].type;
    return N_MECHANISMS + N_HASHES;
}

const struct mechanism *mechanism_find(CK_MECHANISM_TYPE type)
{
    for (size_t i = 0; i < N_MECHANISMS; i++) {
        if (mechanisms[i].type == type)
            return &mechanisms[i];
    }
    return NULL;
}

const struct hash *hash_of_type(CK_MECHANISM_TYPE type)
{
    for (size_t i = 0; i < N_HASHES; i++) {
        if (hashes[i].type == type)
            return &hashes[i];
    }
    return NULL;
}

const struct hash *hash_of_size(size_t size)
{
    for (size_t i = 0; i < N_HASHES; i++) {
        if (hashes[i].size == size)
            return &hashes[i];
    }
    return NULL;
}

const EVP_MD *hash_md(const struct hash *h)
{
    return EVP_get_digestbynid(OBJ_txt2nid(h->oid));
}

EVP_MD_CTX *hash_begin(const struct hash *h)
{
    EVP_MD_CTX *md = EVP_MD_CTX_new();
    if (md != NULL && EVP_DigestInit(md, hash_md(h)) == 1)
        return md;
    EVP_MD_CTX_free(md);
    return NULL;
}
