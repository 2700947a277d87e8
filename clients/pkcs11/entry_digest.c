/* Implements the digest functions (PKCS #11 2.40, section 5.10) locally, without the gateway.
 * Java signs with RSA-PSS only if the token supports the hash.
 * SPDX-License-Identifier: Apache-2.0 */
#include "mechanism.h"
#include "state.h"

static CK_RV end_digest(struct session *mine, CK_RV rv)
{
    EVP_MD_CTX_free(CS_STEAL(mine->hashing));
    return rv;
}

CK_RV C_DigestInit(CK_SESSION_HANDLE session, CK_MECHANISM *mechanism)
{
    struct session *mine = NULL;
    LOCKED s = state_lock();
    const CK_RV rv = state_session(s, session, &mine);
    if (rv != CKR_OK)
        return rv;
    if (mechanism == NULL) /* cancels the operation, as in PKCS #11 version 3 */
        return end_digest(mine, CKR_OK);
    if (mine->hashing != NULL)
        return CKR_OPERATION_ACTIVE;
    const struct hash *h = hash_of_type(mechanism->mechanism);
    if (h == NULL)
        return CKR_MECHANISM_INVALID;
    mine->hashing = hash_begin(h);
    return mine->hashing != NULL ? CKR_OK : CKR_HOST_MEMORY;
}

static CK_RV digest_session(const struct state *s, CK_SESSION_HANDLE session, struct session **out)
{
    const CK_RV rv = state_session(s, session, out);
    return rv == CKR_OK && (*out)->hashing == NULL ? CKR_OPERATION_NOT_INITIALIZED : rv;
}

static CK_RV update_digest(struct session *mine, struct cs_bytes data)
{
    if (data.ptr == NULL && data.len > 0)
        return end_digest(mine, CKR_ARGUMENTS_BAD);
    if (EVP_DigestUpdate(mine->hashing, data.ptr, data.len) != 1)
        return end_digest(mine, CKR_GENERAL_ERROR);
    return CKR_OK;
}

CK_RV C_DigestUpdate(CK_SESSION_HANDLE session, CK_BYTE *part, CK_ULONG part_len)
{
    struct session *mine = NULL;
    LOCKED s = state_lock();
    const CK_RV rv = digest_session(s, session, &mine);
    return rv != CKR_OK ? rv : update_digest(mine, cs_bytes(part, part_len));
}

CK_RV C_Digest(CK_SESSION_HANDLE session, CK_BYTE *data, CK_ULONG data_len, CK_BYTE *digest,
               CK_ULONG *digest_len)
{
    struct session *mine = NULL;
    LOCKED s = state_lock();
    CK_RV rv = digest_session(s, session, &mine);
    if (rv != CKR_OK)
        return rv;
    if (digest_len == NULL)
        return end_digest(mine, CKR_ARGUMENTS_BAD);
    const CK_ULONG room = digest == NULL ? 0 : *digest_len;
    *digest_len = (CK_ULONG)EVP_MD_CTX_get_size(mine->hashing);
    if (room < *digest_len)
        return digest == NULL ? CKR_OK : CKR_BUFFER_TOO_SMALL;
    rv = update_digest(mine, cs_bytes(data, data_len));
    if (rv != CKR_OK)
        return rv;
    return end_digest(mine, EVP_DigestFinal(mine->hashing, digest, NULL) == 1 ? CKR_OK
                                                                              : CKR_GENERAL_ERROR);
}

CK_RV C_DigestFinal(CK_SESSION_HANDLE session, CK_BYTE *digest, CK_ULONG *digest_len)
{
    return C_Digest(session, NULL, 0, digest, digest_len);
}
