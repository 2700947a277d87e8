/* Implements single-part and multi-part signing (PKCS #11 2.40, section 5.11).
 * SPDX-License-Identifier: Apache-2.0 */
#include "state.h"

CK_RV C_SignInit(CK_SESSION_HANDLE session, CK_MECHANISM *mechanism, CK_OBJECT_HANDLE key)
{
    struct session *mine = NULL;
    LOCKED s = state_lock();
    const CK_RV rv = state_session(s, session, &mine);
    if (rv != CKR_OK)
        return rv;
    if (mechanism == NULL) { /* cancels the operation, as in PKCS #11 version 3 */
        operation_freep(&mine->signing);
        return CKR_OK;
    }
    if (mine->signing != NULL)
        return CKR_OPERATION_ACTIVE;
    if (state_caller(s) == NULL)
        return CKR_USER_NOT_LOGGED_IN;
    const struct key *k = object_key(objects_get(state_objects(s), key));
    return k == NULL ? CKR_KEY_HANDLE_INVALID : operation_new(mechanism, k, &mine->signing);
}

static CK_RV signing_session(const struct state *s, CK_SESSION_HANDLE session, struct session **out)
{
    const CK_RV rv = state_session(s, session, out);
    return rv == CKR_OK && (*out)->signing == NULL ? CKR_OPERATION_NOT_INITIALIZED : rv;
}

static CK_RV add_data(struct operation *op, struct cs_bytes data)
{
    return data.ptr == NULL && data.len > 0 ? CKR_ARGUMENTS_BAD : operation_add(op, data);
}

CK_RV C_SignUpdate(CK_SESSION_HANDLE session, CK_BYTE *part, CK_ULONG part_len)
{
    struct session *mine = NULL;
    LOCKED s = state_lock();
    CK_RV rv = signing_session(s, session, &mine);
    if (rv != CKR_OK)
        return rv;
    rv = add_data(mine->signing, cs_bytes(part, part_len));
    if (rv != CKR_OK)
        operation_freep(&mine->signing);
    return rv;
}

/* Detaches the operation from its session, so that it can finish without the lock. If the caller
 * only asks for the length, or its buffer is too small (section 5.2), *out stays NULL and the
 * operation remains active. */
static CK_RV detach_operation(CK_SESSION_HANDLE session, bool has_room, CK_ULONG *length,
                              struct operation **out, struct gateway_settings *who)
{
    struct session *mine = NULL;
    LOCKED s = state_lock();
    const CK_RV rv = signing_session(s, session, &mine);
    if (rv != CKR_OK)
        return rv;
    if (length == NULL || state_caller(s) == NULL) {
        operation_freep(&mine->signing);
        return length == NULL ? CKR_ARGUMENTS_BAD : CKR_USER_NOT_LOGGED_IN;
    }
    const CK_ULONG room = has_room ? *length : 0;
    *length = operation_size(mine->signing);
    if (room < *length)
        return has_room ? CKR_BUFFER_TOO_SMALL : CKR_OK;
    *who = *state_caller(s);
    *out = CS_STEAL(mine->signing);
    return CKR_OK;
}

CK_RV C_Sign(CK_SESSION_HANDLE session, CK_BYTE *data, CK_ULONG data_len, CK_BYTE *signature,
             CK_ULONG *signature_len)
{
    CS_AUTO(operation) op = NULL;
    AUTO_SETTINGS who = {0};
    CK_RV rv = detach_operation(session, signature != NULL, signature_len, &op, &who);
    if (op == NULL)
        return rv;
    rv = add_data(op, cs_bytes(data, data_len));
    return rv != CKR_OK ? rv : operation_finish(op, &who, signature);
}

CK_RV C_SignFinal(CK_SESSION_HANDLE session, CK_BYTE *signature, CK_ULONG *signature_len)
{
    return C_Sign(session, NULL, 0, signature, signature_len);
}
