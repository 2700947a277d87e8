/* Implements initialization, finalization and the function list (PKCS #11 2.40, section 5.4).
 * SPDX-License-Identifier: Apache-2.0 */
#include "state.h"

static CK_RV check_arguments(const CK_C_INITIALIZE_ARGS *a)
{
    const int locks = (a->CreateMutex != NULL) + (a->DestroyMutex != NULL) +
                      (a->LockMutex != NULL) + (a->UnlockMutex != NULL);
    if (a->pReserved != NULL || (locks != 0 && locks != 4))
        return CKR_ARGUMENTS_BAD;
    if ((a->flags & CKF_LIBRARY_CANT_CREATE_OS_THREADS) != 0)
        return CKR_NEED_TO_CREATE_THREADS; /* libcurl resolves names in a thread */
    return locks == 4 && (a->flags & CKF_OS_LOCKING_OK) == 0 ? CKR_CANT_LOCK : CKR_OK;
}

CK_RV C_Initialize(void *init_args)
{
    const CK_RV rv = init_args == NULL ? CKR_OK : check_arguments(init_args);
    if (rv != CKR_OK)
        return rv;
    LOCKED s = state_lock();
    if (s->initialized && !s->inherited)
        return CKR_CRYPTOKI_ALREADY_INITIALIZED;
    state_clear(s);
    s->wrong.rc = settings_init(&s->environment, &s->wrong);
    s->needs_pin = !settings_needs_no_pin();
    s->initialized = true;
    return CKR_OK;
}

CK_RV C_Finalize(void *reserved)
{
    LOCKED s = state_lock();
    if (reserved != NULL)
        return CKR_ARGUMENTS_BAD;
    if (!s->initialized)
        return CKR_CRYPTOKI_NOT_INITIALIZED;
    state_clear(s);
    return CKR_OK;
}

CK_RV C_GetFunctionList(CK_FUNCTION_LIST **function_list)
{
    /* clang-format off */
    static CK_FUNCTION_LIST functions = {
        {2, 40},
        C_Initialize, C_Finalize, C_GetInfo, C_GetFunctionList, C_GetSlotList, C_GetSlotInfo,
        C_GetTokenInfo, C_GetMechanismList, C_GetMechanismInfo, C_InitToken, C_InitPIN, C_SetPIN,
        C_OpenSession, C_CloseSession, C_CloseAllSessions, C_GetSessionInfo, C_GetOperationState,
        C_SetOperationState, C_Login, C_Logout, C_CreateObject, C_CopyObject, C_DestroyObject,
        C_GetObjectSize, C_GetAttributeValue, C_SetAttributeValue, C_FindObjectsInit, C_FindObjects,
        C_FindObjectsFinal, C_EncryptInit, C_Encrypt, C_EncryptUpdate, C_EncryptFinal,
        C_DecryptInit, C_Decrypt, C_DecryptUpdate, C_DecryptFinal, C_DigestInit, C_Digest,
        C_DigestUpdate, C_DigestKey, C_DigestFinal, C_SignInit, C_Sign, C_SignUpdate, C_SignFinal,
        C_SignRecoverInit, C_SignRecover, C_VerifyInit, C_Verify, C_VerifyUpdate, C_VerifyFinal,
        C_VerifyRecoverInit, C_VerifyRecover, C_DigestEncryptUpdate, C_DecryptDigestUpdate,
        C_SignEncryptUpdate, C_DecryptVerifyUpdate, C_GenerateKey, C_GenerateKeyPair, C_WrapKey,
        C_UnwrapKey, C_DeriveKey, C_SeedRandom, C_GenerateRandom, C_GetFunctionStatus,
        C_CancelFunction, C_WaitForSlotEvent};
    /* clang-format on */
    if (function_list == NULL)
        return CKR_ARGUMENTS_BAD;
    *function_list = &functions;
    return CKR_OK;
}
