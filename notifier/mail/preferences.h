/* Reads users' notification preferences and decides whether an approver gets a mail. The
 * preferences are read when an event calls for the mail.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "core/preferences.h"

/* Sets *out to the user's settings, allocated in the arena. Sets it to NULL if the user has none
 * or the settings table is not available yet. */
enum cs_rc preferences_read(struct cs_db *db, const char *user_id, struct cs_arena *a,
                            const Cs__Store__Settings **out, struct cs_err *err) CS_MUST_CHECK;

/* Identifies one approver of a request, with the connection and arena for the lookups. */
struct approver_lookup {
    struct cs_db *db;
    struct cs_arena *a;
    const Cs__Store__RequestRecord *r;
    const char *approver_id;
};
/* Sets *out to whether the approver should get a mail of this kind (MAIL_APPROVAL or
 * MAIL_REMINDER). */
enum cs_rc preferences_should_mail(const struct approver_lookup *c, enum mail_kind kind, bool *out,
                                   struct cs_err *err) CS_MUST_CHECK;
/* Sets *out to the id of the absent approver for whom this approver currently substitutes, and
 * *until_ms to the end of the absence. Sets *out to NULL if there is none. */
enum cs_rc preferences_absent_approver(const struct approver_lookup *c, const char **out,
                                       int64_t *until_ms, struct cs_err *err) CS_MUST_CHECK;
