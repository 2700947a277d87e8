/* Reads signing policies and users for alerts; see config_lookup.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config_lookup.h"

#include "codec/message.h"

#include <string.h>

bool notice_uses_certificate(const Cs__Config__SigningPolicy *p, const void *ctx)
{
    return strcmp(p->certificate_id, ctx) == 0;
}

enum cs_rc notice_policies(struct reader *r, const char *organization_id, policy_filter *is_meant,
                           const void *ctx, struct notice_names *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(organization_id),
                                 CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY)};
    CS_TRY(cs_db_query(r->db,
                       "SELECT body FROM config_revisions WHERE organization_id=? AND kind=? AND "
                       "is_head AND NOT deleted ORDER BY slug",
                       v, 2, r->a, &rows, err));
    const char **names = cs_arena_alloc(r->a, (rows.rows + 1) * sizeof(*names));
    if (names == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    *out = (struct notice_names){.at = names};
    for (size_t i = 0; i < rows.rows; i++) {
        ProtobufCMessage *m = NULL;
        CS_TRY(cs_message_unpack(&cs__config__signing_policy__descriptor, cs_cell(&rows, i, 0),
                                 r->a, &m, err));
        const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)m;
        if (!is_meant(p, ctx))
            continue;
        names[out->n] = cs_arena_printf(
            r->a, "%s / %s", story_entity_name(r, p->project_id, &cs__config__project__descriptor),
            p->name);
        if (names[out->n] == NULL)
            return cs_err_set(err, CS_NOMEM, "no memory");
        out->n++;
    }
    return CS_OK;
}

enum cs_rc notice_user_before(struct reader *r, const char *user_id, uint64_t revision,
                              const Cs__Config__User **out, struct cs_err *err)
{
    struct cs_rows rows;
    ProtobufCMessage *m = NULL;
    const struct cs_value v[] = {CS_VT(user_id), CS_VI(revision)};
    *out = NULL;
    CS_TRY(cs_db_query(r->db,
                       "SELECT body FROM config_revisions WHERE entity_id=? AND revision<? AND NOT "
                       "deleted ORDER BY revision DESC LIMIT 1",
                       v, 2, r->a, &rows, err));
    if (rows.rows == 0)
        return CS_OK;
    CS_TRY(cs_message_unpack(&cs__config__user__descriptor, cs_cell(&rows, 0, 0), r->a, &m, err));
    *out = (const Cs__Config__User *)m;
    return CS_OK;
}
