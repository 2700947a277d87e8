/* Erases personal data; see erasure.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "erasure.h"

#include "activity/rows.h"
#include "auth/accounts.h"
#include "base/guard.h"

static enum cs_rc settings_erase(struct cs_db *db, const char *user_id, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(user_id)};
    const enum cs_rc rc = cs_db_exec(db, "DELETE FROM settings WHERE user_id=?", v, 1, NULL, err);
    return rc == CS_INVALID ? CS_OK : rc; /* a database without 008_settings.sql */
}

/* Deletes the client addresses that were recorded with the user's changes. */
static enum cs_rc forget_origins(struct cs_db *db, const char *user_id, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(user_id)};
    const enum cs_rc rc =
        cs_db_exec(db, "DELETE FROM change_origins WHERE user_id=?", v, 1, NULL, err);
    return rc == CS_INVALID ? CS_OK : rc; /* a database without 009_administration.sql */
}

enum cs_rc personal_data_erase(struct cs_db *db, const ProtobufCMessage *body, struct cs_err *err)
{
    const Cs__Config__User *u = (const Cs__Config__User *)body;
    if (body->descriptor != &cs__config__user__descriptor || !u->forgotten ||
        !CS_GUARD("gateway-forget"))
        return CS_OK;
    const struct cs_value id[] = {CS_VT(u->id)};
    CS_TRY(account_erase(db, u->id, err));
    CS_TRY(settings_erase(db, u->id, err));
    CS_TRY(forget_origins(db, u->id, err));
    CS_TRY(activity_rows_erase_user(db, u->id, err));
    return cs_db_exec(db, "DELETE FROM users_private WHERE user_id=?", id, 1, NULL, err);
}
