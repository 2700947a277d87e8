/* PKCS #11 2.40, 5.11: signing, in one part or in several.
 * SPDX-License-Identifier: Apache-2.0 */
#include "state.h"

CK_RV C_SignInit(CK_SESSION_HANDLE session, CK_MECHANISM *mechanism, CK_OBJECT_HANDLE key)
{
    struct session *mine = NULL;
    LOCKED s = state_lock();
    const CK_RV rv = state_session(s, session, &mine);
    if (rv != CKR_OK)
        return rv;
    if (mechanism == NULL) { /* takes the operation back, as in version 3 */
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

static CK_RV signing(const struct state *s, CK_SESSION_HANDLE session, struct session **out)
{
    const CK_RV rv = state_session(s, session, out);
    return rv == CKR_OK && (*out)->signing == NULL ? CKR_OPERATION_NOT_INITIALIZED : rv;
}

static CK_RV add(struct operation *op, struct cs_bytes data)
{
    return data.ptr == NULL && data.len > 0 ? CKR_ARGUMENTS_BAD : operation_add(op, data);
}

CK_RV C_SignUpdate(CK_SESSION_HANDLE session, CK_BYTE *part, CK_ULONG part_len)
{
    struct session *mine = NULL;
    LOCKED s = state_lock();
    CK_RV rv = signing(s, session, &mine);
    if (rv != CKR_OK)
        return rv;
    rv = add(mine->signing, cs_bytes(part, part_len));
    if (rv != CKR_OK)
        operation_freep(&mine->signing);
    return rv;
}

/* Takes the operation out of its session, unless the caller asks for the length or has too little
 * room (5.2): then *out stays NULL, and it goes on. */
static CK_RV take(CK_SESSION_HANDLE session, bool has_room, CK_ULONG *length,
                  struct operation **out, struct link *who)
{
    struct session *mine = NULL;
    LOCKED s = state_lock();
    const CK_RV rv = signing(s, session, &mine);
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
    AUTO_LINK who = {0};
    CK_RV rv = take(session, signature != NULL, signature_len, &op, &who);
    if (op == NULL)
        return rv;
    rv = add(op, cs_bytes(data, data_len));
    return rv != CKR_OK ? rv : operation_finish(op, &who, signature);
}

CK_RV C_SignFinal(CK_SESSION_HANDLE session, CK_BYTE *signature, CK_ULONG *signature_len)
{
    return C_Sign(session, NULL, 0, signature, signature_len);
}
