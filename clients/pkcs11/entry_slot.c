/* Presents one slot with one token (PKCS #11 2.40, section 5.5). Nothing here calls the gateway.
 * SPDX-License-Identifier: Apache-2.0 */
#include "mechanism.h"
#include "state.h"

#include <string.h>

enum { RSA_LEAST = 2048, RSA_MOST = 16384, EC_LEAST = 256, EC_MOST = 521 };

static const CK_VERSION version = {VERSION_MAJOR, VERSION_MINOR};

static void pad(CK_UTF8CHAR *field, size_t size, const char *text)
{
    memset(field, ' ', size);
    memcpy(field, text, strnlen(text, size));
}
#define PAD(field, text) pad(field, sizeof(field), text)

static CK_RV check(CK_SLOT_ID slot, const void *out)
{
    LOCKED s = state_lock();
    const CK_RV rv = state_slot(s, slot);
    return rv == CKR_OK && out == NULL ? CKR_ARGUMENTS_BAD : rv;
}

CK_RV C_GetInfo(CK_INFO *info)
{
    const CK_RV rv = check(THE_SLOT, info);
    if (rv != CKR_OK)
        return rv;
    *info = (CK_INFO){.cryptokiVersion = {2, 40}, .libraryVersion = version};
    PAD(info->manufacturerID, "Countersign");
    PAD(info->libraryDescription, "Countersign signing policies");
    return CKR_OK;
}

CK_RV C_GetSlotList(CK_BBOOL token_present, CK_SLOT_ID *slot_list, CK_ULONG *count)
{
    const CK_RV rv = check(THE_SLOT, count);
    (void)token_present;
    if (rv != CKR_OK)
        return rv;
    const CK_ULONG room = *count;
    *count = 1;
    if (slot_list == NULL)
        return CKR_OK;
    if (room == 0)
        return CKR_BUFFER_TOO_SMALL;
    slot_list[0] = THE_SLOT;
    return CKR_OK;
}

CK_RV C_GetSlotInfo(CK_SLOT_ID slot_id, CK_SLOT_INFO *info)
{
    const CK_RV rv = check(slot_id, info);
    if (rv != CKR_OK)
        return rv;
    *info = (CK_SLOT_INFO){.flags = CKF_TOKEN_PRESENT, .firmwareVersion = version};
    PAD(info->slotDescription, "Countersign gateway");
    PAD(info->manufacturerID, "Countersign");
    return CKR_OK;
}

CK_RV C_GetTokenInfo(CK_SLOT_ID slot_id, CK_TOKEN_INFO *info)
{
    const CK_RV rv = check(slot_id, info);
    if (rv != CKR_OK)
        return rv;
    LOCKED s = state_lock();
    *info = (CK_TOKEN_INFO){.flags = CKF_TOKEN_INITIALIZED | CKF_USER_PIN_INITIALIZED |
                                     (s->needs_pin ? CKF_LOGIN_REQUIRED : 0),
                            .ulMaxSessionCount = MAX_SESSIONS,
                            .ulSessionCount = s->n_sessions,
                            .ulMaxRwSessionCount = MAX_SESSIONS,
                            .ulRwSessionCount = CK_UNAVAILABLE_INFORMATION,
                            .ulMaxPinLen = SETTINGS_TOKEN,
                            .ulTotalPublicMemory = CK_UNAVAILABLE_INFORMATION,
                            .ulFreePublicMemory = CK_UNAVAILABLE_INFORMATION,
                            .ulTotalPrivateMemory = CK_UNAVAILABLE_INFORMATION,
                            .ulFreePrivateMemory = CK_UNAVAILABLE_INFORMATION,
                            .firmwareVersion = version};
    PAD(info->label, "countersign");
    PAD(info->manufacturerID, "Countersign");
    PAD(info->model, "gateway");
    PAD(info->serialNumber, "1");
    PAD(info->utcTime, "");
    return CKR_OK;
}

CK_RV C_GetMechanismList(CK_SLOT_ID slot_id, CK_MECHANISM_TYPE *mechanism_list, CK_ULONG *count)
{
    const CK_RV rv = check(slot_id, count);
    if (rv != CKR_OK)
        return rv;
    const CK_ULONG room = mechanism_list == NULL ? 0 : *count;
    *count = mechanism_types(mechanism_list, room);
    return mechanism_list != NULL && room < *count ? CKR_BUFFER_TOO_SMALL : CKR_OK;
}

CK_RV C_GetMechanismInfo(CK_SLOT_ID slot_id, CK_MECHANISM_TYPE type, CK_MECHANISM_INFO *info)
{
    const CK_RV rv = check(slot_id, info);
    const struct mechanism *m = mechanism_find(type);
    if (rv != CKR_OK)
        return rv;
    if (m == NULL && hash_of_type(type) == NULL)
        return CKR_MECHANISM_INVALID;
    if (m == NULL)
        *info = (CK_MECHANISM_INFO){.flags = CKF_DIGEST};
    else if (m->scheme == SCHEME_ECDSA)
        *info = (CK_MECHANISM_INFO){EC_LEAST, EC_MOST,
                                    CKF_SIGN | CKF_EC_F_P | CKF_EC_NAMEDCURVE | CKF_EC_UNCOMPRESS};
    else
        *info = (CK_MECHANISM_INFO){RSA_LEAST, RSA_MOST, CKF_SIGN};
    return CKR_OK;
}
