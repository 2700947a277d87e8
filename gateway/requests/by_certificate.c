/* Finds the policy revisions that used a certificate; see by_certificate.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "by_certificate.h"

#include <string.h>
#include <strings.h>

/* Deleted certificates are included, because they signed requests too. */
static enum cs_rc certificate_id(struct call *c, const char *slug, const char **out,
                                 struct cs_err *err)
{
    struct view_entity *all = NULL;
    size_t n = 0;
    *out = "";
    CS_TRY(view_list(c->g->view, c->route.organization, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE,
                     c->a, &all, &n, err));
    for (size_t i = 0; i < n; i++) {
        if (strcasecmp(all[i].slug, slug) == 0)
            *out = all[i].id;
    }
    return CS_OK;
}

enum cs_rc by_certificate_revisions(struct call *c, const char *slug,
                                    const struct list_query_revisions **out, size_t *n,
                                    struct cs_err *err)
{
    struct cs_rows rows;
    const char *id = NULL;
    CS_TRY(certificate_id(c, slug, &id, err));
    const struct cs_value v[] = {CS_VT(c->route.organization),
                                 CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY), CS_VT(id),
                                 CS_VT(id)};
    /* A substring search is enough: a policy's body contains its certificate's id, and ids are
     * unique. */
    CS_TRY(cs_db_query(c->db,
                       "SELECT entity_id, revision FROM config_revisions WHERE organization_id=? "
                       "AND kind=? AND ?<>'' AND LOCATE(CAST(? AS BINARY), body)>0 "
                       "ORDER BY entity_id, revision",
                       v, 4, c->a, &rows, err));
    struct list_query_revisions *list = cs_arena_alloc(c->a, (rows.rows + 1) * sizeof(*list));
    if (list == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    *n = 0;
    for (size_t i = 0; i < rows.rows; i++) {
        const char *policy = cs_cell_text(&rows, i, 0);
        const int64_t revision = cs_cell_int(&rows, i, 1);
        struct list_query_revisions *last = *n == 0 ? NULL : &list[*n - 1];
        if (last != NULL && last->last + 1 == revision && strcmp(last->policy, policy) == 0)
            last->last = revision;
        else
            list[(*n)++] = (struct list_query_revisions){
                .policy = policy, .first = revision, .last = revision};
    }
    *out = list;
    return CS_OK;
}
