/* Lists the organizations in which the caller's e-mail address has an account.
 * SPDX-License-Identifier: Apache-2.0 */
#include "auth/address_history.h"
#include "handlers.h"
#include "http/answer.h"
#include "storage/revision_queries.h"
#include "users/me.h"

#include <string.h>

/* An administrator can enter any address, so only accounts that were set up are listed. */
static enum cs_rc add_other_organizations(struct call *c, const char *address, json_t *list,
                                          struct cs_err *err)
{
    struct cs_column ids;
    CS_TRY(revision_query_users_by_email(c->db, address, NULL, c->a, &ids, err));
    for (size_t i = 0; i < ids.n; i++) {
        Cs__Accounts__Account *m = NULL;
        const Cs__Config__User *u = account_user(c, cs_column_text(&ids, i));
        if (u != NULL && strcmp(u->organization_id, c->who.user->organization_id) != 0 &&
            account_read(c, u->id, &m, NULL) == CS_OK &&
            (m->password_hash[0] != '\0' || m->n_identities > 0))
            json_array_append_new(list, me_organization(c, u->organization_id));
    }
    return CS_OK;
}

/* Only a user who has received a link at their address may learn where else it is used. */
static enum cs_rc list_memberships(struct call *c, json_t *list, bool *confirmed,
                                   struct cs_err *err)
{
    Cs__Accounts__Account *m = NULL;
    const char *address = NULL;
    CS_TRY(account_read(c, c->who.user->id, &m, err));
    CS_TRY(address_kept_since(c, m->user_id, m->address_confirmed_since, &address, err));
    json_array_append_new(list, me_organization(c, c->who.user->organization_id));
    *confirmed = address != NULL;
    return address == NULL ? CS_OK : add_other_organizations(c, address, list, err);
}

void handle_memberships(struct call *c)
{
    struct cs_err err = {0};
    bool confirmed = false;
    json_t *list = json_array();
    if (list_memberships(c, list, &confirmed, &err) == CS_OK)
        answer_json(c, 200,
                    json_pack("{s:O,s:b}", "organizations", list, "addressConfirmed", confirmed));
    else
        answer_error(c, &err);
    json_decref(list);
}
