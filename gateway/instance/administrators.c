/* Checks, grants and removes the role of instance administrator; see administrators.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "administrators.h"

#include "auth/address_history.h"
#include "base/log.h"
#include "storage/instance_queries.h"

enum cs_rc instance_administrator_check(struct call *c, const Cs__Accounts__Account *m, bool *out,
                                        struct cs_err *err)
{
    const char *address = NULL;
    CS_TRY(address_kept_since(c, m->user_id, m->instance_administrator_since, &address, err));
    *out = address != NULL;
    return CS_OK;
}

enum cs_rc instance_administrator_set(struct call *c, const char *user_id, bool granted,
                                      struct cs_err *err)
{
    Cs__Accounts__Account *m = NULL;
    bool has_role = false;
    CS_TRY(account_read(c, user_id, &m, err));
    CS_TRY(instance_administrator_check(c, m, &has_role, err));
    if (granted ? has_role : m->instance_administrator_since == 0)
        return CS_OK;
    m->instance_administrator_since = 0;
    if (granted)
        CS_TRY(
            instance_query_revision(c->db, user_id, c->a, &m->instance_administrator_since, err));
    CS_TRY(account_write(c, m, err));
    cs_log_info(granted ? "instance_administrator.granted" : "instance_administrator.removed",
                CS_KS("user", user_id));
    return CS_OK;
}
